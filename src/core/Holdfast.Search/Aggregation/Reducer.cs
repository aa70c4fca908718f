namespace Holdfast.Search.Aggregation;

/// <summary>Computes one value from the rows of one group.</summary>
internal abstract class Reducer(int slot)
{
    private const int MaxSample = 1000;
    private const int CollectionBytes = 160;

    /// <summary>Returns a factory, since each group needs its own instance.</summary>
    public static Func<Reducer> Parse(string name, ArgumentCursor arguments, RowLayout layout)
    {
        Func<Reducer> create = name switch
        {
            "COUNT" => static () => new Counter(),
            "SUM" => OfField(static at => new Moments(at, static all => all.Count == 0 ? double.NaN : all.Sum)),
            "AVG" => OfField(static at => new Moments(at, static all => all.Sum / all.Count)),
            "STDDEV" => OfField(
                static at => new Moments(at, static all => Math.Sqrt(all.Squares / Math.Max(1, all.Count - 1)), readsLists: true)),
            "MIN" or "MAX" => OfField(at => new Extreme(at, isMax: name == "MAX")),
            "COUNT_DISTINCT" or "COUNT_DISTINCTISH" or "TOLIST" => OfField(at => new Distinct(at, isList: name == "TOLIST")),
            "QUANTILE" => OfQuantile(TakeSlot(), arguments.TakeNumber(name)),
            "RANDOM_SAMPLE" => OfSample(TakeSlot(), arguments.TakeInteger(name, 0, MaxSample)),
            "FIRST_VALUE" => OfFirst(TakeSlot(), arguments.TryTake("BY") ? TakeSlot() : null),
            _ => throw SearchException.Unsupported($"the reducer {name}"),
        };
        return arguments.HasMore ? throw ArgumentCursor.Invalid(name, "Too many arguments") : create;

        int TakeSlot() => layout.Resolve(arguments.Take(name));

        Func<Reducer> OfField(Func<int, Reducer> at)
        {
            int taken = TakeSlot();
            return () => at(taken);
        }

        Func<Reducer> OfFirst(int at, int? by)
        {
            bool isDescending = !arguments.TryTake("ASC") && arguments.TryTake("DESC");
            return () => new First(at, by, isDescending);
        }

        static Func<Reducer> OfSample(int at, int size) => () => new Sample(at, size);

        static Func<Reducer> OfQuantile(int at, double fraction) =>
            fraction is >= 0 and <= 1
                ? () => new Quantile(at, fraction)
                : throw new SearchException("Percentage must be between 0.0 and 1.0");
    }

    public void Add(Cell[] row, AggregateRun run)
    {
        run.Work(row[slot].Size);
        Add(row[slot], row, run);
    }

    public abstract Cell Finish();

    protected abstract void Add(Cell cell, Cell[] row, AggregateRun run);

    private sealed class Counter() : Reducer(0)
    {
        private long _count;

        public override Cell Finish() => Cell.Of(_count);

        protected override void Add(Cell cell, Cell[] row, AggregateRun run) => _count++;
    }

    private sealed class Moments(int slot, Func<Moments, double> result, bool readsLists = false) : Reducer(slot)
    {
        private double _mean;

        public long Count { get; private set; }

        public double Sum { get; private set; }

        /// <summary>The sum of squared deviations, by Welford's method.</summary>
        public double Squares { get; private set; }

        public override Cell Finish() => Cell.Of(result(this));

        protected override void Add(Cell cell, Cell[] row, AggregateRun run)
        {
            if (cell.Number is { } number)
            {
                double deviation = number - _mean;
                _mean += deviation / ++Count;
                Squares += deviation * (number - _mean);
                Sum += number;
            }

            foreach (Cell item in readsLists ? cell.Items : [])
            {
                Add(item, row, run);
            }
        }
    }

    private sealed class Extreme(int slot, bool isMax) : Reducer(slot)
    {
        private double _best = isMax ? double.NegativeInfinity : double.PositiveInfinity;

        public override Cell Finish() => Cell.Of(_best);

        protected override void Add(Cell cell, Cell[] row, AggregateRun run) =>
            _best = cell.Number is { } number && (isMax ? number > _best : number < _best) ? number : _best;
    }

    private sealed class Distinct(int slot, bool isList) : Reducer(slot)
    {
        private readonly HashSet<Cell> _seen = [];

        public override Cell Finish() => isList ? Cell.OfList([.. _seen]) : Cell.Of(_seen.Count);

        protected override void Add(Cell cell, Cell[] row, AggregateRun run)
        {
            foreach (Cell item in isList && cell.Kind == CellKind.List ? cell.Items : new ReadOnlySpan<Cell>(in cell))
            {
                if (item.HasValue && _seen.Add(item))
                {
                    run.Keep(item.Size + (_seen.Count == 1 ? CollectionBytes : Cell.OverheadBytes));
                }
            }
        }
    }

    private sealed class Quantile(int slot, double fraction) : Reducer(slot)
    {
        private readonly List<double> _numbers = [];

        public override Cell Finish()
        {
            _numbers.Sort();
            return Cell.Of(_numbers.Count == 0 ? double.NaN : _numbers[Math.Max(0, (int)Math.Ceiling(fraction * _numbers.Count) - 1)]);
        }

        protected override void Add(Cell cell, Cell[] row, AggregateRun run)
        {
            if (cell.Number is { } number)
            {
                run.Keep(2 * sizeof(double));
                _numbers.Add(number);
            }

            foreach (Cell item in cell.Items)
            {
                Add(item, row, run);
            }
        }
    }

    private sealed class Sample(int slot, int size) : Reducer(slot)
    {
        private readonly List<Cell> _sample = [];
        private int _seen;

        public override Cell Finish() => Cell.OfList([.. _sample]);

        protected override void Add(Cell cell, Cell[] row, AggregateRun run)
        {
            if (cell.HasValue && ++_seen <= size)
            {
                run.Keep(cell.Size + (_seen == 1 ? CollectionBytes : Cell.OverheadBytes));
                _sample.Add(cell);
            }
            else if (cell.HasValue && run.Random.Next(_seen) is var at && at < size)
            {
                run.Keep(cell.Size - _sample[at].Size);
                _sample[at] = cell;
            }
        }
    }

    private sealed class First(int slot, int? by, bool isDescending) : Reducer(slot)
    {
        private Cell _value;
        private Cell _rank;

        public override Cell Finish() => _value;

        protected override void Add(Cell cell, Cell[] row, AggregateRun run)
        {
            Cell rank = by is { } at ? row[at] : default;
            run.Work(rank.Size);
            if (_value.Kind == CellKind.Missing || Cell.Compare(rank, _rank, isDescending) < 0)
            {
                run.Keep(cell.Size + rank.Size - _value.Size - _rank.Size);
                (_value, _rank) = (cell.HasValue ? cell : Cell.Null, rank);
            }
        }
    }
}
