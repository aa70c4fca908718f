namespace Holdfast.Verify;

/// <summary>The rules that a history of any length can be judged by at once. <see cref="LinearizabilityChecker"/> searches for the rest.</summary>
internal static class HistoryCheck
{
    /// <summary>The first rule that a history breaks, and how; null when it keeps all.</summary>
    /// <param name="history">What clients did.</param>
    /// <param name="watches">A watch of each partition, by partition; none where nothing was watched.</param>
    /// <param name="mayHaveGaps">Whether so little history was kept that gaps in watches are right.</param>
    /// <param name="lastReader">The client that read each key once all others had ended.</param>
    public static (string Rule, string Broken)? FirstBroken(
        IReadOnlyList<ClientOperation> history, IReadOnlyList<WatchedPartition> watches, bool mayHaveGaps, int lastReader)
    {
        // Batches on banks name a key more than once: what they tell of it is no state that stayed.
        ClientOperation[] ofOneKey = [.. history.Where(o => !CollectionKeys.Has(o.Key) && (o.IsOfOneKey || !SharedKeys.IsBank(o.Key))).TakenApart()];
        if (RevisionOrder.Check(ofOneKey) is { } wentBack)
        {
            return (nameof(RevisionOrder), wentBack);
        }

        if (watches.Count > 0)
        {
            if (WatchCompleteness.Check(watches, mayHaveGaps, ofOneKey, lastReader) is { } incomplete)
            {
                return (nameof(WatchCompleteness), incomplete);
            }

            IEnumerable<ClientOperation> lastReads = history.Where(o => o.Client == lastReader && CollectionKeys.Has(o.Key));
            if (!mayHaveGaps && CollectionChanges.Check(watches, lastReads) is { } untold)
            {
                return (nameof(CollectionChanges), untold);
            }

            if (TransactionNames.Check(watches, history) is { } misnamed)
            {
                return (nameof(TransactionNames), misnamed);
            }
        }

        // Without the reads at the end, nothing says what became of the last writes.
        return SharedKeysCheck.Check(history);
    }
}
