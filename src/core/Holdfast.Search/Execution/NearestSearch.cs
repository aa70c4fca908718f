namespace Holdfast.Search;

/// <summary>
/// Finds the nearest keys in one partition. A graph search or a scan proposes keys with lower bounds of their distances. Those that may be
/// among the best are then tested on the query's own state, so a result is never stale, and its distance is exact.
/// </summary>
internal sealed class NearestSearch(QueryContext query, Clause filter, VectorClause vector, IndexTotals totals, BestHits best)
{
    private const int MaxProposals = 4096;
    private const int BytesPerKey = 32;

    private readonly FieldVectors _vectors = query.Tree.Vectors.Of(vector.Field);
    private readonly PriorityQueue<long, double> _proposals = new();
    private readonly Dictionary<long, double> _distances = [];
    private readonly ByteBuffer _rank = new();
    private double _bound = double.PositiveInfinity;
    private GraphSearch? _graphSearch;

    public long Bytes => ((long)(_proposals.Count + _distances.Count) * BytesPerKey) + (_graphSearch?.Bytes ?? 0);

    private Graph Graph => _vectors.Store.Graph;

    private NodeTable Nodes => _vectors.Store.Graph.Nodes;

    /// <summary>Offers at least so many of the nearest keys to the best hits.</summary>
    public void Run(int count)
    {
        if (!TryGraph(count))
        {
            Scan();
        }

        foreach (long id in _vectors.OwnKeys)
        {
            Propose(id, double.NegativeInfinity);
        }

        TestProposals();
        query.Neighbors = (vector, _distances);
    }

    private bool TryGraph(int count)
    {
        if (!_vectors.Store.UsesGraph || vector.Policy == VectorPolicy.Scan)
        {
            return false;
        }

        double vectors = _vectors.Store.Count, codeSteps = Graph.Coder.Steps;
        double matches = Math.Min(totals.Keys, filter.Plan(query) is { } plan ? PostingRange.CountOf(plan) : long.MaxValue);
        double scanSteps = filter is AllClause ? vectors * codeSteps : matches * (GraphSearch.RowSteps + codeSteps);
        double maxSteps = vector.Policy == VectorPolicy.Graph ? double.MaxValue : scanSteps - (Graph.Unlinked.Count * codeSteps);

        // A node that is inserted while the query is suspended would otherwise be missed by both the search and the scan.
        Beam beam = Graph.RentBeam();
        beam.Unlinked.CopyFrom(Graph.Unlinked);
        _graphSearch = new GraphSearch(_vectors, beam, query.Host, filter is AllClause ? null : Matches);
        bool isFound = _graphSearch.TryFind(vector, count, matches / totals.Keys, maxSteps);
        if (isFound)
        {
            beam.Found.ForEach(found => Propose(found.Node));
            TestProposals();
            for (int node = beam.Unlinked.Next(0), next; node != NodeTable.None; node = next)
            {
                next = beam.Unlinked.Next(node + 1);
                Nodes.PrefetchCode(Math.Max(node, next));
                Propose(node);
            }
        }

        Graph.Return(beam);
        _graphSearch = null;
        return isFound;
    }

    private void Scan()
    {
        if (filter is not AllClause)
        {
            MatchFinder.Visit(query, filter, totals, ProposeRow);
            return;
        }

        for (int node = 0, end = Nodes.End; node < end; node++)
        {
            Nodes.PrefetchCode(Math.Min(node + 2, end - 1));
            Propose(node);
        }
    }

    private bool ProposeRow()
    {
        if (vector.EntriesOf(query) is { IsEmpty: false } entries)
        {
            Propose(query.Row.Id, _vectors.LowerBound(vector.Code, entries, query.Host));
        }

        return true;
    }

    private void Propose(int node)
    {
        query.Host.Meter(Graph.Coder.Steps);
        if (_vectors.Shows(node))
        {
            Propose(Nodes[node].Id, Graph.Coder.LowerBound(vector.Code, Nodes.CodeOf(node)));
        }
    }

    // Testing the most promising of a batch first tightens the bound, which spares most others.
    private void Propose(long id, double lowerBound)
    {
        if (lowerBound <= _bound)
        {
            _proposals.Enqueue(id, lowerBound);
            if (_proposals.Count == MaxProposals)
            {
                TestProposals();
            }
        }
    }

    private void TestProposals()
    {
        while (_proposals.TryDequeue(out long id, out double lowerBound) && lowerBound <= _bound)
        {
            if (!_distances.ContainsKey(id) && Matches(id) && vector.ExactDistance(query, _bound) is { } distance)
            {
                _distances.Add(id, distance);
                _rank.Clear();
                Ranks.AddNumber(distance, _rank);
                best.Offer(_rank.Written);
                _bound = best.Bound;
            }
        }

        _proposals.Clear();
    }

    private bool Matches(long id)
    {
        query.Load(id);
        return query.Row.IsValid && filter.Matches(query);
    }
}
