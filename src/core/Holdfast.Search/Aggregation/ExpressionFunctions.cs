namespace Holdfast.Search.Aggregation;

/// <summary>The functions of expressions, by their names.</summary>
internal static class ExpressionFunctions
{
    public static Expression Bind(string name, List<Expression> arguments)
    {
        Definition function = Find(name);
        if (arguments.Count < function.MinArguments || arguments.Count > function.MaxArguments)
        {
            throw new SearchException($"Invalid number of arguments for function '{name}'");
        }

        return (row, run) =>
        {
            var cells = new Cell[arguments.Count];
            for (int i = 0; i < cells.Length; i++)
            {
                cells[i] = arguments[i](row, run);
            }

            run.Work(Cell.SizeOf(cells));
            return function.AcceptsNull || Array.TrueForAll(cells, static cell => cell.HasValue) ? function.Call(cells, run) : Cell.Null;
        };
    }

    private static Definition Find(string name) => name switch
    {
        "exists" => new(1, 1, static (cells, _) => Cell.Of(cells[0].HasValue), AcceptsNull: true),
        "abs" => OfNumber(Math.Abs),
        "ceil" => OfNumber(Math.Ceiling),
        "floor" => OfNumber(Math.Floor),
        "exp" => OfNumber(Math.Exp),
        "log" => OfNumber(Math.Log),
        "log2" => OfNumber(Math.Log2),
        "sqrt" => OfNumber(Math.Sqrt),
        "to_number" => new(1, 1, static (cells, _) => Cell.Of(BinaryOperator.ToNumber(cells[0]))),
        "to_str" => new(1, 1, static (cells, _) => Cell.OfText(cells[0].Text)),
        "upper" or "lower" => new(1, 1, (cells, run) => TextFunctions.ChangeCase(cells[0], name == "upper", run)),
        "strlen" => new(1, 1, static (cells, _) => Cell.Of(cells[0].Text.Count)),
        "startswith" => new(2, 2, static (cells, _) => Cell.Of(cells[0].Text.AsSpan().StartsWith(cells[1].Text.AsSpan()))),
        "contains" => new(2, 2, TextFunctions.CountOccurrences),
        "substr" => new(3, 3, TextFunctions.Substring),
        "format" => new(1, int.MaxValue, TextFunctions.Format, AcceptsNull: true),
        "split" => new(1, 3, TextFunctions.Split),
        "timefmt" => new(1, 2, TimeFormat.Format),
        "parsetime" => new(2, 2, TimeParser.Parse),
        "minute" => OfTime(static time => time.ToUnixTimeSeconds() - time.Second),
        "hour" => OfTime(static time => time.AddMinutes(-time.Minute).ToUnixTimeSeconds() - time.Second),
        "day" => OfTime(static time => (time - time.TimeOfDay).ToUnixTimeSeconds()),
        "month" => OfTime(static time => (time.AddDays(1 - time.Day) - time.TimeOfDay).ToUnixTimeSeconds()),
        "dayofweek" => OfTime(static time => (int)time.DayOfWeek),
        "dayofmonth" => OfTime(static time => time.Day),
        "dayofyear" => OfTime(static time => time.DayOfYear - 1),
        "monthofyear" => OfTime(static time => time.Month - 1),
        "year" => OfTime(static time => time.Year),
        "geodistance" => new(2, 4, static (cells, _) => Distance(cells)),
        _ => throw SearchException.Unsupported($"the function '{name}'"),
    };

    private static Definition OfNumber(Func<double, double> call) => new(1, 1, (cells, _) => Cell.Of(call(cells[0].Number ?? double.NaN)));

    private static Definition OfTime(Func<DateTimeOffset, long> call) =>
        new(1, 1, (cells, _) => TimeFormat.ToTime(cells[0]) is { } time ? Cell.Of(call(time)) : Cell.Null);

    private static Cell Distance(ReadOnlySpan<Cell> cells)
    {
        int split = cells[0].Number is null ? 1 : 2;
        return Cell.Of((ToPoint(cells[..split]), ToPoint(cells[split..])) is ({ IsValid: true } start, { IsValid: true } end)
            ? Math.Round(start.MetersTo(end), 2, MidpointRounding.AwayFromZero)
            : double.NaN);
    }

    private static Location? ToPoint(ReadOnlySpan<Cell> cells) => cells switch
    {
        [var both] => Location.Parse(both.Text),
        [{ Number: { } longitude }, { Number: { } latitude }] => new Location(longitude, latitude),
        _ => null,
    };

    private sealed record Definition(int MinArguments, int MaxArguments, Func<Cell[], AggregateRun, Cell> Call, bool AcceptsNull = false);
}
