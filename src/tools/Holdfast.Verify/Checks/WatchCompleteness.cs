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
    /// <param name="partitionOf">The partition of a key.</param>
    public static string? Check(
        IReadOnlyList<WatchedPartition> watches, bool mayHaveGaps, IReadOnlyList<ClientOperation> history, int lastReader, Func<string, int> partitionOf) =>
        watches.Select(watch => Order(watch, mayHaveGaps)).FirstOrDefault(broken => broken is not null)
            ?? Truth(watches, mayHaveGaps, history, partitionOf)
            ?? (mayHaveGaps ? null : Sum(watches, history.Where(o => o.Client == lastReader), partitionOf));

    private static string? Order(WatchedPartition watch, bool mayHaveGaps)
    {
        if (watch.Gaps > 0 && !mayHaveGaps)
        {
            return $"partition {watch.Partition}: the watch reported {watch.Gaps} gaps, although no change history was discarded";
        }

        ulong last = 0;
        foreach (WatchedChange change in watch.Changes)
        {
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
        IReadOnlyList<WatchedPartition> watches, bool mayHaveGaps, IReadOnlyList<ClientOperation> history, Func<string, int> partitionOf)
    {
        Dictionary<ulong, WatchedChange>[] byRevision = [.. watches.Select(watch => watch.Changes.ToDictionary(change => change.Revision))];
        foreach (ClientOperation write in history.Where(IsChange))
        {
            if (!byRevision[partitionOf(write.Key)].TryGetValue(write.Revision, out WatchedChange? change))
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

    private static string? Sum(IReadOnlyList<WatchedPartition> watches, IEnumerable<ClientOperation> lastReads, Func<string, int> partitionOf)
    {
        ILookup<string, WatchedChange>[] changes =
            [.. watches.Select(watch => watch.Changes.ToLookup(change => change.Key, StringComparer.Ordinal))];
        foreach (ClientOperation read in lastReads.Where(o => o is { Operation: Operation.Get, Outcome: OperationOutcome.Done }))
        {
            // A key may end between its last change and the read, or after the read.
            WatchedChange? last = changes[partitionOf(read.Key)][read.Key].LastOrDefault(change => !read.Found || change.Kind != ChangeKind.Expire);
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
