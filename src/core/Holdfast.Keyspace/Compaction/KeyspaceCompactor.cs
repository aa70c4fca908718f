namespace Holdfast.Keyspace;

/// <summary>Compacts the heaps of a keyspace's keys and search indexes. That changes nothing that replicas compare.</summary>
internal sealed class KeyspaceCompactor(RecordStore store, IndexSet indexes)
{
    /// <summary>For each key that is given away, 16 can be examined and 2 moved. A pass then ends before another 1/16 has gone.</summary>
    private const int CreditPerKey = (16 * HeapCompactor.LookCost) + (2 * HeapCompactor.SearchCost);

    private const int CreditPerByte = 4;

    /// <summary>The credit that one step may use: about as much work as a hand-over.</summary>
    private const long MaxStepCredit = 64 << 20;

    private readonly HeapCompactor _indexes = new(indexes.Heap, indexes.NewPieceWalk(), store.Options.MinCompactedBytes);
    private HeapCompactor? _keys;
    private long _credit;
    private bool _isClosed;

    /// <summary>How many passes over the current table have begun.</summary>
    public long Passes => _keys?.Passes ?? 0;

    /// <summary>Adds to the next budgets. The target of a hand-over often runs on the same node, and needs the memory soon.</summary>
    public void NoteGiven(int keys, long bytes) => _credit += ((long)keys * CreditPerKey) + (bytes * CreditPerByte);

    /// <inheritdoc cref="KeyspaceState.Compact"/>
    public bool Step(ref long budget)
    {
        if (_isClosed)
        {
            return false;
        }

        RecordTable table = store.Table;
        if (_keys?.Heap != table.Heap)
        {
            _keys = new HeapCompactor(table.Heap, new TableWalk(store, table), store.Options.MinCompactedBytes);
        }

        long credit = Math.Min(_credit, MaxStepCredit);
        _credit -= credit;
        bool hasMore = credit > 0 ? StepBoth(isUrgent: true, ref credit) : StepBoth(isUrgent: false, ref budget);
        _credit = hasMore ? _credit : 0;
        return hasMore;
    }

    /// <summary>Called before the heaps are freed.</summary>
    public void Close() => _isClosed = true;

    private bool StepBoth(bool isUrgent, ref long budget) => _keys!.Step(isUrgent, ref budget) || _indexes.Step(isUrgent, ref budget);
}
