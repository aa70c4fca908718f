using System.Text;

namespace Holdfast.Search.Aggregation;

/// <summary>GROUPBY and its reducers. It keeps only the groups, in the order of their first rows.</summary>
internal sealed class GroupStep : IStep
{
    private const int GroupBytes = 96;
    private const int ReducerBytes = 72;

    private readonly List<int> _slots = [];
    private readonly List<Func<Reducer>> _reducers = [];

    public GroupStep(ArgumentCursor arguments, RowLayout input)
    {
        foreach (byte[] property in arguments.TakeList("GROUPBY"))
        {
            _slots.Add(input.Resolve(property));
            Layout.Add(RowLayout.NameOf(property));
        }

        OnlyCounts = _slots.Count == 0;
        while (arguments.TryTake("REDUCE"))
        {
            string name = arguments.TakeKeyword("REDUCE");
            ArraySegment<byte[]> operands = arguments.TakeList(name);
            _reducers.Add(Reducer.Parse(name, new ArgumentCursor(operands), input));
            Layout.Add(arguments.TryTake("AS") ? arguments.Take("AS") : DefaultName(name, operands));
            OnlyCounts &= name == "COUNT";
        }
    }

    public RowLayout Layout { get; } = new();

    /// <summary>Whether the result depends only on the number of rows.</summary>
    public bool OnlyCounts { get; }

    /// <summary>The result for so many rows, if it <see cref="OnlyCounts"/>.</summary>
    public Cell[][] FromCount(long count, AggregateRun run)
    {
        var row = new Cell[Layout.Width];
        row.AsSpan(0, _reducers.Count).Fill(Cell.Of(count));
        run.Total = Math.Min(count, 1);
        return count == 0 ? [] : [row];
    }

    public IEnumerable<Cell[]> Run(IEnumerable<Cell[]> rows, AggregateRun run)
    {
        OrderedDictionary<Cell, Reducer[]> groups = [];
        var key = new Cell[_slots.Count];
        int[] positions = new int[key.Length];
        foreach (Cell[] row in rows)
        {
            for (bool hasMore = true; hasMore;)
            {
                hasMore = NextKey(row, positions, key);
                foreach (Reducer reducer in FindGroup(groups, key, run))
                {
                    reducer.Add(row, run);
                }
            }
        }

        run.Total = groups.Count;
        var output = new Cell[Layout.Width];
        foreach ((Cell group, Reducer[] reducers) in groups)
        {
            run.BeginRow(output.Length);
            group.Items.CopyTo(output, 0);
            for (int i = 0; i < reducers.Length; i++)
            {
                output[key.Length + i] = reducers[i].Finish();
            }

            yield return output;
        }
    }

    private static byte[] DefaultName(string reducer, ArraySegment<byte[]> operands)
    {
        string names = string.Join(',', operands.Select(static operand => Encoding.UTF8.GetString(RowLayout.NameOf(operand))));
        return Encoding.UTF8.GetBytes($"__generated_alias{reducer}{names}".ToLowerInvariant());
    }

    // A row with lists belongs to a group for each combination of their items. Returns whether another one follows.
    private bool NextKey(Cell[] row, int[] positions, Cell[] key)
    {
        bool hasMore = false;
        for (int i = 0; i < key.Length; i++)
        {
            Cell cell = row[_slots[i]];
            key[i] = cell.Items.Length > 0 ? cell.Items[positions[i]] : cell.Kind is CellKind.Missing or CellKind.List ? Cell.Null : cell;
            if (!hasMore)
            {
                hasMore = positions[i] + 1 < cell.Items.Length;
                positions[i] = hasMore ? positions[i] + 1 : 0;
            }
        }

        return hasMore;
    }

    private Reducer[] FindGroup(OrderedDictionary<Cell, Reducer[]> groups, Cell[] key, AggregateRun run)
    {
        var wanted = Cell.OfList(key);
        run.Work(wanted.Size);
        if (!groups.TryGetValue(wanted, out Reducer[]? reducers))
        {
            run.Keep(GroupBytes + wanted.Size + (_reducers.Count * ReducerBytes));
            reducers = [.. _reducers.Select(static create => create())];
            groups.Add(Cell.OfList([.. key]), reducers);
        }

        return reducers;
    }
}
