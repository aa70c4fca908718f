namespace Holdfast.Runtime;

/// <summary>How a node's disk is.</summary>
/// <param name="FreeBytes">The bytes free.</param>
/// <param name="SettledBytes">What <see cref="Engine.SettledDiskBytes"/> was before that was measured.</param>
/// <param name="FsyncP99Us">The 99th percentile of recent log syncs in µs.</param>
/// <param name="IsSlow">Whether syncs take far longer than they should.</param>
public readonly record struct DiskHealth(long FreeBytes, long SettledBytes, long FsyncP99Us, bool IsSlow)
{
    /// <summary>The size of the disk; zero when not known.</summary>
    public long TotalBytes { get; init; }

    /// <summary>How often the log was synced since the start.</summary>
    public long Syncs { get; init; }

    /// <summary>How long that took together, in µs.</summary>
    public long SyncMicros { get; init; }
}
