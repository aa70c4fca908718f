namespace Holdfast.Search;

/// <summary>
/// Links one node at a time with its neighbors. Its methods are iterators that yield the steps of their work, and leave the graph
/// searchable at each yield.
/// </summary>
internal sealed class GraphLinker(Graph graph, int m)
{
    private readonly NodeTable _nodes = graph.Nodes;

    /// <summary>Inserts a node, or replaces its links to obsolete nodes. It chooses among so many candidates.</summary>
    public IEnumerable<int> Link(int node, int width)
    {
        int topLevel = _nodes[node].TopLevel;
        int entryLevel = graph.Entry == NodeTable.None ? -1 : _nodes[graph.Entry].TopLevel;
        var neighbors = new List<Candidate>?[topLevel + 1];
        Beam beam = graph.RentBeam();
        beam.Aim(_nodes.CodeOf(node));
        for (int level = entryLevel; level >= 0; level--)
        {
            beam.BeginLevel(level, level <= topLevel ? width : Beam.DescentWidth(width));
            beam.StartAt(level <= topLevel ? node : NodeTable.None);
            while (beam.TryTake(out Candidate next))
            {
                if (next.Node != node && !graph.IsObsolete(next.Node))
                {
                    beam.Keep(next);
                }

                yield return beam.Expand(next.Node);
            }

            if (level <= topLevel)
            {
                foreach (int steps in Choose(beam.Found, m, neighbors[level] = []))
                {
                    yield return steps;
                }
            }
        }

        // More equal vectors would fill each other's lists, and trap searches. The node stays among those that each query compares.
        bool isSurplus = _nodes.LinksOf(node, 0).IsEmpty && _nodes[node].InLinks == 0 && beam.Found.Count > m / 2
            && beam.Found.Take(1 + (m / 2)).All(found => graph.AreAlike(node, found.Node));
        graph.Return(beam);
        for (int level = 0; level <= topLevel && !isSurplus; level++)
        {
            foreach (int steps in Connect(node, level, neighbors[level] ?? []))
            {
                yield return steps;
            }
        }

        graph.Entry = topLevel > entryLevel && !isSurplus ? node : graph.Entry;
    }

    private IEnumerable<int> Connect(int node, int level, List<Candidate> neighbors)
    {
        while (graph.FindObsoleteLink(node, level) is >= 0 and int position)
        {
            graph.UnlinkAt(node, level, position);
        }

        for (int i = 0; i < 2 * neighbors.Count; i++)
        {
            (int from, int to) = i < neighbors.Count ? (node, neighbors[i].Node) : (neighbors[i - neighbors.Count].Node, node);
            if (!TryAdd(from, level, to))
            {
                foreach (int steps in Prune(from, level, to))
                {
                    yield return steps;
                }
            }
        }

        yield return IndexLayout.LookupSteps * (1 + neighbors.Count);
    }

    // False if the list is full.
    private bool TryAdd(int from, int level, int to)
    {
        if (_nodes.LinksOf(from, level).Contains(to))
        {
            return true;
        }

        if (_nodes.LinksOf(from, level).Length == _nodes.MaxLinks(level))
        {
            if (graph.FindObsoleteLink(from, level) is not (>= 0 and int position))
            {
                return false;
            }

            graph.UnlinkAt(from, level, position);
        }

        graph.Link(from, level, to);
        return true;
    }

    // Chooses the links of a node again, among its full list and one more.
    private IEnumerable<int> Prune(int from, int level, int added)
    {
        List<Candidate> all = [CandidateOf(added)], kept = [];
        foreach (int neighbor in _nodes.LinksOf(from, level))
        {
            all.Add(CandidateOf(neighbor));
        }

        all.Sort();
        yield return all.Count * graph.Coder.Steps;
        foreach (int steps in Choose(all, _nodes.MaxLinks(level), kept))
        {
            yield return steps;
        }

        while (!_nodes.LinksOf(from, level).IsEmpty)
        {
            graph.UnlinkAt(from, level, 0);
        }

        kept.ForEach(neighbor => graph.Link(from, level, neighbor.Node));

        // A link is cheaper than a node that each query must compare.
        foreach (Candidate dropped in all)
        {
            if (level == 0 && _nodes[dropped.Node].InLinks == 0 && _nodes.LinksOf(from, level).Length < _nodes.MaxLinks(level))
            {
                graph.Link(from, level, dropped.Node);
            }
        }

        Candidate CandidateOf(int node) => new(node, Candidate.RankOf(graph.Estimate(from, node)));
    }

    // Skips a candidate that is nearer to a chosen one than to the target, so that the links point in different directions.
    private IEnumerable<int> Choose(List<Candidate> nearestFirst, int count, List<Candidate> chosen)
    {
        for (int at = 0; at < nearestFirst.Count && chosen.Count < count; at++)
        {
            Candidate next = nearestFirst[at];
            int passed = 0;
            while (passed < chosen.Count && Candidate.RankOf(graph.Estimate(next.Node, chosen[passed].Node)) >= next.Rank)
            {
                passed++;
            }

            if (passed == chosen.Count)
            {
                chosen.Add(next);
            }

            yield return (1 + passed) * graph.Coder.Steps;
        }
    }
}
