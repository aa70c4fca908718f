namespace Holdfast.Search;

/// <summary>Computes the results of a partition that are not hits.</summary>
internal static class MatchSummaries
{
    /// <summary>The result for <see cref="IndexResult.BestScore"/>.</summary>
    public static ArraySegment<byte> BestScore(QueryContext query, SearchQuery search, IndexTotals totals)
    {
        double best = 0;
        MatchFinder.Visit(query, search.Filter, totals, () =>
        {
            best = Math.Max(best, search.Scorer.ScoreRow(query, search.Text));
            return true;
        });
        var output = new ByteBuffer();
        output.AddDouble(best);
        return output.Segment;
    }
}
