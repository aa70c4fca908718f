using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Search;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>
/// The prefixes that drafts have locked for their searches (<see cref="DraftLocks"/>). Each also keeps the index catalog from changing.
/// That lock is shared, so searches of different prefixes don't wait for each other. A <i>loose</i> lock holds only the keys that are
/// indexed, or that a write would make so.
/// </summary>
internal sealed class PrefixLocks(PartitionReplica replica)
{
    private static readonly PrefixRange Catalog = new(CatalogRequests.KeyPrefix.ToArray(), CatalogRequests.EndOfKeys.ToArray());

    // Oldest first.
    private readonly List<(TransactionId Id, TransactionAge Age, PrefixRange[] Spans, bool IsLoose)> _holders = [];

    public bool HasLoose => _holders.Exists(static holder => holder.IsLoose);

    /// <summary>Locks prefixes, and returns their ranges without the catalog's.</summary>
    public PrefixRange[] Hold(TransactionId id, TransactionAge age, byte[][] prefixes, bool isLoose)
    {
        if (prefixes.Length == 0)
        {
            return [];
        }

        PrefixRange[] ranges = [.. prefixes.Where(static prefix => !prefix.SequenceEqual(Catalog.Start))
            .Select(static prefix => new PrefixRange(prefix, KeyRange.EndOfPrefix(prefix)))];
        _holders.Insert(_holders.FindLastIndex(other => other.Age <= age) + 1, (id, age, ranges, isLoose));
        return ranges;
    }

    public void Release(TransactionId id) => _holders.RemoveAll(holder => holder.Id == id);

    /// <summary>The age of the oldest holder of a key, for a write with these <see cref="CreatedTypes"/>; null if there is none.</summary>
    public TransactionAge? FindOldest(ReadOnlySpan<byte> key, uint createdTypes = 0)
    {
        bool? isIndexed = null;
        foreach ((_, TransactionAge age, PrefixRange[] ranges, bool isLoose) in _holders)
        {
            bool isInRange = false;
            foreach (PrefixRange range in ranges)
            {
                isInRange |= key.StartsWith(range.Start);
            }

            if (key.StartsWith(Catalog.Start) || (isInRange && (!isLoose || (isIndexed ??= IsIndexed(key, createdTypes)))))
            {
                return age;
            }
        }

        return null;
    }

    /// <summary>The same for any key of a range, without the catalog's. An empty end is no bound.</summary>
    public TransactionAge? FindOldest(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        foreach ((_, TransactionAge age, PrefixRange[] ranges, _) in _holders)
        {
            foreach (PrefixRange range in ranges)
            {
                if ((end.IsEmpty || end.SequenceCompareTo(range.Start) > 0)
                    && (range.End.Length == 0 || start.SequenceCompareTo(range.End) < 0))
                {
                    return age;
                }
            }
        }

        return null;
    }

    private bool IsIndexed(ReadOnlySpan<byte> key, uint createdTypes) =>
        (replica.Machine.State.Indexes.TypesIndexedAt(key) & (CreatedTypes.OfStored(replica, key) | createdTypes)) != 0;

    /// <summary>The keys with the prefix <paramref name="Start"/>.</summary>
    internal readonly record struct PrefixRange(byte[] Start, byte[] End);
}
