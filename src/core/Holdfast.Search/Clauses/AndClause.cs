namespace Holdfast.Search;

/// <summary>All parts must match. A phrase also limits the positions of their words.</summary>
internal sealed class AndClause(List<Clause> parts) : Clause
{
    /// <summary>The most other words between those of the parts; null for any number.</summary>
    public int? Slop { get; set; }

    public bool IsInOrder { get; set; }

    public override List<PostingRange>? Plan(QueryContext query) =>
        parts.Select(part => part.Plan(query)).OfType<List<PostingRange>>().MinBy(PostingRange.CountOf);

    // It takes the terms of one part. Alternatives such as (@tenant:{a} @id:{1}) | (@tenant:{a} @id:{2}) mostly differ in the last.
    public override bool TryAddKeyTerms(List<byte[]> terms)
    {
        for (int at = parts.Count - 1, count = terms.Count; at >= 0; at--)
        {
            if (parts[at].TryAddKeyTerms(terms))
            {
                return true;
            }

            terms.RemoveRange(count, terms.Count - count);
        }

        return false;
    }

    public override bool Matches(QueryContext query)
    {
        foreach (Clause part in parts)
        {
            query.Host.Meter(1);
            if (!part.Matches(query))
            {
                return false;
            }
        }

        return (Slop is null && !IsInOrder)
            || ((query.Phrases ??= []).TryGetValue(this, out bool areClose) ? areClose : query.Phrases[this] = AreClose(query));
    }

    public override bool? MatchesWithout(QueryContext query, IndexField field) =>
        parts.Aggregate(Slop is null && !IsInOrder ? true : default(bool?), (all, part) => all & part.MatchesWithout(query, field));

    public override double Score(QueryContext query, Scorer scorer)
    {
        double score = 0;
        foreach (Clause part in parts)
        {
            score += part.Score(query, scorer);
        }

        return Weight * score;
    }

    public override List<Clause> MatchingParts(QueryContext query) => parts;

    public override void AddPositions(QueryContext query, List<int> positions) =>
        parts.ForEach(part => part.AddPositions(query, positions));

    private bool AreClose(QueryContext query)
    {
        (List<List<int>> words, long count) = ([], 0);
        foreach (Clause part in parts)
        {
            List<int> positions = [];
            part.AddPositions(query, positions);
            query.RequirePositions(count += positions.Count);
            positions.Sort();
            if (positions.Count > 0)
            {
                words.Add(positions);
            }
        }

        return words.Count < 2 || words.Take(IsInOrder ? 1 : words.Count).Any(first => first.Exists(start => Fit(query, words, start)));
    }

    // Takes the earliest occurrence of each word from a start on.
    private bool Fit(QueryContext query, List<List<int>> words, int start)
    {
        int last = start - 1;
        foreach (List<int> positions in words)
        {
            query.Host.Meter(2);
            int at = positions.BinarySearch(IsInOrder ? last + 1 : start);
            if (~at == positions.Count)
            {
                return false;
            }

            last = Math.Max(last, positions[at < 0 ? ~at : at]);
        }

        return !(last - start + 1 - words.Count > Slop);
    }
}
