using System.Text;

namespace Holdfast.Lua;

/// <summary>Splits source text into tokens, and names the place of what is wrong.</summary>
internal sealed class Lexer
{
    private readonly ReadOnlyMemory<byte> _source;
    private readonly string _chunk;
    private readonly Dictionary<LuaString, LuaString> _names = [];
    private int _at;
    private Token? _ahead;
    private long _tokensLeft;

    internal Lexer(ReadOnlyMemory<byte> source, string chunk, long maxTokens)
    {
        _tokensLeft = maxTokens;
        _source = source;
        _chunk = chunk;
        Next();
    }

    internal Token Current;

    internal int Line { get; private set; } = 1;

    /// <summary>The line of the token before the current one, which instructions are ascribed to.</summary>
    internal int LastLine { get; private set; } = 1;

    private int _lineAhead;

    private int Peek(int distance) => _at + distance < _source.Length ? _source.Span[_at + distance] : -1;

    internal void Next()
    {
        if (--_tokensLeft < 0)
        {
            throw Error("the code is too long to compile in this node's memory");
        }

        LastLine = Line;
        if (_ahead is { } token)
        {
            Current = token;
            _ahead = null;
            Line = _lineAhead;
            return;
        }

        Current = Read();
    }

    internal TokenKind LookAhead()
    {
        var line = Line;
        _ahead = Read();
        _lineAhead = Line;
        Line = line;
        return _ahead.Value.Kind;
    }

    internal LuaSyntaxException ErrorNear(string message)
    {
        // A quoted string is shown as it was understood.
        var quote = Current.Kind == TokenKind.String ? _source.Span[Current.Start] : (byte)'[';
        return quote == '[' ? Error(message, Current.Kind, Current.Start, Current.End) : Error(message, [quote, .. Current.Text.Bytes, quote]);
    }

    internal LuaSyntaxException Error(string message) => new($"{_chunk}:{Line}: {message}");

    private LuaSyntaxException Error(string message, TokenKind kind, int start, int end) =>
        kind is TokenKind.Name or TokenKind.String or TokenKind.Number
            ? Error(message, _source.Span[start..end])
            : Error($"{message} near '{Tokens.NameOf(kind)}'");

    private LuaSyntaxException Error(string message, ReadOnlySpan<byte> near) => Error($"{message} near '{Encoding.UTF8.GetString(near)}'");

    private Token Read()
    {
        while (true)
        {
            var start = _at;
            var c = Peek(0);
            switch (c)
            {
                case -1:
                    return new Token { Kind = TokenKind.EndOfText, Start = start, End = start };
                case '\n' or '\r':
                    NewLine();
                    continue;
                case ' ' or '\t' or '\v' or '\f':
                    _at++;
                    continue;
                case '-' when Peek(1) == '-':
                    SkipComment();
                    continue;
                case '[' when Peek(1) is '[' or '=':
                    var level = LongBracket();
                    if (level >= 0)
                    {
                        return Make(TokenKind.String, start, LongString(level, "string"));
                    }

                    if (level == -1)
                    {
                        _at++;
                        return Make((TokenKind)'[', start);
                    }

                    throw Error("invalid long string delimiter", TokenKind.String, start, start - level);
                case '=' when Peek(1) == '=':
                    return Two(TokenKind.Equal, start);
                case '<' when Peek(1) == '=':
                    return Two(TokenKind.LessEqual, start);
                case '>' when Peek(1) == '=':
                    return Two(TokenKind.GreaterEqual, start);
                case '~' when Peek(1) == '=':
                    return Two(TokenKind.NotEqual, start);
                case '"' or '\'':
                    return Make(TokenKind.String, start, QuotedString(c));
                case '.' when Peek(1) == '.':
                    _at += Peek(2) == '.' ? 3 : 2;
                    return Make(_at - start == 3 ? TokenKind.Dots : TokenKind.Concat, start);
                case '.' when !IsDigit(Peek(1)):
                    _at++;
                    return Make((TokenKind)'.', start);
                case '.' or (>= '0' and <= '9'):
                    return Number();
                default:
                    return IsLetter(c) ? Word() : Single(c);
            }
        }
    }

    private Token Single(int c)
    {
        _at++;
        return Make((TokenKind)c, _at - 1);
    }

    private Token Two(TokenKind kind, int start)
    {
        _at += 2;
        return Make(kind, start);
    }

    private Token Make(TokenKind kind, int start, LuaString? text = null) =>
        new() { Kind = kind, Start = start, End = _at, Text = text ?? LuaString.Empty };

    private static bool IsDigit(int c) => c is >= '0' and <= '9';

