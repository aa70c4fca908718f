namespace Holdfast.Search;

/// <summary>One query's search of a graph. It gives up whenever a scan would be cheaper, or its own result is doubtful.</summary>
/// <param name="vectors">The field.</param>
/// <param name="beam">Gets the results.</param>
/// <param name="host">Counts the steps.</param>
/// <param name="filter">Tests the key with an ID; null if all keys pass.</param>
internal sealed class GraphSearch(FieldVectors vectors, Beam beam, IIndexHost host, Func<long, bool>? filter)
{
    /// <summary>The estimated cost of testing a key.</summary>
    public const int RowSteps = 2 * IndexLayout.LookupSteps;

    // About so many codes are compared for each result.
    private const int CodesPerResult = 8;

    // Fewer results would often be alike by chance.
    private const int MinWidth = 4;
    private const int DefaultWidth = 100;
    private const int WideningFactor = 4;

    // The results of a level are sorted in one slice.
    private const int MaxWidth = 16_384;

    // Whether a search has settled is judged by at least so many of its best results. One in twenty of them may come late.
    private const int MinJudged = 10;
    private const int JudgedPerLate = 20;

    private readonly Graph _graph = vectors.Store.Graph;

    // The ranks of the results so far, in the order of their discovery.
    private readonly List<int> _ranks = [];

    public long Bytes => beam.Bytes + ((long)_ranks.Capacity * sizeof(int));

    /// <summary>Sets the beam's results; false if the caller must scan instead.</summary>
    /// <param name="vector">The query.</param>
    /// <param name="count">The keys that it needs.</param>
    /// <param name="passingShare">The share of the keys that pass the filter, at most.</param>
    /// <param name="maxSteps">The most steps that it may take.</param>
    public bool TryFind(VectorClause vector, int count, double passingShare, double maxSteps)
    {
        int? chosen = vector.Width ?? vector.Field.Vector!.EfRuntime;
        long width = Math.Max(Math.Max(MinWidth, count), chosen ?? Math.Max(DefaultWidth, (long)WideningFactor * count));
        long minKeys = Math.Max(count, width / 2);
        double expectedSteps = width * ((CodesPerResult * _graph.Coder.Steps) + (filter is null ? 0 : RowSteps)) / passingShare;
        for (long first = width; width < Math.Min(MaxWidth, vectors.Store.Count) && expectedSteps <= maxSteps; width *= WideningFactor)
        {
            if (width == first)
            {
                Descend(vector.Code, (int)width);
            }

            long steps = SearchLowestLevel((int)width, maxSteps);
            if (steps > maxSteps || beam.Found.Count < width || _graph.AreAlike(beam.Found[0].Node, beam.Found[^1].Node))
            {
                return false;
            }

            if (HasKeys(minKeys) && (chosen is not null || HasSettled(Math.Max(MinJudged, count))))
            {
                return true;
            }

            (maxSteps, expectedSteps) = (maxSteps - steps, steps * WideningFactor);
        }

        return false;
    }

    private void Descend(byte[] code, int width)
    {
        beam.Aim(code);
        for (int level = _graph.Entry == NodeTable.None ? 0 : _graph.Nodes[_graph.Entry].TopLevel; level > 0; level--)
        {
            beam.BeginLevel(level, Beam.DescentWidth(width));
            while (beam.TryTake(out Candidate next))
            {
                beam.Keep(next);
                host.Meter(beam.Expand(next.Node));
            }
        }
    }

    private long SearchLowestLevel(int width, double maxSteps)
    {
        long total = 0;
        _ranks.Clear();
        beam.BeginLevel(0, width);
        while (total <= maxSteps && beam.TryTake(out Candidate next))
        {
            if (vectors.Shows(next.Node) && filter?.Invoke(_graph.Nodes[next.Node].Id) != false)
            {
                beam.Keep(next);
                _ranks.Add(next.Rank);
            }

            int steps = beam.Expand(next.Node);
            host.Meter(steps);
            total += steps + (filter is null ? 0 : RowSteps);
        }

        return total;
    }

    // Many results can be vectors of the same document.
    private bool HasKeys(long count) => !vectors.HasCopies || beam.Found.DistinctBy(found => _graph.Nodes[found.Node].Id).Count() >= count;

    // If some of the best results came after the first quarter of the search, a wider one would probably find more of them.
    private bool HasSettled(int judged)
    {
        int maxRank = beam.Found[judged - 1].Rank;
        int early = judged + ((beam.Found.Count - judged) / WideningFactor);
        return _ranks.Skip(early).Count(rank => rank < maxRank) <= judged / JudgedPerLate;
    }
}
