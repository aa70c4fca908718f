namespace Holdfast.Search.Aggregation;

/// <summary>SORTBY, LIMIT or both. Ties keep their order.</summary>
internal sealed class PageStep : IStep
{
    private const int MaxKeys = 64;

    public List<(int Slot, bool IsDescending)> Keys { get; } = [];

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
            Keys.Add((slot, !keys.TryTake("ASC") && keys.TryTake("DESC")));
        }

        // LIMIT 0 0 only counts, whatever follows.
        if (arguments.TryTake("MAX") && arguments.TakeInteger("MAX") is int max && Count > 0)
        {
            Count = max > 0 ? max : int.MaxValue;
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
        // The heap holds indexes, because a garbage collection would stop the node to scan all references that the heap has moved.
        List<Rank> kept = [];
        var worstFirst = new PriorityQueue<int, int>(Comparer<int>.Create((x, y) => Compare(kept[y], kept[x], run)));
        long position = 0;
        foreach (Cell[] row in rows)
        {
            var keys = new Cell[Keys.Count];
            for (int i = 0; i < keys.Length; i++)
            {
                keys[i] = row[Keys[i].Slot];
            }

            var rank = new Rank(row, keys, position++, Cell.SizeOf(row) + Cell.SizeOf(keys) + (3 * Cell.OverheadBytes));
            int index = kept.Count;
            if (index < (long)Offset + Count)
            {
                kept.Add(default);
            }
            else if (worstFirst.TryPeek(out index, out _) && Compare(rank, kept[index], run) < 0)
            {
                run.Keep(-kept[worstFirst.Dequeue()].Bytes);
            }
            else
            {
                continue;
            }

            run.Keep(rank.Bytes);
            run.Work(row.Length * Cell.OverheadBytes);
            kept[index] = rank with { Row = [.. row] };
            worstFirst.Enqueue(index, index);
        }

        var sorted = new Stack<int>(worstFirst.Count);
        while (worstFirst.TryDequeue(out int index, out _))
        {
            sorted.Push(index);
        }

        foreach (int index in sorted)
        {
            (Rank next, kept[index]) = (kept[index], default);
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

    private readonly record struct Rank(Cell[] Row, Cell[] Keys, long Position, long Bytes);
}
