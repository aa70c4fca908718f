using Holdfast.Net.Portable;
using Holdfast.Primitives;

namespace Holdfast.Net.Linux;

/// <summary>The CPU time of a thread, which .NET offers only by reading /proc.</summary>
public static class ThreadClock
{
    // CLOCK_THREAD_CPUTIME_ID
    private const int OfCallingThread = 3;

    /// <summary>The CPU time that the calling thread has used, in µs.</summary>
    public static unsafe long CpuMicros
    {
        get
        {
            if (Backend.IsPortable)
            {
                return SystemCalls.ThreadCpuMicros;
            }

            // Seconds and nanoseconds.
            long* time = stackalloc long[2];
            return Libc.ClockGetTime(OfCallingThread, time) == 0 ? (time[0] * 1_000_000) + (time[1] / 1_000) : 0;
        }
    }
}
