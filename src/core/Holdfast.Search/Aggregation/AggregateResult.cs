namespace Holdfast.Search.Aggregation;

/// <summary>The rows of an aggregation, encoded so that they keep no other memory alive. Immutable.</summary>
public sealed class AggregateResult
{
    private const int RowOverheadBytes = 48;

    private readonly List<byte[]> _rows = [];
    private readonly List<long> _offsets = [0];

    internal AggregateResult(IEnumerable<Cell[]> rows, RowLayout layout, AggregateRun run)
    {
        var buffer = new ByteBuffer();
        List<Cell> pairs = [];
        foreach (Cell[] row in rows)
        {
            pairs.Clear();
            pairs.AddRange(row[^1].Items);
            for (int i = 0; i < layout.Names.Count; i++)
            {
                if (row[i].Kind != CellKind.Missing)
                {
                    pairs.AddRange(Cell.OfText(layout.Names[i]), row[i]);
                }
            }

            var list = Cell.OfList([.. pairs]);
            run.Allocate(list.Size);
            buffer.Length = 0;
            list.Write(buffer);
            run.Keep(buffer.Length + RowOverheadBytes);
            _rows.Add(buffer.Written.ToArray());
            _offsets.Add(_offsets[^1] + buffer.Length + RowOverheadBytes);
        }

        Total = run.Total;
    }

    /// <summary>The number of rows after the last FILTER or GROUPBY, or else of matches.</summary>
    public long Total { get; }

    public int Count => _rows.Count;

    public long Bytes => _offsets[^1];

    public long BytesBetween(int start, int end) => _offsets[end] - _offsets[start];

    /// <summary>Names and values in turn. Numbers have become text.</summary>
    public Cell[] RowAt(int index) => Cell.ReadRow(_rows[index]);
}
