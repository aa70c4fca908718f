namespace Holdfast.Search;

/// <summary>How far apart the parts of a query are in the current row. The older scorers divide by it.</summary>
internal static class WordDistance
{
    private const int SortSteps = 4;

    /// <summary>The whole part of the root of the summed squares of the least gaps between consecutive parts, and at least 1.</summary>
    public static double Of(QueryContext query, Clause text)
    {
        (List<int> previous, double squares) = ([], 0);
        List<Clause> parts = text.MatchingParts(query);
        foreach (Clause part in parts.Count > 1 ? parts : [])
        {
            List<int> positions = [];
            part.VisitWords(query, word => word.AddPositions(query, positions));
            if (positions.Count > 0)
            {
                query.Host.Meter(SortSteps * (long)positions.Count);
                positions.Sort();
                double gap = previous.Count == 0 ? 0 : LeastGap(previous, positions);
                (previous, squares) = (positions, squares + (gap * gap));
            }
        }

        return Math.Max(1, Math.Floor(Math.Sqrt(squares)));
    }

    private static int LeastGap(List<int> first, List<int> second)
    {
        int least = int.MaxValue;
        for (int i = 0, j = 0; i < first.Count && j < second.Count;)
        {
            least = Math.Min(least, Math.Abs(first[i] - second[j]));
            (i, j) = first[i] < second[j] ? (i + 1, j) : (i, j + 1);
        }

        return least;
    }
}
