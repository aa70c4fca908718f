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

    /// <summary>The soft limit of open files. Windows has none.</summary>
    internal static ulong OpenFileLimit
    {
        get
        {
            // RLIMIT_NOFILE
            ulong* limits = stackalloc ulong[2];
            return !OperatingSystem.IsWindows() && GetLimit(OperatingSystem.IsMacOS() ? 8 : 7, limits) == 0 ? limits[0] : ulong.MaxValue;
        }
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
}
