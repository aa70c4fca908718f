namespace Holdfast.Search;

/// <summary>Finds a clause's keys. It walks the part with the fewest postings, and tests the whole clause on each row.</summary>
internal static class MatchFinder
{
    // Reading rows in order is so many times faster than looking them up.
    private const int ScanAdvantage = 4;

    private const int BytesPerRange = 48;
    private const int BytesPerSeenId = 24;

    /// <summary>Loads each match as the query's row, and calls a function until that returns false.</summary>
    public static void Visit(QueryContext query, Clause filter, IndexTotals totals, Func<bool> onMatch)
    {
        long rows = totals.Keys + totals.InvalidKeys;
        List<PostingRange>? plan = filter.Plan(query);
        query.PlanBytes = (plan?.Count ?? 0) * BytesPerRange;
        if (plan is null || plan.Sum(static range => range.Terms.Test is null ? range.Count : 0) * ScanAdvantage > rows)
        {
            // Rows are the first section.
            for (long at = 0; at < rows; at++)
            {
                query.Load(query.Tree[at]);
                if (query.Row.IsValid && filter.Matches(query) && !onMatch())
                {
                    return;
                }
            }

            return;
        }

        foreach (long id in IdsOf(query, plan))
        {
            query.Load(id);
            if (filter.Matches(query) && !onMatch())
            {
                return;
            }
        }
    }

    /// <summary>The number of matches, if it is known without visiting them.</summary>
    public static long? TryCount(QueryContext query, Clause filter, IndexTotals totals) => filter switch
    {
        AllClause => totals.Keys,
        TermClause { Terms.IsExact: true } term and not WordClause => term.Postings(query).Count,
        _ => null,
    };

    private static IEnumerable<long> IdsOf(QueryContext query, List<PostingRange> plan)
    {
        HashSet<long>? seen = plan is [{ Terms.IsExact: true }] ? null : [];
        foreach (PostingRange range in plan)
        {
            foreach ((long start, long end) in range.Runs(query))
            {
                for (long at = start; at < end; at++)
                {
                    query.Host.Meter(2);
                    if (IndexLayout.IdOf(query.Tree[at]) is var id && seen?.Add(id) != false)
                    {
                        query.PlanBytes += seen is null ? 0 : BytesPerSeenId;
                        yield return id;
                    }
                }
            }
        }
    }
}
