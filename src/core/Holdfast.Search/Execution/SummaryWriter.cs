namespace Holdfast.Search;

/// <summary>Writes the results of a partition that are not hits: its best score, or its tags.</summary>
internal sealed class SummaryWriter(QueryContext query, SearchQuery search)
{
    private readonly ByteBuffer _output = new();

    public int Bytes => _output.Length;

    public ArraySegment<byte> Write(IndexResult result, IndexTotals totals)
    {
        if (result == IndexResult.BestScore)
        {
            _output.AddDouble(BestScore(totals));
        }
        else
        {
            AddTags(search.Columns is [{ Field.Type: FieldType.Tag } only] ? only.Field : throw new SearchException("Not a tag field"));
        }

        return _output.Segment;
    }

    private double BestScore(IndexTotals totals)
    {
        double best = 0;
        MatchFinder.Visit(query, search.Filter, totals, () =>
        {
            best = Math.Max(best, search.Scorer.ScoreRow(query, search.Text));
            return true;
        });
        return best;
    }

    private void AddTags(IndexField field)
    {
        var all = TermRange.Prefix(IndexLayout.Term(Section.Value, field.Number, default));
        for (long at = query.PositionOf(all.Start), end = query.PositionOf(all.End); at < end;)
        {
            ReadOnlySpan<byte> term = query.Tree[at][..^IndexLayout.PostingTailBytes];
            if (_output.Length + (long)term.Length > query.MaxBytes)
            {
                throw SearchException.OverLimit("the list of one partition's tags", query.MaxBytes, "bytes");
            }

            _output.AddCounted(term[IndexLayout.TermHeadBytes..]);
            byte[] after = IndexLayout.After(term);
            query.Host.Meter(after.Length / 16);
            at = query.PositionOf(after);
        }
    }
}