    private static bool IsLetter(int c) => c == '_' || (c | 0x20) is >= 'a' and <= 'z';

    private Token Word()
    {
        var start = _at;
        while (IsLetter(Peek(0)) || IsDigit(Peek(0)))
        {
            _at++;
        }

        var word = _source.Span[start.._at];
        var kind = Tokens.WordOrName(word);
        return Make(kind, start, kind == TokenKind.Name ? Shared(LuaString.From(word)) : null);
    }

    /// <summary>One object for all equal strings of a script, so that keys are mostly found by reference.</summary>
    private LuaString Shared(LuaString text)
    {
        if (_names.TryGetValue(text, out var known))
        {
            return known;
        }

        _names.Add(text, text);
        return text;
    }

    private Token Number()
    {
        var start = _at;
        while (IsDigit(Peek(0)) || Peek(0) == '.')
        {
            _at++;
        }

        if ((Peek(0) | 0x20) == 'e')
        {
            _at++;
            if (Peek(0) is '+' or '-')
            {
                _at++;
            }
        }

        while (IsDigit(Peek(0)) || IsLetter(Peek(0)))
        {
            _at++;
        }

        if (!NumberText.TryParse(_source.Span[start.._at], out var value))
        {
            throw Error("malformed number", TokenKind.Number, start, _at);
        }

        return new Token { Kind = TokenKind.Number, Number = value, Start = start, End = _at, Text = LuaString.Empty };
    }

    private void NewLine()
    {
        var c = Peek(0);
        _at++;
        if (Peek(0) is '\n' or '\r' && Peek(0) != c)
        {
            _at++;
        }

        Line++;
    }

    private void SkipComment()
    {
        _at += 2;
        if (Peek(0) == '[' && LongBracket() is >= 0 and var level)
        {
            LongString(level, "comment");
            return;
        }

        while (Peek(0) is not ('\n' or '\r' or -1))
        {
            _at++;
        }
    }

    /// <summary>The number of equals signs of an opening long bracket; if it isn't one, minus the length of what was read.</summary>
    private int LongBracket()
    {
        var level = 0;
        while (Peek(1 + level) == '=')
        {
            level++;
        }

        return Peek(1 + level) == '[' ? level : -level - 1;
    }

    private LuaString LongString(int level, string what)
    {
        var start = _at;
        _at += level + 2;
        if (Peek(0) is '\n' or '\r')
        {
            NewLine();
        }

        var text = new List<byte>();
        while (true)
        {
            switch (Peek(0))
            {
                case -1:
                    throw Error($"unfinished long {what}", TokenKind.EndOfText, start, _at);
                case ']' when IsClosing(level):
                    _at += level + 2;
                    return Shared(new LuaString([.. text]));
                case '\n' or '\r':
                    NewLine();
                    text.Add((byte)'\n');
                    break;
                default:
                    text.Add((byte)Peek(0));
                    _at++;
                    break;
            }
        }
    }

    private bool IsClosing(int level)
    {
        for (var i = 1; i <= level; i++)
        {
            if (Peek(i) != '=')
            {
                return false;
            }
        }

        return Peek(level + 1) == ']';
    }

    private LuaString QuotedString(int quote)
    {
        _at++;
        var text = new List<byte>();
        while (Peek(0) != quote)
        {
            switch (Peek(0))
            {
                case -1:
                    throw Error("unfinished string", "<eof>"u8);
                case '\n' or '\r':
                    throw Error("unfinished string", [(byte)quote, .. text]);
                case '\\':
                    _at++;
                    Escape(text, (byte)quote);
                    break;
                default:
                    text.Add((byte)Peek(0));
                    _at++;
                    break;
            }
        }

        _at++;
        return Shared(new LuaString([.. text]));
    }

    private void Escape(List<byte> text, byte quote)
    {
        var c = Peek(0);
        if (IsDigit(c))
        {
            var code = 0;
            for (var i = 0; i < 3 && IsDigit(Peek(0)); i++)
            {
                code = (code * 10) + Peek(0) - '0';
                _at++;
            }

            if (code > 255)
            {
                throw Error("escape sequence too large", [quote, .. text]);
            }

            text.Add((byte)code);
            return;
        }

        if (c is '\n' or '\r')
        {
            NewLine();
            text.Add((byte)'\n');
            return;
        }

        if (c < 0)
        {
            return;
        }

        _at++;
        text.Add(c switch
        {
            'a' => 7,
            'b' => 8,
            'f' => 12,
            'n' => 10,
            'r' => 13,
            't' => 9,
            'v' => 11,
            _ => (byte)c,
        });
    }
}
