namespace Holdfast.Search;

/// <summary>
/// The background work of a graph: it inserts new nodes, and sweeps out removed ones. Until a sweep, a removed node stays in the graph,
/// and searches pass through it.
/// </summary>
internal sealed class GraphUpkeep(Graph graph, int m, int width)
{
    private const int NodesPerRemoved = 5;
    private const int VisitSteps = 4;

    // A repair starts among the right neighbors, so it needs fewer candidates than an insertion.
    private const int RepairWidthPerLink = 4;

    private readonly NodeTable _nodes = graph.Nodes;
    private readonly GraphLinker _linker = new(graph, m);
    private readonly NodeSet _waiting = new();
    private IEnumerator<int>? _job;
    private int _lastInserted;
    private int _inserted;
    private int _removed;
    private long _lastRemovedAt;

    // A sweep waits for the snapshots before this version, so that it frees enough to be worth its cost.
    private long? _sweepAt;

    /// <summary>The nodes that are not inserted yet.</summary>
    public int Waiting => _waiting.Count;

    /// <summary>Whether a sweep is due, although it may have to wait.</summary>
    public bool NeedsSweep => _sweepAt is not null;

    public bool HasWork(long oldestVersion, bool inserts) => _job is not null || _sweepAt <= oldestVersion || (inserts && Waiting > 0);

    public void Add(int node) => _waiting.Add(node);

    /// <summary>Notes that a node was removed. False if it is not in the graph, so that no sweep will free it.</summary>
    public bool Remove(int node)
    {
        _waiting.Remove(node);
        if (_nodes[node].IsInGraph)
        {
            (_removed, _lastRemovedAt) = (_removed + 1, _nodes[node].RemovedAt);
            PlanSweep();
        }

        return _nodes[node].IsInGraph;
    }

    /// <summary>Does a small part of its work, and returns the steps.</summary>
    /// <param name="oldestVersion">The oldest version that a query may read.</param>
    public int Step(long oldestVersion)
    {
        _job ??= (_sweepAt <= oldestVersion ? Sweep(oldestVersion) : InsertNext()).GetEnumerator();
        if (_job.MoveNext())
        {
            return _job.Current;
        }

        _job.Dispose();
        _job = null;
        return IndexLayout.LookupSteps;
    }

    private void PlanSweep() => _sweepAt ??= (long)_removed * NodesPerRemoved > _inserted ? _lastRemovedAt : null;

    private IEnumerable<int> InsertNext()
    {
        _lastInserted = _waiting.Take(_lastInserted);
        _nodes[_lastInserted].IsInGraph = true;
        _inserted++;
        return _linker.Link(_lastInserted, width);
    }

    private IEnumerable<int> Sweep(long horizon)
    {
        graph.Horizon = horizon;
        return Detach().Concat(Repair()).Concat(FreeObsolete());
    }

    // The links of obsolete nodes stop counting, and the entry moves to a node that stays.
    private IEnumerable<int> Detach()
    {
        int highest = NodeTable.None;
        for (int node = 0; node < _nodes.End; node++)
        {
            yield return VisitSteps;
            if (IsInGraph(node) && graph.IsObsolete(node))
            {
                foreach (int neighbor in _nodes.LinksOf(node, 0))
                {
                    graph.UncountLinkTo(neighbor);
                }

                yield return VisitSteps * _nodes.LinksOf(node, 0).Length;
            }
            else if (IsInGraph(node) && !_nodes.LinksOf(node, 0).IsEmpty
                && (highest == NodeTable.None || _nodes[node].TopLevel > _nodes[highest].TopLevel))
            {
                highest = node;
            }
        }

        graph.Entry = graph.Entry == NodeTable.None || graph.IsObsolete(graph.Entry) ? highest : graph.Entry;
    }

    // Insertions take turns with repairs, because a sweep of a large graph takes minutes.
    private IEnumerable<int> Repair()
    {
        for (int node = 0; node < _nodes.End; node++)
        {
            yield return VisitSteps * m;
            if (IsInGraph(node) && !graph.IsObsolete(node) && NeedsRepair(node))
            {
                foreach (int steps in _linker.Link(node, Math.Min(width, RepairWidthPerLink * m)))
                {
                    yield return steps;
                }

                foreach (int steps in Waiting > 0 ? InsertNext() : [])
                {
                    yield return steps;
                }
            }
        }
    }

    private IEnumerable<int> FreeObsolete()
    {
        for (int node = 0; node < _nodes.End; node++)
        {
            yield return VisitSteps;
            if (IsInGraph(node) && graph.IsObsolete(node))
            {
                graph.Free(node);
                (_inserted, _removed) = (_inserted - 1, _removed - 1);
            }
        }

        _sweepAt = null;
        PlanSweep();
    }

    private bool IsInGraph(int node) => _nodes.Has(node) && _nodes[node].IsInGraph;

    private bool NeedsRepair(int node)
    {
        bool needsRepair = _nodes[node].InLinks == 0;
        for (int level = 0; level <= _nodes[node].TopLevel && !needsRepair; level++)
        {
            needsRepair = graph.FindObsoleteLink(node, level) >= 0;
        }

        return needsRepair;
    }
}
