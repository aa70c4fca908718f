using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>
/// Checks that the changes of one batch name one transaction, in whichever partitions they are, that no other batch's name it too, and that what changed alone names none.
/// </summary>
internal static class TransactionNames
{
    /// <summary>What is broken, in a sentence; null when nothing is.</summary>
    /// <param name="watches">A watch of each partition, by partition.</param>
    /// <param name="history">What clients did.</param>
    public static string? Check(IReadOnlyList<WatchedPartition> watches, IEnumerable<ClientOperation> history)
    {
        var changes = new KeyChanges(watches);

        // Each partition begins with it when its feature level has come.
        ulong[] begins = [.. watches.Select(watch => watch.Changes.FirstOrDefault(change => !change.Transaction.IsNone)?.Revision ?? ulong.MaxValue)];
        var owners = new Dictionary<TransactionId, ClientOperation>();
        foreach (ClientOperation operation in history.Where(o => o.Outcome == OperationOutcome.Done))
        {
            (WatchedChange? Change, bool MustName)[] told =
            [
                .. ChangesOf(operation).Select(change => changes.At(change.Key, change.Revision))
                    .Select(at => (at?.Change, at is var (change, partition) && change.Revision >= begins[partition.Value])),
            ];
            TransactionId[] named = [.. told.Select(t => t.Change?.Transaction ?? default).Where(id => !id.IsNone).Distinct()];
            bool lacksOne = told.Length > 1 && told.Any(t => t is { MustName: true, Change.Transaction.IsNone: true });
            if (named.Length > (operation.IsOfOneKey ? 0 : 1) || lacksOne || (named.Length == 1 && !owners.TryAdd(named[0], operation)))
            {
                string ids = string.Join(", ", told.Select(t => t.Change?.Transaction));
                return operation.IsOfOneKey
                    ? $"a single-key write must have no transaction ID, but the watch reported the ID {ids} for {operation}"
                    : named.Length > 1 || lacksOne
                    ? $"all changes of a batch must share one transaction ID, but the watch reported the IDs [{ids}] for {operation}"
                    : $"each batch must have its own transaction ID, but the watch reported the ID {named[0]} for two batches:"
                        + $"\n  {owners[named[0]]}\n  {operation}";
            }
        }

        return null;
    }

    private static IEnumerable<(string Key, ulong Revision)> ChangesOf(ClientOperation operation) =>
        !operation.IsOfOneKey ? operation.Told.Where(told => told is { Changed: true, Revision: > 0 }).Select(told => (told.Key, told.Revision))
        : WatchCompleteness.IsChange(operation) ? [(operation.Key, operation.Revision)]
        : [];
}
