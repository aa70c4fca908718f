using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>
/// The codes of one vector field in one partition, and their graph (docs/adr/0086). Each change makes a new version. A snapshot pins its
/// version, which keeps the nodes that are removed later.
/// </summary>
internal sealed class VectorStore
{
    private const int MaxM = 256;
    private const int MaxConstructionWidth = 4096;
    private const int MaxLevel = 15;

    private readonly INodeHeap _heap;
    private readonly GraphUpkeep? _upkeep;
    private readonly int _m;
    private readonly int _minGraphVectors;

    // Removed nodes outside the graph, and pinned versions; both oldest first.
    private readonly Queue<int> _retired = new();
    private readonly List<long> _pins = [];
    private bool _isClosed;

    public VectorStore(VectorFormat format, INodeHeap heap, int minGraphVectors)
    {
        (_heap, _minGraphVectors, _m) = (heap, minGraphVectors, format.HasGraph ? Math.Clamp(format.M, 2, MaxM) : 0);
        Graph = new Graph(new NodeTable(heap, format.Coder.Bytes, _m), format.Coder);
        _upkeep = format.HasGraph ? new GraphUpkeep(Graph, _m, Math.Clamp(format.EfConstruction, _m, MaxConstructionWidth)) : null;
    }

    /// <summary>It has no links if the field is FLAT.</summary>
    public Graph Graph { get; }

    public long Version { get; private set; }

    /// <summary>The vectors of the newest version.</summary>
    public int Count { get; private set; }

    /// <summary>Whether a graph is worth building and searching.</summary>
    public bool UsesGraph => _upkeep is not null && Count >= _minGraphVectors;

    /// <summary>The vectors that are still to be inserted into the graph.</summary>
    public int Waiting => UsesGraph ? _upkeep!.Waiting : 0;

    public bool HasWork => CanFreeRetired || _upkeep?.HasWork(OldestVersion, UsesGraph) == true;

    /// <summary>Whether it has work, or will have some when its snapshots end.</summary>
    public bool IsUnfinished => HasWork || _retired.Count > 0 || _upkeep is { NeedsSweep: true };

    private long OldestVersion => _pins.Count > 0 ? _pins[0] : Version;

    private bool CanFreeRetired => _retired.TryPeek(out int node) && Graph.Nodes[node].RemovedAt <= OldestVersion;

    public int Add(long id, ReadOnlySpan<byte> code)
    {
        var head = new NodeHead { Id = id, AddedAt = ++Version, RemovedAt = long.MaxValue };
        head.TopLevel = _upkeep is null ? default : DrawLevel(id);
        int node = Graph.Nodes.Add(head, code);
        Graph.Unlinked.Add(node);
        _upkeep?.Add(node);
        Count++;
        return node;
    }

    public void Remove(int node)
    {
        Graph.Nodes[node].RemovedAt = ++Version;
        Count--;
        if (_upkeep?.Remove(node) != true)
        {
            // Freeing more than it adds keeps the queue short without any background work.
            _retired.Enqueue(node);
            _ = TryFreeRetired() && TryFreeRetired();
        }
    }

    /// <summary>Works for about so many steps, and returns how many it took.</summary>
    public long Work(long maxSteps)
    {
        long steps = 0;
        while (steps < maxSteps && TryFreeRetired())
        {
            steps += IndexLayout.LookupSteps;
        }

        for (long oldest = OldestVersion; steps < maxSteps && _upkeep?.HasWork(oldest, UsesGraph) == true;)
        {
            steps += _upkeep.Step(oldest);
        }

        return steps;
    }

    public long Pin()
    {
        _pins.Add(Version);
        return Version;
    }

    public void Unpin(long version)
    {
        Invariant.Require(_pins.Remove(version), "a snapshot of vectors ends once");
        DiscardIfUnused();
    }

    /// <summary>Frees its memory once all snapshots have ended.</summary>
    public void Close()
    {
        _isClosed = true;
        DiscardIfUnused();
    }

    private void DiscardIfUnused()
    {
        if (_isClosed && _pins.Count == 0)
        {
            _heap.Discard(Graph.Nodes);
        }
    }

    private bool TryFreeRetired()
    {
        bool canFree = CanFreeRetired;
        if (canFree)
        {
            Graph.Free(_retired.Dequeue());
        }

        return canFree;
    }

    // Each level has one in M of the nodes below it. An ID is a hash that clients can't predict.
    private byte DrawLevel(long id)
    {
        const ulong GoldenRatio = 0x9E3779B97F4A7C15;
        ulong random = ((ulong)id + ((ulong)Version * GoldenRatio)) * GoldenRatio;
        byte level = 0;
        for (ulong limit = ulong.MaxValue / (ulong)_m; random < limit && level < MaxLevel; limit /= (ulong)_m)
        {
            level++;
        }

        return level;
    }
}
