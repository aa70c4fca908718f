namespace Holdfast.Lua;

/// <summary>Matches a pattern of Lua 5.1 against a text by backtracking, with bounds on steps and depth.</summary>
internal ref struct Pattern
{
    internal const int MaxCaptures = 32;
    private const int MaxDepth = 1000;
    private const int Open = -1;
    private const int Position = -2;

    private readonly LuaCall _call;
    private readonly ReadOnlySpan<byte> _text;
    private readonly ReadOnlySpan<byte> _pattern;
    private readonly Span<(int Start, int Length)> _captures;
    private int _depth;

    internal Pattern(LuaCall call, ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern, Span<(int Start, int Length)> captures)
    {
        _call = call;
        _text = text;

        // Patterns were strings of C: they end at a zero.
        call.State.Charge(pattern.Length / 16);
        var end = pattern.IndexOf((byte)0);
        _pattern = end < 0 ? pattern : pattern[..end];
        _captures = captures;
    }

    internal int Captures { get; private set; }

    /// <summary>The end of a match that begins at a place of the text, or -1.</summary>
    internal int MatchAt(int start, int patternStart = 0)
    {
        Captures = 0;
        _depth = 0;
        return Match(start, patternStart);
    }

    /// <summary>A capture, or all of the match if there are none.</summary>
    internal readonly LuaValue Capture(int i, int start, int end)
    {
        if (i >= Captures)
        {
            return i == 0 ? _call.State.NewString(_text[start..end]) : throw _call.Error("invalid capture index");
        }

        var (from, length) = _captures[i];
        return length switch
        {
            Open => throw _call.Error("unfinished capture"),
            Position => new LuaValue(from + 1.0),
            _ => _call.State.NewString(_text.Slice(from, length)),
        };
    }

    private readonly int At(int p) => p < _pattern.Length ? _pattern[p] : 0;

    private int Match(int s, int p)
    {
        if (++_depth > MaxDepth)
        {
            throw _call.Error("pattern too complex");
        }

        var end = MatchItems(s, p);
        _depth--;
        return end;
    }

    private int MatchItems(int s, int p)
    {
        while (true)
        {
            _call.State.Work(1);
            if (p == _pattern.Length)
            {
                return s;
            }

            switch (_pattern[p])
            {
                case (byte)'(':
                    return At(p + 1) == ')' ? StartCapture(s, p + 2, Position) : StartCapture(s, p + 1, Open);
                case (byte)')':
                    return EndCapture(s, p + 1);
                case (byte)'$' when p + 1 == _pattern.Length:
                    return s == _text.Length ? s : -1;
                case (byte)'%' when At(p + 1) == 'b':
                    s = MatchBalance(s, p + 2);
                    if (s < 0)
                    {
                        return -1;
                    }

                    p += 4;
                    continue;
                case (byte)'%' when At(p + 1) == 'f':
                    p += 2;
                    if (At(p) != '[')
                    {
                        throw _call.Error("missing '[' after '%f' in pattern");
                    }

                    var setEnd = ItemEnd(p);
                    var before = s == 0 ? (byte)0 : _text[s - 1];
                    var after = s < _text.Length ? _text[s] : (byte)0;
                    if (IsInSet(before, p, setEnd - 1) || !IsInSet(after, p, setEnd - 1))
                    {
                        return -1;
                    }

                    p = setEnd;
                    continue;
                case (byte)'%' when char.IsAsciiDigit((char)At(p + 1)):
                    s = MatchCapture(s, At(p + 1));
                    if (s < 0)
                    {
                        return -1;
                    }

                    p += 2;
                    continue;
            }

            var next = ItemEnd(p);
            var isMatch = s < _text.Length && IsMatch(_text[s], p, next);
            switch (At(next))
            {
                case '?':
                    if (isMatch && Match(s + 1, next + 1) is >= 0 and var end)
                    {
                        return end;
                    }

                    p = next + 1;
                    continue;
                case '*':
                    return MostOf(s, p, next);
                case '+':
                    return isMatch ? MostOf(s + 1, p, next) : -1;
                case '-':
                    return FewestOf(s, p, next);
                default:
                    if (!isMatch)
                    {
                        return -1;
                    }

                    s++;
                    p = next;
                    continue;
            }
        }
    }

    private int MostOf(int s, int p, int next)
    {
        var count = 0;
        while (s + count < _text.Length && IsMatch(_text[s + count], p, next))
        {
            count++;
        }

        _call.State.Work(count / 8);
        for (; count >= 0; count--)
        {
            if (Match(s + count, next + 1) is >= 0 and var end)
            {
                return end;
            }
        }

        return -1;
    }

    private int FewestOf(int s, int p, int next)
    {
        while (true)
        {
            if (Match(s, next + 1) is >= 0 and var end)
            {
                return end;
            }

            if (s >= _text.Length || !IsMatch(_text[s], p, next))
            {
                return -1;
            }

            s++;
        }
    }

    private int StartCapture(int s, int p, int kind)
    {
        if (Captures >= MaxCaptures)
        {
            throw _call.Error("too many captures");
        }

        _captures[Captures++] = (s, kind);
        var end = Match(s, p);
        Captures -= end < 0 ? 1 : 0;
        return end;
    }

    private int EndCapture(int s, int p)
    {
        var i = Captures - 1;
        while (i >= 0 && _captures[i].Length != Open)
        {
            i--;
        }

        if (i < 0)
        {
            throw _call.Error("invalid pattern capture");
        }

        _captures[i].Length = s - _captures[i].Start;
        var end = Match(s, p);
        if (end < 0)
        {
            _captures[i].Length = Open;
        }

        return end;
    }

    private readonly int MatchCapture(int s, int digit)
    {
        var i = digit - '1';
        if (i < 0 || i >= Captures || _captures[i].Length == Open)
        {
            throw _call.Error("invalid capture index");
        }

        // A position has no text, and a length that no text has.
        var (start, length) = _captures[i];
        _call.State.Charge(length <= _text.Length - s && length > 0 && _text[s] == _text[start] ? length / 32 : 0);
        return length >= 0 && _text[s..].StartsWith(_text.Slice(start, length)) ? s + length : -1;
    }

    private readonly int MatchBalance(int s, int p)
    {
        if (p + 1 >= _pattern.Length)
        {
            throw _call.Error("unbalanced pattern");
        }

        if (s >= _text.Length || _text[s] != _pattern[p])
        {
            return -1;
        }

        var open = 1;
        for (var i = s + 1; i < _text.Length; i++)
        {
            if (_text[i] == _pattern[p + 1])
            {
                if (--open == 0)
                {
                    _call.State.Work((i - s) / 8);
                    return i + 1;
                }
            }
            else if (_text[i] == _pattern[p])
            {
                open++;
            }
        }

        _call.State.Work((_text.Length - s) / 8);
        return -1;
    }

    /// <summary>The place after a single character, a class or a set.</summary>
    private readonly int ItemEnd(int p)
    {
        switch (_pattern[p++])
        {
            case (byte)'%':
                return p < _pattern.Length ? p + 1 : throw _call.Error("malformed pattern (ends with '%')");
            case (byte)'[':
                var first = p;
                p += At(p) == '^' ? 1 : 0;
                do
                {
                    if (p >= _pattern.Length)
                    {
                        throw _call.Error("malformed pattern (missing ']')");
                    }

                    p += _pattern[p] == '%' && p + 1 < _pattern.Length ? 2 : 1;
                }
                while (At(p) != ']');
                _call.State.Charge(p - first);
                return p + 1;
            default:
                return p;
        }
    }

    private readonly bool IsMatch(byte c, int p, int next) => _pattern[p] switch
    {
        (byte)'.' => true,
        (byte)'%' => IsInClass(c, _pattern[p + 1]),
        (byte)'[' => IsInSet(c, p, next - 1),
        var literal => literal == c,
    };

    private readonly bool IsInSet(byte c, int p, int end)
    {
        _call.State.Charge((end - p) / 2);
        var isWanted = true;
        if (_pattern[p + 1] == '^')
        {
            isWanted = false;
            p++;
        }

        while (++p < end)
        {
            if (_pattern[p] == '%')
            {
                p++;
                if (IsInClass(c, _pattern[p]))
                {
                    return isWanted;
                }
            }
            else if (_pattern[p + 1] == '-' && p + 2 < end)
            {
                p += 2;
                if (_pattern[p - 2] <= c && c <= _pattern[p])
                {
                    return isWanted;
                }
            }
            else if (_pattern[p] == c)
            {
                return isWanted;
            }
        }

        return !isWanted;
    }

    private static bool IsInClass(byte value, byte name)
    {
        var c = (char)value;
        bool? isIn = (name | 0x20) switch
        {
            'a' => char.IsAsciiLetter(c),
            'c' => value is < 32 or 127,
            'd' => char.IsAsciiDigit(c),
            'l' => char.IsAsciiLetterLower(c),
            'p' => value is > 32 and < 127 && !char.IsAsciiLetterOrDigit(c),
            's' => NumberText.IsSpace(value),
            'u' => char.IsAsciiLetterUpper(c),
            'w' => char.IsAsciiLetterOrDigit(c),
            'x' => char.IsAsciiHexDigit(c),
            'z' => value == 0,
            _ => null,
        };
        return isIn is { } known && char.IsAsciiLetter((char)name) ? known != char.IsAsciiLetterUpper((char)name) : name == value;
    }
}
