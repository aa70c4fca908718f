namespace Holdfast.Disk;

/// <summary>
/// How long a lane's work takes: the last piece, the 99th percentile of the latest 1,024, the longest recent one, and the piece
/// that runs now, which tells of a hanging disk before it comes back (zero when none runs). Then how many pieces have run,
/// how long they took together, and how many wait.
/// </summary>
public readonly record struct DiskLaneHealth(TimeSpan Last, TimeSpan P99, TimeSpan Longest, TimeSpan Running, long Completed, TimeSpan Total, int Queued);
