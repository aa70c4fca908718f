namespace Holdfast.Access;

/// <summary>The time, for logins that end and for limits a second. Thread-safe.</summary>
public interface IAccessClock
{
    /// <summary>What the wall clock says, in ms since the Unix epoch.</summary>
    long UnixMs { get; }

    /// <summary>A time that only ever grows, in ms.</summary>
    long MonotonicMs { get; }
}
