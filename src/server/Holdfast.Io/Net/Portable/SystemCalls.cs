using System.Runtime.InteropServices;

namespace Holdfast.Net.Portable;

/// <summary>What .NET has no API for, on Windows and on POSIX systems.</summary>
internal static unsafe partial class SystemCalls
{
    private const nint CallingThread = -2;

    /// <summary>The CPU time that the calling thread has used, in µs. Windows counts it in steps of about 16 ms.</summary>
    internal static long ThreadCpuMicros
    {
        get
        {
            long* times = stackalloc long[4];
            if (OperatingSystem.IsWindows())
            {
                return GetThreadTimes(CallingThread, times, times + 1, times + 2, times + 3) != 0 ? (times[2] + times[3]) / 10 : 0;
            }

            // CLOCK_THREAD_CPUTIME_ID
            return ClockGetTime(OperatingSystem.IsMacOS() ? 16 : 3, times) == 0 ? (times[0] * 1_000_000) + (times[1] / 1_000) : 0;
        }
    }

    /// <summary>Raises the soft limit of open files, and returns it. Windows has none.</summary>
    internal static ulong RaiseOpenFileLimit()
    {
        // RLIMIT_NOFILE, with the soft limit before the hard one
        int resource = OperatingSystem.IsMacOS() ? 8 : 7;
        ulong* limits = stackalloc ulong[2];
        if (OperatingSystem.IsWindows() || GetLimit(resource, limits) != 0)
        {
            return ulong.MaxValue;
        }

        // .NET raises it at startup, except in the native executable for Linux. On macOS, the hard limit is more than the kernel allows.
        ulong soft = limits[0];
        limits[0] = limits[1];
        return OperatingSystem.IsLinux() && SetLimit(resource, limits) == 0 ? limits[0] : soft;
    }

    /// <summary>Windows otherwise rounds each timeout of this process up to about 16 ms.</summary>
    internal static void RequestMillisecondTimers() => _ = OperatingSystem.IsWindows() ? BeginTimerPeriod(1) : 0;

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetThreadTimes(nint thread, long* created, long* exited, long* kernel, long* user);

    [LibraryImport("winmm", EntryPoint = "timeBeginPeriod")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int BeginTimerPeriod(int milliseconds);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ClockGetTime(int clock, long* time);

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, ulong* limits);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, ulong* limits);
}
