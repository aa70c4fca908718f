namespace Holdfast.Resp;

/// <summary>The time as TIME, INFO and CLIENT LIST report it, and as limits of clients count it. Thread-safe.</summary>
public interface IRespClock
{
    /// <summary>Wall-clock time since 1970 in µs.</summary>
    long UnixTimeMicroseconds { get; }

    /// <summary>Time in µs that never goes back, from any beginning. Cheap: it is read once for each batch of input.</summary>
    long MonotonicMicros { get; }

    /// <summary>The same in ms.</summary>
    long MonotonicMs => MonotonicMicros / 1000;

    /// <summary>Whether <see cref="ThreadCpuMicros"/> advances while the thread works. A simulated clock doesn't.</summary>
    bool MeasuresCpuTime => false;

    /// <summary>The CPU time of the calling thread in µs, from any beginning. It may take a system call.</summary>
    long ThreadCpuMicros => MonotonicMicros;
}
