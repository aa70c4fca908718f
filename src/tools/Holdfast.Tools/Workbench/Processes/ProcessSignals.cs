using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Holdfast.Workbench.Processes;

/// <summary>Sends the POSIX signals that .NET has no method for, or does the closest thing on Windows.</summary>
public static partial class ProcessSignals
{
    private static readonly (int Stop, int Continue) Numbers = OperatingSystem.IsMacOS() ? (17, 19) : (19, 18);

    /// <summary>Lets a process stand still, or go on.</summary>
    public static void Pause(int process, bool isPaused)
    {
        if (OperatingSystem.IsWindows())
        {
            IfRunning(process, running => _ = isPaused ? NtSuspendProcess(running.Handle) : NtResumeProcess(running.Handle));
            return;
        }

        _ = Kill(process, isPaused ? Numbers.Stop : Numbers.Continue);
    }

    /// <summary>
    /// Sends a signal, which a process that has ended doesn't get. On Windows, the console itself sends Ctrl+C and Ctrl+Break to all its
    /// processes, and any other signal kills.
    /// </summary>
    public static void Send(int process, PosixSignal signal)
    {
        if (!OperatingSystem.IsWindows())
        {
            _ = Kill(process, signal switch
            {
                PosixSignal.SIGHUP => 1,
                PosixSignal.SIGINT => 2,
                PosixSignal.SIGQUIT => 3,
                _ => 15,
            });
        }
        else if (signal is not (PosixSignal.SIGINT or PosixSignal.SIGQUIT))
        {
            IfRunning(process, static running => running.Kill(entireProcessTree: true));
        }
    }

    private static void IfRunning(int process, Action<Process> action)
    {
        try
        {
            using var running = Process.GetProcessById(process);
            action(running);
        }
        catch (Exception failure) when (failure is ArgumentException or InvalidOperationException or Win32Exception)
        {
            // It has ended.
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Kill(int process, int signal);

    [LibraryImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int NtSuspendProcess(nint process);

    [LibraryImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int NtResumeProcess(nint process);
}
