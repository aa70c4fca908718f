namespace Holdfast.Search;

/// <summary>The vector fields of one partition's part of an index, or a snapshot of them.</summary>
public sealed class IndexVectors : IDisposable
{
    private FieldVectors[] _fields;
    private int _turn;

    /// <param name="definition">The index.</param>
    /// <param name="heap">The memory for its nodes.</param>
    /// <param name="minGraphVectors">A field with fewer vectors is scanned.</param>
    public IndexVectors(IndexDefinition definition, INodeHeap heap, int minGraphVectors) => _fields =
    [
        .. definition.Fields.Where(static one => one.Vector is not null)
            .Select(one => new FieldVectors(one, new VectorStore(one.Vector!, heap, minGraphVectors))),
    ];

    private IndexVectors(FieldVectors[] fields) => _fields = fields;

    public long Bytes => Sum(static store => store.Graph.Nodes.Bytes);

    /// <summary>The vectors of the fields that are large enough for a graph.</summary>
    public long GraphVectors => Sum(static store => store.UsesGraph ? store.Count : 0);

    /// <summary>Those of them that are not inserted yet.</summary>
    public long WaitingVectors => Sum(static store => store.Waiting);

    /// <summary>Whether <see cref="Work"/> has something to do.</summary>
    public bool HasWork => Array.Exists(_fields, static one => one.Store.HasWork);

    /// <summary>Whether it has work, or will have some when its snapshots end.</summary>
    public bool IsUnfinished => Array.Exists(_fields, static one => one.Store.IsUnfinished);

    public IndexVectors Snapshot() => new(Array.ConvertAll(_fields, static one => one.Snapshot()));

    /// <summary>Builds graphs and frees removed vectors for about so many steps, and returns how many it took.</summary>
    public long Work(long maxSteps)
    {
        long steps = 0;
        for (int left = _fields.Length; left > 0 && steps < maxSteps; left--)
        {
            _turn = (_turn + 1) % _fields.Length;
            steps += _fields[_turn].Store.Work(maxSteps - steps);
        }

        return steps;
    }

    /// <summary>Offers its nodes from a position on to a compaction, until the budget is used up. Returns whether it is done.</summary>
    public bool Evacuate(ref (int Field, long Node) next, ref long budget)
    {
        while (next.Field < _fields.Length && _fields[next.Field].Store.Graph.Nodes.Evacuate(ref next.Node, ref budget))
        {
            next = (next.Field + 1, 0);
        }

        return next.Field >= _fields.Length;
    }

#if !SHIPPING
    /// <summary>A mistake for the simulator to find.</summary>
    public void HideUnlinked() => Array.ForEach(_fields, static one => one.Store.Graph.Unlinked.CopyFrom(new NodeSet()));
#endif

    /// <inheritdoc/>
    public void Dispose()
    {
        Array.ForEach(_fields, static one => one.Close());
        _fields = [];
    }

    internal FieldVectors Of(IndexField field)
    {
        int at = 0;
        while (_fields[at].Field.Number != field.Number)
        {
            at++;
        }

        return _fields[at];
    }

    private long Sum(Func<VectorStore, long> count)
    {
        long sum = 0;
        foreach (FieldVectors one in _fields)
        {
            sum += count(one.Store);
        }

        return sum;
    }
}
