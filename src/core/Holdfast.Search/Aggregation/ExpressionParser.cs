using System.Text;

namespace Holdfast.Search.Aggregation;

internal delegate Cell Expression(Cell[] row, AggregateRun run);

/// <summary>Compiles an expression of APPLY or FILTER.</summary>
internal sealed class ExpressionParser(byte[] text, RowLayout layout)
{
    private const int MaxDepth = 64;

    private int _at;
    private int _depth;

    private char Next => _at < text.Length ? (char)text[_at] : '\0';

    public Expression Parse()
    {
        Expression expression = ReadOperations(0);
        return _at == text.Length ? expression : throw SyntaxError();
    }

    private static Expression Constant(Cell cell) => (_, run) => Counted(cell, run);

    private static Cell Counted(Cell cell, AggregateRun run)
    {
        run.Work(cell.Size - Cell.OverheadBytes);
        return cell;
    }

    // A chain such as a || b || c runs as a loop, so that its length needs no stack.
    private Expression ReadOperations(int minPrecedence)
    {
        Expression first = ++_depth <= MaxDepth ? ReadOperand() : throw SearchException.OverLimit("the expression", MaxDepth, "levels");
        List<(BinaryOperator Operator, Expression Right)> chain = [];
        while (Array.Find(BinaryOperator.All, known => known.Precedence >= minPrecedence && TryTake(known.Symbol)) is { } found)
        {
            chain.Add((found, ReadOperations(Math.Min(found.Precedence + 1, BinaryOperator.PowerPrecedence))));
        }

        _depth--;
        return chain.Count == 0 ? first : (row, run) =>
        {
            Cell left = first(row, run);
            foreach ((BinaryOperator operation, Expression right) in chain)
            {
                left = Counted(operation.DecidedBy == left.IsTrue ? Cell.Of(left.IsTrue) : operation.Apply(left, right(row, run)), run);
            }

            return left;
        };
    }

    private Expression ReadOperand()
    {
        if (TryTake("("))
        {
            Expression inner = ReadOperations(0);
            return TryTake(")") ? inner : throw SyntaxError();
        }

        if (Next is '!' or '-' or '+')
        {
            byte sign = text[_at++];
            Expression operand = ReadOperations(sign == '!' ? BinaryOperator.ComparisonPrecedence : BinaryOperator.PowerPrecedence + 1);
            return sign == '!'
                ? (row, run) => Counted(Cell.Of(!operand(row, run).IsTrue), run)
                : (row, run) => Counted(Cell.Of(BinaryOperator.ToNumber(operand(row, run)) * (sign == '-' ? -1 : 1)), run);
        }

        if (TryTake("@"))
        {
            int slot = layout.Resolve(ReadName());
            return (row, run) => Counted(row[slot], run);
        }

        return Next switch
        {
            '"' or '\'' => Constant(ReadString()),
            (>= '0' and <= '9') or '.' => Constant(ReadNumber()),
            _ => ReadCall(SearchException.Quote(ReadName()).ToLowerInvariant()),
        };
    }

    private Expression ReadCall(string name)
    {
        if (!TryTake("("))
        {
            return name == "null" ? Constant(Cell.Null)
                : name == "inf" ? Constant(Cell.Of(double.PositiveInfinity))
                : throw new SearchException($"Unknown symbol '{name}'");
        }

        List<Expression> arguments = [];
        while (!TryTake(")"))
        {
            arguments.Add(arguments.Count == 0 || TryTake(",") ? ReadOperations(0) : throw SyntaxError());
        }

        return ExpressionFunctions.Bind(name, arguments);
    }

    private Cell ReadNumber()
    {
        int start = _at;
        while (Next is (>= '0' and <= '9') or '.' or 'e' or 'E' || (Next is '+' or '-' && (char)text[_at - 1] is 'e' or 'E'))
        {
            _at++;
        }

        return Numbers.TryParse(text.AsSpan(start.._at), out double number) ? Cell.Of(number) : throw SyntaxError();
    }

    private Cell ReadString()
    {
        char quote = (char)text[_at++];
        byte[] content = ReadWhile(next => next != quote);
        _at += Next == quote ? 1 : throw SyntaxError();
        return Cell.OfText(content);
    }

    private byte[] ReadName() =>
        ReadWhile(static next => char.IsAsciiLetterOrDigit(next) || next is '_' or '.' or '$' or '\\' or > '\x7F') is [_, ..] name
            ? name
            : throw SyntaxError();

    private byte[] ReadWhile(Func<char, bool> accepts)
    {
        List<byte> content = [];
        while (_at < text.Length && accepts(Next))
        {
            _at += Next == '\\' && _at + 1 < text.Length && !char.IsAsciiLetterOrDigit((char)text[_at + 1]) ? 1 : 0;
            content.Add(text[_at++]);
        }

        return [.. content];
    }

    private bool TryTake(string symbol)
    {
        while (Next is ' ' or '\t' or '\r' or '\n')
        {
            _at++;
        }

        bool isNext = Next == symbol[0] && _at + symbol.Length <= text.Length && Ascii.Equals(text.AsSpan(_at, symbol.Length), symbol);
        _at += isNext ? symbol.Length : 0;
        return isNext;
    }

    private SearchException SyntaxError() => new($"Syntax error at offset {_at} near '{SearchException.Quote(text.AsSpan(_at))}'");
}
