namespace Holdfast.Search;

/// <summary>Without parts, it matches nothing.</summary>
internal sealed class OrClause(List<Clause> parts) : Clause
{
    private readonly TermLookup? _lookup = TermLookup.Of(parts);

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

    // A long one keeps its terms to itself, so that nesting doesn't multiply their memory.
    public override bool TryAddKeyTerms(List<byte[]> terms) =>
        parts.Count < TermLookup.MinParts && parts.TrueForAll(part => part.TryAddKeyTerms(terms));

    public override bool Matches(QueryContext query)
    {
        foreach (Clause part in Candidates(query))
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

    public override double Score(QueryContext query, Scorer scorer)
    {
        double score = 0;
        foreach (Clause part in Candidates(query))
        {
            score = part.Matches(query) ? scorer.JoinAlternatives(score, part.Score(query, scorer)) : score;
        }

        return Weight * score;
    }

    public override List<Clause> MatchingParts(QueryContext query) => Candidates(query).FindAll(part => part.Matches(query));

    public override void AddPositions(QueryContext query, List<int> positions)
    {
        foreach (Clause part in Candidates(query))
        {
            if (part.Matches(query))
            {
                part.AddPositions(query, positions);
            }
        }
    }

    private List<Clause> Candidates(QueryContext query) => _lookup?.CandidatesFor(query) ?? parts;
}
