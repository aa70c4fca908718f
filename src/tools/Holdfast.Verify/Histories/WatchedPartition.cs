using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>What a watch was told of one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Changes">All changes told, in their order.</param>
/// <param name="Gaps">How many gaps it was told of.</param>
public sealed record WatchedPartition(PartitionId Partition, IReadOnlyList<WatchedChange> Changes, int Gaps)
{
    /// <summary>Whether it was told of all keys, so that revisions follow one another.</summary>
    public bool HasAllKeys { get; init; } = true;

    /// <summary>The revisions of entries that hold only keyspace events, and so need not have a change.</summary>
    public IReadOnlySet<ulong> EventRevisions { get; init; } = new HashSet<ulong>();

    /// <summary>The revisions of the markers of hand-overs, which can skip revisions; null if the partition's slots never move.</summary>
    public IReadOnlySet<ulong>? MarkerRevisions { get; init; }
}
