using System.Globalization;
using System.Text;

namespace Holdfast.Json;

/// <summary>Parses a path that starts with <c>$</c>. Spaces between its tokens are ignored.</summary>
internal sealed class PathParser(string text, bool allowsPatterns)
{
    // A filter within a filter takes far more stack than a parenthesis, since each may descend through the whole document.
    private const int MaxNesting = 64;
    private const int NestingOfFilter = 8;

    private static readonly string[] Operators = ["==", "!=", "<=", ">=", "<", ">", "=~"];
    private static readonly string[] Constants = ["true", "false", "null"];

    private int _at = 1;

    public PathStep[] Parse()
    {
        PathStep[] steps = ReadSteps(nesting: 0);
        return Peek() < 0 ? steps : throw Expected("'.' or '['");
    }

    private static bool IsNameCharacter(char next) =>
        char.IsAsciiLetterOrDigit(next) || !char.IsAscii(next) || "-_`~+#%$^/:".Contains(next);

    private static byte[] Quote(string name) => JsonString.Quote(Encoding.UTF8.GetBytes(name));

    private PathStep[] ReadSteps(int nesting)
    {
        List<PathStep> steps = [];
        while (Peek() is '.' or '[')
        {
            if (TryTake(".."))
            {
                steps.Add(new DescendantsStep());
            }
            else
            {
                _ = TryTake(".");
            }

            steps.Add(TryTake("[") ? Close(ReadSelector(nesting), "]")
                : TryTake("*") ? new ChildrenStep(null)
                : TakeWhile(IsNameCharacter) is [_, ..] name ? new NamesStep([Quote(name)])
                : throw Expected("a name, '*' or '['"));
        }

        return [.. steps];
    }

    private PathStep ReadSelector(int nesting)
    {
        if (Peek() is '"' or '\'')
        {
            return new NamesStep(ReadList(ReadString(), ",", ReadString));
        }

        if (Peek() is '*' or '?')
        {
            return new ChildrenStep(text[_at++] == '*' ? null : ReadCondition(nesting + NestingOfFilter));
        }

        long? first = TryReadInteger();
        if (!TryTake(":"))
        {
            long index = first ?? throw Expected("an index, a slice, a quoted name, '*' or a filter");
            return new IndexesStep(ReadList(index, ",", () => TryReadInteger() ?? throw Expected("an index")));
        }

        long end = TryReadInteger() ?? long.MaxValue;
        long stride = TryTake(":") ? TryReadInteger() ?? 1 : 1;
        return stride > 0 ? new SliceStep(first ?? 0, end, Math.Min(stride, int.MaxValue)) : throw Expected("a positive step");
    }

    private Condition ReadCondition(int nesting) =>
        nesting <= MaxNesting ? Join("||", () => Join("&&", () => ReadTest(nesting))) : throw Expected("fewer nested filters");

    private Condition Join(string separator, Func<Condition> read)
    {
        List<Condition> parts = ReadList(read(), separator, read);
        return parts is [var only] ? only : new Junction(NeedsAll: separator == "&&", parts);
    }

    private Condition ReadTest(int nesting)
    {
        if (TryTake("("))
        {
            return Close(ReadCondition(nesting + 1), ")");
        }

        Operand left = ReadOperand(nesting);
        return Array.Find(Operators, TryTake) switch
        {
            null => new Presence(left),

            // The Unicode tables of .NET change between versions, so replicas could change different values.
            "=~" when !allowsPatterns => throw new DocumentException("Holdfast does not support the operator =~ in JSON writes"),
            var name => new Comparison(left, name, ReadOperand(nesting)),
        };
    }

    private Operand ReadOperand(int nesting)
    {
        if (Peek() is '@' or '$')
        {
            bool isFromRoot = text[_at++] == '$';
            return new Operand(null, ReadSteps(nesting), isFromRoot);
        }

        if (Peek() is '"' or '\'')
        {
            return new Operand(ReadString(), []);
        }

        string constant = Array.Find(Constants, TryTake) ?? TakeWhile(static next => char.IsAsciiDigit(next) || "-+.eE".Contains(next));
        try
        {
            return new Operand(JsonParser.Parse(Encoding.ASCII.GetBytes(constant), Budget.Unlimited).Text, []);
        }
        catch (DocumentException)
        {
            throw Expected("a path, a number, a string, true, false or null");
        }
    }

    // A backslash escapes only the quote and itself, so that patterns such as \d need no second one.
    private byte[] ReadString()
    {
        char quote = Peek() is '"' or '\'' ? text[_at++] : throw Expected("a quoted name");
        StringBuilder name = new();
        for (; _at < text.Length && text[_at] != quote; _at++)
        {
            _at += text.AsSpan(_at) is ['\\', var next, ..] && (next == quote || next == '\\') ? 1 : 0;
            name.Append(text[_at]);
        }

        return Close(Quote(name.ToString()), quote.ToString());
    }

    private long? TryReadInteger() => Peek() is not ('-' or (>= '0' and <= '9')) ? null
        : long.TryParse(TakeWhile(static next => next == '-' || char.IsAsciiDigit(next)), CultureInfo.InvariantCulture, out long number)
            ? number
            : throw Expected("an integer of 64 bits");

    private List<T> ReadList<T>(T first, string separator, Func<T> read)
    {
        List<T> list = [first];
        while (TryTake(separator))
        {
            list.Add(read());
        }

        return list;
    }

    private T Close<T>(T inner, string end) => TryTake(end) ? inner : throw Expected($"'{end}'");

    private string TakeWhile(Predicate<char> condition)
    {
        int start = _at;
        while (_at < text.Length && condition(text[_at]))
        {
            _at++;
        }

        return text[start.._at];
    }

    private bool TryTake(string token)
    {
        bool isNext = Peek() >= 0 && text.AsSpan(_at).StartsWith(token);
        _at += isNext ? token.Length : 0;
        return isNext;
    }

    private int Peek()
    {
        _at = text.Length - text.AsSpan(_at).TrimStart(' ').Length;
        return _at < text.Length ? text[_at] : -1;
    }

    private DocumentException Expected(string what) => new($"Error occurred on position {_at}, the JSON path needs {what}");
}
