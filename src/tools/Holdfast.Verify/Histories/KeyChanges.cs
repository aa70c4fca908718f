using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>The changes that watches reported, by key. A key can move between partitions, but its revisions only rise.</summary>
internal sealed class KeyChanges
{
    private readonly Dictionary<(string Key, ulong Revision), (WatchedChange Change, PartitionId Partition)> _places = [];
    private readonly ILookup<string, WatchedChange> _byKey;

    public KeyChanges(IReadOnlyList<WatchedPartition> watches)
    {
        _byKey = InOrder(watches).ToLookup(change => change.Key, StringComparer.Ordinal);
        foreach (WatchedPartition watch in watches)
        {
            foreach (WatchedChange change in watch.Changes)
            {
                _places[(change.Key, change.Revision)] = (change, watch.Partition);
            }
        }
    }

    /// <summary>The changes of all partitions, with those of each key in order.</summary>
    public static IEnumerable<WatchedChange> InOrder(IEnumerable<WatchedPartition> watches) =>
        watches.SelectMany(watch => watch.Changes).OrderBy(change => change.Revision);

    /// <summary>The changes of a key, in order.</summary>
    public IEnumerable<WatchedChange> Of(string key) => _byKey[key];

    /// <summary>The change of a key at a revision, and the partition that reported it; null if none did.</summary>
    public (WatchedChange Change, PartitionId Partition)? At(string key, ulong revision) =>
        _places.TryGetValue((key, revision), out (WatchedChange, PartitionId) place) ? place : null;
}
