namespace Holdfast.Search;

/// <summary>
/// Finds the nearest keys in one partition. A graph search or a scan proposes keys with lower bounds of their distances. Those that may be
/// among the best are then tested on the query's own state, so a result is never stale, and its distance is exact.
/// </summary>
internal sealed class NearestSearch(QueryContext query, Clause filter, VectorClause vector, IndexTotals totals, BestHits best)
{
    private const int DefaultWidth = 100;

    // Fewer results would often be alike by chance.
    private const int MinWidth = 4;

    // Searching the upper levels a little wider avoids the wrong cluster.
    private const int WidthPerUpperWidth = 32;
    private const int WideningFactor = 4;

    // The estimated costs: the codes that a graph search compares for each result, and the steps of testing a row.
    private const int CodesPerResult = 8;
    private const int RowSteps = 2 * IndexLayout.LookupSteps;

    private const int MaxProposals = 4096;
    private const int BytesPerKey = 32;

    private readonly FieldVectors _vectors = query.Tree.Vectors.Of(vector.Field);
    private readonly PriorityQueue<long, double> _proposals = new();
    private readonly Dictionary<long, double> _distances = [];
    private readonly ByteBuffer _rank = new();
    private double _bound = double.PositiveInfinity;
    private Beam? _beam;

    public long Bytes => ((long)(_proposals.Count + _distances.Count) * BytesPerKey) + (_beam?.Bytes ?? 0);

    private Graph Graph => _vectors.Store.Graph;

    private NodeTable Nodes => _vectors.Store.Graph.Nodes;

    /// <summary>Offers the best hits at least so many nearest keys.</summary>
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
        double width = Math.Max(Math.Max(MinWidth, count), vector.Width ?? vector.Field.Vector!.EfRuntime ?? Math.Max(DefaultWidth, 2.0 * count));
        double matches = Math.Min(totals.Keys, filter.Plan(query) is { } plan ? PostingRange.CountOf(plan) : long.MaxValue);
        double scanSteps = filter is AllClause ? vectors * codeSteps : matches * (RowSteps + codeSteps);
        double maxSteps = vector.Policy == VectorPolicy.Graph ? double.MaxValue : scanSteps - (Graph.Unlinked.Count * codeSteps);
        double stepsPerResult = ((CodesPerResult * codeSteps) + (filter is AllClause ? 0 : RowSteps)) * totals.Keys / matches;
        if (width >= vectors || !(width * stepsPerResult <= maxSteps))
        {
            return false;
        }

        // A node that is inserted while the query is suspended would otherwise be missed by both the search and the scan.
        Beam beam = _beam = Graph.RentBeam();
        beam.Unlinked.CopyFrom(Graph.Unlinked);
        bool isFound = TrySearch(beam, (int)width, Math.Max(count, (int)width / 2), maxSteps);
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
        _beam = null;
        return isFound;
    }

    // False if it took too many steps, ran out of nodes, or can't tell its results apart.
    private bool TrySearch(Beam beam, int width, int minKeys, double maxSteps)
    {
        beam.Aim(vector.Code);
        for (int level = Graph.Entry == NodeTable.None ? 0 : Nodes[Graph.Entry].TopLevel; level > 0; level--)
        {
            beam.BeginLevel(level, 1 + (width / WidthPerUpperWidth));
            while (beam.TryTake(out Candidate next))
            {
                beam.Keep(next);
                query.Host.Meter(beam.Expand(next.Node));
            }
        }

        // Many results can be vectors of the same key.
        for (; TrySearchLowestLevel(beam, width, ref maxSteps); width = (int)Math.Min(int.MaxValue, (long)width * WideningFactor))
        {
            if (!_vectors.HasCopies || beam.Found.DistinctBy(found => Nodes[found.Node].Id).Count() >= minKeys)
            {
                return !Graph.AreAlike(beam.Found[0].Node, beam.Found[^1].Node);
            }
        }

        return false;
    }

    private bool TrySearchLowestLevel(Beam beam, int width, ref double stepsLeft)
    {
        beam.BeginLevel(0, width);
        while (stepsLeft > 0 && beam.TryTake(out Candidate next))
        {
            if (_vectors.Shows(next.Node) && (filter is AllClause || Matches(Nodes[next.Node].Id)))
            {
                beam.Keep(next);
            }

            int steps = beam.Expand(next.Node);
            query.Host.Meter(steps);
            stepsLeft -= steps + (filter is AllClause ? 0 : RowSteps);
        }

        return stepsLeft > 0 && beam.Found.Count == width;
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
