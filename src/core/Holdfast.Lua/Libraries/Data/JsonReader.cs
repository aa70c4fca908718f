using System.Text;

namespace Holdfast.Lua;

/// <summary>Reads JSON as cjson does: any value may stand alone, and numbers that JSON doesn't have are allowed unless a script says otherwise.</summary>
internal ref struct JsonReader
{
    private enum Token
    {
        Error,
        End,
        ObjectBegin,
        ObjectEnd,
        ArrayBegin,
        ArrayEnd,
        Comma,
        Colon,
        Value,
    }

    private readonly LuaThread _thread;
    private readonly JsonSettings _settings;
    private readonly ReadOnlySpan<byte> _text;
    private int _at;
    private int _depth;

    // The last token: where it began, what it is, and its value or what is wrong with it.
    private int _start;
    private Token _token;
    private LuaValue _value;
    private string _found = "";

    internal JsonReader(LuaThread thread, JsonSettings settings, ReadOnlySpan<byte> text)
    {
        _thread = thread;
        _settings = settings;
        _text = text;
    }

    internal LuaValue Read()
    {
        if (_text.Length >= 2 && (_text[0] == 0 || _text[1] == 0))
        {
            throw Error("JSON parser does not support UTF-16 or UTF-32");
        }

        Next();
        var value = Value();
        Next();
        return _token == Token.End ? value : throw Expected("the end");
    }

    private readonly LuaException Error(string message) => new(_thread.Where(1) + message);

    private readonly LuaException Expected(string what) => Error($"Expected {what} but found {_found} at character {_start + 1}");

    private readonly int Peek(int distance = 0) => _at + distance < _text.Length ? _text[_at + distance] : 0;

    private void Set(Token token, string name, int length = 0)
    {
        _token = token;
        _found = name;
        _at += length;
    }

    private void Fail(string what)
    {
        _start = _at;
        Set(Token.Error, what);
    }

    private void Next()
    {
        _thread.State.Work(1);
        while (Peek() is ' ' or '\t' or '\n' or '\r')
        {
            _at++;
        }

        _start = _at;
        switch (Peek())
        {
            case 0:
                Set(Token.End, "T_END");
                break;
            case '{':
                Set(Token.ObjectBegin, "T_OBJ_BEGIN", 1);
                break;
            case '}':
                Set(Token.ObjectEnd, "T_OBJ_END", 1);
                break;
            case '[':
                Set(Token.ArrayBegin, "T_ARR_BEGIN", 1);
                break;
            case ']':
                Set(Token.ArrayEnd, "T_ARR_END", 1);
                break;
            case ',':
                Set(Token.Comma, "T_COMMA", 1);
                break;
            case ':':
                Set(Token.Colon, "T_COLON", 1);
                break;
            case '"':
                String();
                break;
            case '-' or (>= '0' and <= '9'):
                Number();
                break;
            default:
                Word();
                break;
        }
    }

    private void Word()
    {
        var rest = _text[_at..];
        if (rest.StartsWith("true"u8))
        {
            _value = new LuaValue(true);
            Set(Token.Value, "T_BOOLEAN", 4);
        }
        else if (rest.StartsWith("false"u8))
        {
            _value = new LuaValue(false);
            Set(Token.Value, "T_BOOLEAN", 5);
        }
        else if (rest.StartsWith("null"u8))
        {
            _value = LuaValue.Null;
            Set(Token.Value, "T_NULL", 4);
        }
        else if (_settings.DecodeInvalid && Peek() is '+' or 'i' or 'I' or 'n' or 'N' && IsInvalidNumber())
        {
            Number();
        }
        else
        {
            Fail("invalid token");
        }
    }

    /// <summary>Whether a number is one that C reads but JSON doesn't have: +1, 0x1, 01, inf, nan.</summary>
    private readonly bool IsInvalidNumber()
    {
        var rest = _text[_at..];
        if (rest[0] == '+')
        {
            return true;
        }

        rest = rest[0] == '-' ? rest[1..] : rest;
        if (rest.Length > 1 && rest[0] == '0')
        {
            return (rest[1] | 0x20) == 'x' || char.IsAsciiDigit((char)rest[1]);
        }

        return rest.Length >= 3 && Encoding.Latin1.GetString(rest[..3]).ToLowerInvariant() is "inf" or "nan";
    }

    private void Number()
    {
        var length = _settings.DecodeInvalid || !IsInvalidNumber() ? NumberText.ReadPrefix(_text[_at..], out var number) : Refuse(out number);
        if (length == 0)
        {
            Fail("invalid number");
            return;
        }

        _value = new LuaValue(number);
        Set(Token.Value, "T_NUMBER", length);
    }

    private static int Refuse(out double number)
    {
        number = 0;
        return 0;
    }

    private void String()
    {
        var plain = _text[++_at..].IndexOfAny((byte)'"', (byte)'\\', (byte)0);
        if (plain >= 0 && Peek(plain) == '"')
        {
            _value = _thread.State.NewString(_text.Slice(_at, plain));
            Set(Token.Value, "T_STRING", plain + 1);
            return;
        }

        var buffer = _thread.State.Buffer.Start();
        while (Peek() != '"')
        {
            if (Peek() == 0)
            {
                Fail("unexpected end of string");
                return;
            }

            if (Peek() != '\\')
            {
                buffer.Add((byte)Peek());
                _at++;
            }
            else if (!Escape(buffer))
            {
                return;
            }
        }

        _value = buffer.ToValue();
        Set(Token.Value, "T_STRING", 1);
    }

    private bool Escape(ByteBuffer buffer)
    {
        if (Peek(1) == 'u')
        {
            var isValid = UnicodeEscape(buffer);
            if (!isValid)
            {
                Fail("invalid unicode escape code");
            }

            return isValid;
        }

        var c = Peek(1) switch
        {
            '"' or '\\' or '/' => Peek(1),
            'b' => 8,
            't' => 9,
            'n' => 10,
            'f' => 12,
            'r' => 13,
            _ => 0,
        };
        if (c == 0)
        {
            Fail("invalid escape code");
            return false;
        }

        buffer.Add((byte)c);
        _at += 2;
        return true;
    }

    private bool UnicodeEscape(ByteBuffer buffer)
    {
        var code = Hex(2);
        var length = 6;
        if ((code & 0xF800) == 0xD800)
        {
            var low = Peek(6) == '\\' && Peek(7) == 'u' ? Hex(8) : -1;
            if ((code & 0x400) != 0 || low < 0 || (low & 0xFC00) != 0xDC00)
            {
                return false;
            }

            code = (((code & 0x3FF) << 10) | (low & 0x3FF)) + 0x10000;
            length = 12;
        }

        if (code < 0)
        {
            return false;
        }

        buffer.Advance(new Rune(code).EncodeToUtf8(buffer.Room(4)));
        _at += length;
        return true;
    }

    private readonly int Hex(int distance)
    {
        var value = 0;
        for (var i = distance; i < distance + 4; i++)
        {
            if (!char.IsAsciiHexDigit((char)Peek(i)))
            {
                return -1;
            }

            value = (value << 4) | NumberText.HexDigit((byte)Peek(i));
        }

        return value;
    }

    private LuaValue Value()
    {
        switch (_token)
        {
            case Token.Value:
                return _value;
            case Token.ObjectBegin:
                return Object();
            case Token.ArrayBegin:
                return Array();
            default:
                throw Expected("value");
        }
    }

    private LuaTable Descend()
    {
        if (++_depth > _settings.DecodeDepth || _depth > JsonSettings.MaxDepth)
        {
            throw Error($"Found too many nested data structures ({_depth}) at character {_at}");
        }

        return _thread.State.NewTable();
    }

    private LuaValue Object()
    {
        var table = Descend();
        Next();
        while (_token != Token.ObjectEnd)
        {
            var key = _token == Token.Value && _value.Type == LuaType.String ? _value : throw Expected("object key string");
            Next();
            if (_token != Token.Colon)
            {
                throw Expected("colon");
            }

            Next();
            var value = Value();
            table.Slot(key) = value;
            Next();
            if (_token == Token.Comma)
            {
                Next();
                if (_token == Token.ObjectEnd)
                {
                    throw Expected("object key string");
                }
            }
            else if (_token != Token.ObjectEnd)
            {
                throw Expected("comma or object end");
            }
        }

        _depth--;
        return new LuaValue(table);
    }

    private LuaValue Array()
    {
        var table = Descend();
        Next();
        for (var i = 1; _token != Token.ArrayEnd; i++)
        {
            var value = Value();
            table.Slot(new LuaValue((double)i)) = value;
            Next();
            if (_token == Token.Comma)
            {
                Next();
                if (_token == Token.ArrayEnd)
                {
                    throw Expected("value");
                }
            }
            else if (_token != Token.ArrayEnd)
            {
                throw Expected("comma or array end");
            }
        }

        _depth--;
        return new LuaValue(table);
    }
}
