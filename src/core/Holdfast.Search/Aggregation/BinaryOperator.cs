namespace Holdfast.Search.Aggregation;

internal sealed record BinaryOperator(string Symbol, int Precedence, Func<Cell, Cell, Cell> Apply)
{
    /// <summary>The highest precedence, and the only one that groups from the right.</summary>
    public const int PowerPrecedence = 5;

    /// <summary>The lowest precedence within the operand of <c>!</c>.</summary>
    public const int ComparisonPrecedence = 2;

    /// <summary>A symbol comes before its prefixes.</summary>
    public static BinaryOperator[] All { get; } =
    [
        new("||", 0, static (_, y) => Cell.Of(y.IsTrue)) { DecidedBy = true },
        new("&&", 1, static (_, y) => Cell.Of(y.IsTrue)) { DecidedBy = false },
        new("==", ComparisonPrecedence, static (x, y) => Cell.Of(AreEqual(x, y))),
        new("!=", ComparisonPrecedence, static (x, y) => Cell.Of(!AreEqual(x, y))),
        new("<=", ComparisonPrecedence, static (x, y) => Cell.Of(Compare(x, y) <= 0)),
        new(">=", ComparisonPrecedence, static (x, y) => Cell.Of(Compare(x, y) >= 0)),
        new("<", ComparisonPrecedence, static (x, y) => Cell.Of(Compare(x, y) < 0)),
        new(">", ComparisonPrecedence, static (x, y) => Cell.Of(Compare(x, y) > 0)),
        new("+", 3, static (x, y) => Cell.Of(ToNumber(x) + ToNumber(y))),
        new("-", 3, static (x, y) => Cell.Of(ToNumber(x) - ToNumber(y))),
        new("*", 4, static (x, y) => Cell.Of(ToNumber(x) * ToNumber(y))),
        new("/", 4, static (x, y) => Cell.Of(ToNumber(x) / ToNumber(y))),
        new("%", 4, static (x, y) => Cell.Of(ToNumber(x) % ToNumber(y))),
        new("^", PowerPrecedence, static (x, y) => (ToNumber(x), ToNumber(y)) is ({ } a, { } b) ? Cell.Of(Math.Pow(a, b)) : Cell.Null),
    ];

    /// <summary>The truth of the left operand that makes the right one unnecessary.</summary>
    public bool? DecidedBy { get; private init; }

    /// <summary>Null for an absent value.</summary>
    public static double? ToNumber(Cell cell) =>
        cell.HasValue
            ? cell.Number ?? throw new SearchException($"Could not convert '{SearchException.Quote(cell.Text)}' to a number")
            : null;

    private static bool AreEqual(Cell x, Cell y) => !x.HasValue ? !y.HasValue : x.Kind == CellKind.List ? x == y : Compare(x, y) == 0;

    private static int? Compare(Cell x, Cell y) =>
        x.Kind != CellKind.Number && y.Kind != CellKind.Number ? (x.HasValue && y.HasValue ? Cell.Compare(x, y) : null)
        : (x.Number, y.Number) is (double a and not double.NaN, double b and not double.NaN) ? a.CompareTo(b)
        : null;
}
