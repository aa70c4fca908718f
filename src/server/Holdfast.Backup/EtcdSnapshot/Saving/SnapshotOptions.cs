namespace Holdfast.EtcdSnapshot;

/// <summary>How a snapshot is taken.</summary>
/// <param name="Directory">Where the temporary file of a large snapshot goes.</param>
public sealed record SnapshotOptions(string Directory)
{
    /// <summary>The protection of the space.</summary>
    public SnapshotAccess Access { get; init; } = new(NeedsLogin: false);

    /// <summary>The size of one read of keys. Larger replies would fill the large object heap faster than it is collected.</summary>
    public int PageBytes { get; init; } = 64 * 1024;

    /// <summary>How much is sorted in memory at a time. A smaller snapshot needs no file.</summary>
    public int RunBytes { get; init; } = 3 * 1024 * 1024;

    /// <summary>How much of the disk must stay free for a node's log, besides the space's size for the node's own snapshot.</summary>
    public long KeptFreeBytes { get; init; } = 512 * 1024 * 1024;
}
