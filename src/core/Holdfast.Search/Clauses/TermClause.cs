namespace Holdfast.Search;

/// <summary>The key must have a term in a range.</summary>
internal class TermClause(TermRange terms) : Clause
{
    public TermRange Terms => terms;

    public PostingRange Postings(QueryContext query) => new(terms, query.PositionOf(terms.Start), query.PositionOf(terms.End));

    public override List<PostingRange> Plan(QueryContext query) => [Postings(query)];

    public override bool TryAddKeyTerms(List<byte[]> terms)
    {
        terms.Add(Terms.Start);
        return Terms.IsExact;
    }

    public override bool Matches(QueryContext query) => First(query) >= 0;

    public override bool? MatchesWithout(QueryContext query, IndexField field) => Reads(field) ? null : Matches(query);

    protected virtual bool Reads(IndexField field) => terms.Start[1] == field.Number;

    /// <summary>The position of the row's first term in the range; -1 if there is none.</summary>
    protected int First(QueryContext query)
    {
        query.Host.Meter(3);
        return Next(query, query.Row.Seek(terms.Start));
    }

    protected int Next(QueryContext query, int from)
    {
        IndexRow row = query.Row;
        for (int at = from, count = row.TermCount; at < count && row.TermAt(at).SequenceCompareTo(terms.End) < 0; at++)
        {
            if (terms.Accepts(query, row.TermAt(at)))
            {
                return at;
            }
        }

        return -1;
    }
}

/// <summary>A word or stem in one of some text fields.</summary>
/// <param name="terms">The words. Those of a pattern are scored as if they were one.</param>
/// <param name="fields">Null for all text fields.</param>
/// <param name="number">Its position in the <see cref="TermStatistics"/>.</param>
internal sealed class WordClause(TermRange terms, IndexField[]? fields, int number) : TermClause(terms)
{
    public override bool Matches(QueryContext query) =>
        fields is null ? base.Matches(query) : Frequency(query, positions: null) is not null;

    public override double Score(QueryContext query, Scorer scorer) =>
        Weight * scorer.ScoreWord(query, number, Frequency(query, positions: null) ?? 0);

    public override void AddPositions(QueryContext query, List<int> positions)
    {
        _ = Frequency(query, positions);
        query.RequirePositions(positions.Count);
    }

    protected override bool Reads(IndexField field) => fields is null ? field.Type == FieldType.Text : Array.IndexOf(fields, field) >= 0;

    // The occurrences, weighted by their fields; null if there are none.
    private double? Frequency(QueryContext query, List<int>? positions)
    {
        double? frequency = null;
        for (int at = First(query); at >= 0; at = Next(query, at + 1))
        {
            frequency = query.FrequencyAt(at, fields, positions) is { } more ? (frequency ?? 0) + more : frequency;
        }

        return frequency;
    }
}
