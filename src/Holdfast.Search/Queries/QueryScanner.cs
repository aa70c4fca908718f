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

    public bool IsAtParameter => options.Dialect > 1 && Rest is [(byte)'$', var next, ..] && Tokenizer.IsWordByte(next);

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
            || (Current == '$' && !IsAtParameter) || (Current == '=' && !Rest.StartsWith("=>"u8)) || (Current == '\'' && !IsAtQuote()))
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

    public string TakeName() => Encoding.UTF8.GetString(TakePlainWord());

    /// <summary>A word without its escapes, or the value of a parameter.</summary>
    public ReadOnlySpan<byte> TakeWord() => IsAtParameter ? TakeParameter() : TakePlainWord();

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

    // An apostrophe within a word, or without a second one, is punctuation.
    private bool IsAtQuote() =>
        options.Dialect > 1 && (Position == 0 || !Tokenizer.IsWordByte(text[Position - 1])) && Rest[1..].Contains((byte)'\'');

    private byte[] TakeParameter()
    {
        Position++;
        return options.UseParameter(TakeName());
    }

    private ReadOnlySpan<byte> TakePlainWord()
    {
        ReadOnlySpan<byte> word = Rest[..Tokenizer.WordLength(Rest)];
        Require(!word.IsEmpty);
        Position += word.Length;
        return Tokenizer.Unescape(word);
    }
}
