using System.Text;

namespace Holdfast.Search;

/// <summary>Reads the tokens of a query, and substitutes its parameters.</summary>
internal sealed class QueryScanner(byte[] text, QueryOptions options)
{
    public const int End = -1;

    private const int MaxValues = 1024;

    public int Position { get; set; }

    /// <summary>The next byte, even if it is white space.</summary>
    public int Current => Position < text.Length ? text[Position] : End;

    public ReadOnlySpan<byte> Rest => text.AsSpan(Position);

    /// <summary>In dialect 1, a dollar is punctuation, unless the command has a parameter of that name.</summary>
    public bool IsAtParameter =>
        options.Dialect == 1 ? IsAtGivenParameter : Rest is [(byte)'$', var next, ..] && Tokenizer.IsWordByte(next);

    public bool IsAtGivenParameter => Rest is [(byte)'$', .. var name] && options.HasParameter(name[..Tokenizer.WordLength(name)]);

    /// <summary>Whether the previous byte belongs to a word.</summary>
    public bool IsAfterWord => Position > 0 && Tokenizer.IsWordByte(text[Position - 1]);

    /// <summary>Whether a quoted text starts here. An apostrophe within a word, or without a second one, is punctuation.</summary>
    public bool IsAtQuote => Current == '"' || (Current == '\'' && options.Dialect > 1 && !IsAfterWord && Rest[1..].Contains((byte)'\''));

    /// <summary>Skips white space, and returns the next byte.</summary>
    public int Peek()
    {
        while (Current is >= 0 and <= ' ')
        {
            Position++;
        }

        return Current;
    }

    /// <summary>As <see cref="Peek"/>, but also skips the punctuation that only separates words.</summary>
    public int PeekToken()
    {
        while (Peek() is ',' or '.' or '!' or '#' or '&' or '+' or '/' or '<' or '>' or '?' or '^' or '`'
            || (Current == '$' && !IsAtParameter) || (Current == '=' && !Rest.StartsWith("=>"u8)) || (Current == '\'' && !IsAtQuote)
            || (Current == '\\' && Tokenizer.WordLength(Rest) == 0))
        {
            Position++;
        }

        return Current;
    }

    /// <summary>Takes a token, in any letter case, after white space.</summary>
    public bool TryTake(ReadOnlySpan<byte> token)
    {
        _ = Peek();
        return TryTakeAdjacent(token);
    }

    public bool TryTakeAdjacent(ReadOnlySpan<byte> token)
    {
        bool isNext = Rest.Length >= token.Length && Ascii.EqualsIgnoreCase(Rest[..token.Length], token);
        Position += isNext ? token.Length : 0;
        return isNext;
    }

    public void Expect(ReadOnlySpan<byte> token) => Require(TryTake(token));

    /// <summary>Takes <c>=&gt;</c> and a bracket, or nothing.</summary>
    public bool TryTakeArrow(ReadOnlySpan<byte> bracket)
    {
        int start = Position;
        bool isNext = TryTake("=>"u8) && TryTake(bracket);
        Position = isNext ? Position : start;
        return isNext;
    }

    public string TakeName() => Encoding.UTF8.GetString(Tokenizer.Unescape(TakePlainWord()));

    /// <summary>A word or the value of a parameter, without its escapes.</summary>
    public ReadOnlySpan<byte> TakeWord() => Tokenizer.Unescape(IsAtParameter ? TakeParameter() : TakePlainWord());

    /// <summary>Takes a number with a minus or a fraction, which is one word; empty if none is next.</summary>
    public ReadOnlySpan<byte> TakeNumber()
    {
        ReadOnlySpan<byte> rest = Rest;
        int sign = rest is [(byte)'-', ..] ? 1 : 0;
        int whole = sign + DigitsAt(rest[sign..]);
        int length = rest[whole..] is [(byte)'.', >= (byte)'0' and <= (byte)'9', ..] ? whole + 1 + DigitsAt(rest[(whole + 1)..]) : whole;
        bool isNumber = whole > sign && (sign > 0 || length > whole) && Tokenizer.WordLength(rest[length..]) == 0;
        Position += isNumber ? length : 0;
        return isNumber ? rest[..length] : default;
    }

    public byte[] TakeParameter()
    {
        Position++;
        return options.Dialect > 1
            ? options.UseParameter(TakeName())
            : throw new SearchException($"ERR the parameter `{TakeName()}` needs DIALECT 2 or higher");
    }

    /// <summary>The text up to the first of some bytes that is not escaped, with its escapes.</summary>
    public ReadOnlySpan<byte> TakeUntil(ReadOnlySpan<byte> stops)
    {
        int start = Position;
        while (Current != End && !stops.Contains((byte)Current))
        {
            Position = Math.Min(text.Length, Position + (Current == '\\' ? 2 : 1));
        }

        return text.AsSpan(start..Position);
    }

    /// <summary>The text between the current quote and the next one, with its escapes.</summary>
    public ReadOnlySpan<byte> TakeQuoted()
    {
        ReadOnlySpan<byte> quote = text.AsSpan(Position++, 1);
        ReadOnlySpan<byte> quoted = TakeUntil(quote);
        Expect(quote);
        return quoted;
    }

    /// <summary>A value in brackets or after an operator. A parameter may follow a parenthesis and a sign.</summary>
    public byte[] TakeValue()
    {
        ReadOnlySpan<byte> exclusive = TryTake("("u8) ? "("u8 : default;
        bool isNegative = TryTake("-"u8);
        _ = TryTake("+"u8);
        bool isParameter = IsAtParameter;
        ReadOnlySpan<byte> value = isParameter ? TakeParameter() : Tokenizer.Unescape(TakeUntil(" \t\r\n,;|()[]{}@="u8));
        Require(isParameter || !value.IsEmpty);
        return !isNegative ? [.. exclusive, .. value]
            : value is [(byte)'-', .. var positive] ? [.. exclusive, .. positive]
            : [.. exclusive, (byte)'-', .. value.TrimStart((byte)'+')];
    }

    /// <summary>The values up to a closing bracket.</summary>
    public ArgumentCursor TakeValues()
    {
        List<byte[]> values = [];
        for (; !TryTake("]"u8); _ = TryTake(","u8))
        {
            Require(values.Count < MaxValues);
            values.Add(TakeValue());
        }

        return new ArgumentCursor(values.ToArray());
    }

    public void Require(bool condition)
    {
        if (!condition)
        {
            throw Error();
        }
    }

    public SearchException Error() => new($"Syntax error at offset {Position} near {SearchException.Quote(Rest)}".TrimEnd());

    private static int DigitsAt(ReadOnlySpan<byte> text) =>
        text.IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 0 and var length ? length : text.Length;

    private ReadOnlySpan<byte> TakePlainWord()
    {
        ReadOnlySpan<byte> word = Rest[..Tokenizer.WordLength(Rest)];
        Require(!word.IsEmpty);
        Position += word.Length;
        return word;
    }
}
