namespace Holdfast.Search;

/// <summary>Without parts, it matches nothing.</summary>
internal sealed class OrClause(List<Clause> parts) : Clause
{
    public override List<PostingRange>? Plan(QueryContext query)
    {
        List<PostingRange> all = [];
        foreach (Clause part in parts)
        {
            if (part.Plan(query) is not { } ranges)
            {
                return null;
            }

            all.AddRange(ranges);
        }

        return all;
    }

    public override bool Matches(QueryContext query)
    {
        foreach (Clause part in parts)
        {
            query.Host.Meter(1);
            if (part.Matches(query))
            {
                return true;
            }
        }

        return false;
    }

    public override bool? MatchesWithout(QueryContext query, IndexField field) =>
        parts.Aggregate((bool?)false, (any, part) => any | part.MatchesWithout(query, field));

    public override double Score(QueryContext query)
    {
        double score = 0;
        foreach (Clause part in parts)
        {
            score += part.Matches(query) ? part.Score(query) : 0;
        }

        return Weight * score;
    }

    public override void AddPositions(QueryContext query, List<int> positions)
    {
        foreach (Clause part in parts)
        {
            if (part.Matches(query))
            {
                part.AddPositions(query, positions);
            }
        }
    }
}
