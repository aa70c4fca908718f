namespace Holdfast.Search.Aggregation;

/// <summary>SORTBY, LIMIT or both. Ties keep their order.</summary>
internal sealed class PageStep : IStep
{
    private const int MaxKeys = 64;

    public List<(int Slot, bool IsDescending, bool IsCaseless)> Keys { get; } = [];

    public int Offset { get; private set; }

    public int Count { get; private set; } = int.MaxValue;

    public bool HasLimit { get; private set; }

    public void ReadLimit(ArgumentCursor arguments) =>
        (Offset, Count, HasLimit) = (arguments.TakeInteger("LIMIT"), arguments.TakeInteger("LIMIT"), true);

    public void ReadSort(ArgumentCursor arguments, RowLayout layout)
    {
        var keys = new ArgumentCursor(arguments.TakeList("SORTBY"));
        while (keys.HasMore)
        {
            int slot = Keys.Count < MaxKeys
                ? layout.Resolve(keys.Take("SORTBY"))
                : throw SearchException.OverLimit("SORTBY", MaxKeys, "fields");
            Keys.Add((slot, !keys.TryTake("ASC") && keys.TryTake("DESC"), layout.Caseless.Contains(slot)));
        }

        if (arguments.TryTake("MAX") && arguments.TakeInteger("MAX") is > 0 and int max)
        {
            Count = max;
        }
    }

    public IEnumerable<Cell[]> Run(IEnumerable<Cell[]> rows, AggregateRun run)
    {
        long position = -Offset;
        foreach (Cell[] row in Keys.Count == 0 ? rows : Sort(rows, run))
        {
            run.Work(0);
            if (++position > 0 && position <= Count)
            {
                yield return row;
            }
        }
    }

    private IEnumerable<Cell[]> Sort(IEnumerable<Cell[]> rows, AggregateRun run)
    {
        var worstFirst = new PriorityQueue<Cell[], Rank>(Comparer<Rank>.Create((x, y) => Compare(y, x, run)));
        long position = 0;
        foreach (Cell[] row in rows)
        {
            var keys = new Cell[Keys.Count];
            for (int i = 0; i < keys.Length; i++)
            {
                keys[i] = Keys[i].IsCaseless ? TextFunctions.ChangeCase(row[Keys[i].Slot], toUpper: false, run) : row[Keys[i].Slot];
            }

            var rank = new Rank(keys, position++, Cell.SizeOf(row) + Cell.SizeOf(keys) + (3 * Cell.OverheadBytes));
            bool isFull = worstFirst.Count == (long)Offset + Count;
            if (isFull && !(worstFirst.TryPeek(out _, out Rank worst) && Compare(rank, worst, run) < 0))
            {
                continue;
            }

            if (isFull && worstFirst.TryDequeue(out _, out Rank dropped))
            {
                run.Keep(-dropped.Bytes);
            }

            run.Keep(rank.Bytes);
            run.Work(row.Length * Cell.OverheadBytes);
            worstFirst.Enqueue([.. row], rank);
        }

        var sorted = new Stack<(Cell[] Row, long Bytes)>(worstFirst.Count);
        while (worstFirst.TryDequeue(out Cell[]? row, out Rank rank))
        {
            sorted.Push((row, rank.Bytes));
        }

        while (sorted.TryPop(out (Cell[] Row, long Bytes) next))
        {
            run.BeginRow(next.Row.Length);
            yield return next.Row;
            run.Keep(Cell.OverheadBytes - next.Bytes);
        }
    }

    private int Compare(Rank x, Rank y, AggregateRun run)
    {
        for (int i = 0; i < Keys.Count; i++)
        {
            run.Work(Math.Min(x.Keys[i].Size, y.Keys[i].Size) / 4);
            if (Cell.Compare(x.Keys[i], y.Keys[i], Keys[i].IsDescending) is not 0 and int order)
            {
                return order;
            }
        }

        return x.Position.CompareTo(y.Position);
    }

    private readonly record struct Rank(Cell[] Keys, long Position, long Bytes);
}
