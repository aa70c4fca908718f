using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>Compares what the clients of a cache saw with what watches without gaps were told of it (docs/adr/0044). Each method says what is wrong, for a person, or gives null.</summary>
/// <param name="history">What the clients did, with batches taken apart.</param>
/// <param name="watches">A watch of each partition.</param>
internal sealed class EvictionRules(IReadOnlyList<ClientOperation> history, IReadOnlyList<WatchedPartition> watches)
{
    private readonly ILookup<string, WatchedChange> _changes =
        KeyChanges.InOrder(watches).ToLookup(change => change.Key, StringComparer.Ordinal);
    private readonly ILookup<string, ClientOperation> _asked = history.ToLookup(operation => operation.Key, StringComparer.Ordinal);

    /// <summary>A key that went without a client's doing, and was not told as evicted; or the other way round.</summary>
    /// <param name="mayExpire">Whether the time of the cluster may have leapt to the keys' deadlines.</param>
    public string? FindWronglyTold(bool mayExpire)
    {
        foreach (IGrouping<string, ClientOperation> key in _asked)
        {
            ClientOperation[] deletes = [.. key.Where(operation => operation.Operation == Operation.Delete)];
            int doubts = deletes.Count(delete => delete.Outcome == OperationOutcome.Unknown);
            foreach (WatchedChange change in _changes[key.Key].Where(change => change.Kind != ChangeKind.Put))
            {
                ClientOperation? delete = Array.Find(deletes, delete => delete is { Outcome: OperationOutcome.Done, Found: true } && delete.Revision == change.Revision);
                bool isRight = change.Kind == ChangeKind.Expire ? mayExpire : change.IsEvicted ? delete is null : delete is not null || doubts-- > 0;
                if (!isRight)
                {
                    return $"{change} was told, which {(delete is null ? "no client has asked for" : $"is\n  {delete}")}";
                }
            }
        }

        return null;
    }

    /// <summary>A read that missed a key, though no watch was told that it went; or that found what no watch was told.</summary>
    public string? FindUntold()
    {
        foreach (ClientOperation read in history.Where(operation => operation is { Operation: Operation.Get, Outcome: OperationOutcome.Done }))
        {
            ClientOperation? last = _asked[read.Key].Where(operation => operation.Completed < read.Invoked && ShowsKey(operation)).MaxBy(operation => operation.Revision);
            bool isTold = read.Found
                ? _changes[read.Key].Any(change => change.Revision == read.Revision && change.Value == read.Read)
                : last is null || _changes[read.Key].Any(change => change.Kind != ChangeKind.Put && change.Revision > last.Revision);
            if (!isTold)
            {
                return $"no change of '{read.Key}' explains a read\n  {last}\n  {read}";
            }
        }

        return null;
    }

    /// <summary>A key that was evicted, though it was a lock, or had no deadline where only those with one may be.</summary>
    public string? FindSparedInVain(EvictionPolicy policy) => _changes
        .SelectMany(key => key.Zip(key.Skip(1)))
        .Where(pair => pair.Second.IsEvicted && (pair.Second.Key == LockContender.Lock || (policy.IsVolatile() && !pair.First.HasDeadline)))
        .Select(pair => $"under {policy.Name()}, {pair.First} was followed by {pair.Second}")
        .FirstOrDefault();

    /// <summary>An append of a transaction that did something else in the end than it was prepared to.</summary>
    public string? FindChangedWhilePrepared()
    {
        foreach (ClientOperation append in history.Where(operation => operation is { Operation: Operation.Append, Outcome: OperationOutcome.Done }))
        {
            WatchedChange? change = _changes[append.Key].FirstOrDefault(change => change.Value.EndsWith(append.Value, StringComparison.Ordinal));
            if (change?.Value.Length != append.Number)
            {
                return $"{append} became {change}";
            }
        }

        return null;
    }

    private static bool ShowsKey(ClientOperation operation) =>
        operation is { Outcome: OperationOutcome.Done, Revision: > 0 } && (operation.Operation is Operation.Put or Operation.Append || operation is { Operation: Operation.Get, Found: true });
}
