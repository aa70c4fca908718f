using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>
/// Checks that a watch told every change of a partition once, in order, and as it was: the revisions follow one another without a hole,
/// each acknowledged write stands at its revision, and what the changes add up to is what the keys hold in the end.
/// </summary>
internal static class WatchCompleteness
{
    /// <summary>What is broken, in a sentence; null when nothing is.</summary>
    /// <param name="watches">A watch of each partition, by partition.</param>
    /// <param name="mayHaveGaps">Whether so little history was kept that gaps are right; changes are in order and true all the same.</param>
    /// <param name="history">What clients did.</param>
    /// <param name="lastReader">The client that read each key once all others had ended.</param>
    public static string? Check(
        IReadOnlyList<WatchedPartition> watches, bool mayHaveGaps, IReadOnlyList<ClientOperation> history, int lastReader)
    {
        var changes = new KeyChanges(watches);
        return watches.Select(watch => Order(watch, mayHaveGaps) ?? FindRepeated(watch, changes)).FirstOrDefault(found => found is not null)
            ?? Truth(watches, changes, mayHaveGaps, history)
            ?? (mayHaveGaps ? null : Sum(changes, history.Where(o => o.Client == lastReader)));
    }

    private static string? FindRepeated(WatchedPartition watch, KeyChanges changes) => watch.Changes
        .Where(change => change.Kind != ChangeKind.Flush && changes.At(change.Key, change.Revision)?.Partition != watch.Partition)
        .Select(change => $"partition {watch.Partition} and another one both reported {change}")
        .FirstOrDefault();

    private static string? Order(WatchedPartition watch, bool mayHaveGaps)
    {
        if (watch.Gaps > 0 && !mayHaveGaps)
        {
            return $"partition {watch.Partition}: the watch reported {watch.Gaps} gaps, although no change history was discarded";
        }

        ulong last = 0;
        foreach (WatchedChange change in watch.Changes)
        {
            last = watch.MarkerRevisions?.Where(marker => marker < change.Revision).Append(last).Max() ?? last;
            while (last + 1 < change.Revision && watch.EventRevisions.Contains(last + 1))
            {
                last++;
            }

            if (change.Revision <= last || (!mayHaveGaps && watch.HasAllKeys && change.Revision != last + 1))
            {
                return $"partition {watch.Partition}: the watch skipped, repeated or reordered a change: "
                    + $"after revision {last}, it reported {change}";
            }

            last = change.Revision;
        }

        return null;
    }

    private static string? Truth(
        IReadOnlyList<WatchedPartition> watches, KeyChanges changes, bool mayHaveGaps, IReadOnlyList<ClientOperation> history)
    {
        foreach (ClientOperation write in history.Where(IsChange))
        {
            if ((changes.At(write.Key, write.Revision)?.Change ?? FindInPlaceOf(write, watches, changes)) is not { } change)
            {
                if (!mayHaveGaps)
                {
                    return $"the watch missed this write: {write}";
                }
            }
            else if (change.Key != write.Key || change.Kind != KindOf(write) || !HasValueOf(write, change))
            {
                return $"the watch reported {change}, which does not match the write {write}";
            }
        }

        return null;
    }

    /// <summary>The change that has the revision of a write, if the write's partition is known.</summary>
    private static WatchedChange? FindInPlaceOf(ClientOperation write, IReadOnlyList<WatchedPartition> watches, KeyChanges changes)
    {
        WatchedPartition? watch = watches is [var only] ? only
            : changes.Of(write.Key).FirstOrDefault() is { } first
                ? watches[(int)changes.At(first.Key, first.Revision)!.Value.Partition.Value]
            : null;
        return watch is { MarkerRevisions: null } ? watch.Changes.FirstOrDefault(change => change.Revision == write.Revision) : null;
    }

    private static string? Sum(KeyChanges changes, IEnumerable<ClientOperation> lastReads)
    {
        foreach (ClientOperation read in lastReads.Where(o => o is { Operation: Operation.Get, Outcome: OperationOutcome.Done }))
        {
            // A key may end between its last change and the read, or after the read.
            WatchedChange? last = changes.Of(read.Key).LastOrDefault(change => !read.Found || change.Kind != ChangeKind.Expire);
            bool isThere = last?.Kind == ChangeKind.Put;
            bool isAsTold = read.Found
                ? isThere && last!.Value == read.Read && last.Revision == read.Revision
                : !isThere || last!.HasDeadline;
            if (!isAsTold)
            {
                return $"the last change that the watch reported for '{read.Key}' is {last}, but a read returned {read}";
            }
        }

        return null;
    }

    /// <summary>Whether a write of one key surely changed it, at the revision in its answer.</summary>
    public static bool IsChange(ClientOperation write) => write.Outcome == OperationOutcome.Done && write.Revision > 0 && write.Operation switch
    {
        Operation.Put or Operation.Append or Operation.Increment => !IsPastAtOnce(write),
        Operation.Delete => write.Found,
        _ => false,
    };

    // Such a put deletes, or changes nothing.
    private static bool IsPastAtOnce(ClientOperation write) => write.Expiry.Kind == ExpiryKind.At;

    private static ChangeKind KindOf(ClientOperation write) =>
        write.Operation == Operation.Delete ? ChangeKind.Delete : ChangeKind.Put;

    private static bool HasValueOf(ClientOperation write, WatchedChange change) => write.Operation switch
    {
        Operation.Put => change.Value == write.Value,
        Operation.Append => change.Value.EndsWith(write.Value, StringComparison.Ordinal) && change.Value.Length == write.Number,
        Operation.Increment => change.Value == write.Number.ToString(System.Globalization.CultureInfo.InvariantCulture),
        _ => change.Value.Length == 0,
    };
}
