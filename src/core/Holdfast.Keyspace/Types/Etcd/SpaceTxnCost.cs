using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// Adds up how many keys a transaction may visit, from counts that take logarithmic time. The largest step is free: its work is bounded
/// by the size of the space, and a client could send it alone. The costs are part of what the log means, and never change.
/// </summary>
/// <param name="view">The space before the transaction.</param>
/// <param name="spaceBytes">Its size.</param>
internal struct SpaceTxnCost(SpaceView view, long spaceBytes)
{
    private const int ComparedBytesPerKey = 1024;
    private const int CopiedBytesPerKey = 64;

    private long _total;
    private long _largest;
    private long _puts;

    /// <summary>The cost without the largest step. It never falls.</summary>
    public readonly long VisitedKeys => _total - _largest;

    public void Add(SpaceCompare compare)
    {
        long perKey = compare.Field == SpaceCompareField.Value ? 1 + (compare.Value.Length / ComparedBytesPerKey) : 1;
        Add(perKey * (compare.Keys.IsSingle ? 1 : view.RangeOf(SpacePart.Key, compare.Keys).Count));
    }

    /// <summary>Adds an operation. The steps of a nested transaction are added one by one.</summary>
    public void Add(SpaceOperation operation)
    {
        Add(operation switch
        {
            SpaceRange range => CostOf(range),
            SpaceDelete delete => MaxKeysIn(delete.Keys),
            SpacePut { KeepsValue: true } put when view.TryGet(put.Key.Span, out SpaceEntry entry) =>
                1 + (view.VersionOf(entry).Value.Length / CopiedBytesPerKey),
            _ => 1,
        });
        _puts += operation is SpacePut ? 1 : 0;
    }

    private void Add(long cost) => (_total, _largest) = (_total + cost, Math.Max(_largest, cost));

    private readonly long CostOf(SpaceRange range)
    {
        bool isCurrent = range.Revision <= 0;
        if (range.Keys.IsSingle || (isCurrent && range.CountOnly))
        {
            return 1;
        }

        long keys = MaxKeysIn(range.Keys) + (isCurrent ? 0 : view.RangeOf(SpacePart.Past, range.Keys).Count + _puts);
        bool stopsAtLimit = isCurrent && range is { SortBy: SpaceSortField.Key, Limit: > 0, Skip: <= 0 }
            && range.Modified == default && range.Created == default;
        long sortedBytes = range.SortBy == SpaceSortField.Value ? Math.Min(spaceBytes, keys * SpaceLimits.MaxValueBytes) : 0;
        return stopsAtLimit ? Math.Min(keys, range.Limit) : keys + (sortedBytes / ComparedBytesPerKey);
    }

    // An operation sees the keys that the transaction has put so far.
    private readonly long MaxKeysIn(SpaceKeys keys) => keys.IsSingle ? 1 : view.RangeOf(SpacePart.Key, keys).Count + _puts;
}
