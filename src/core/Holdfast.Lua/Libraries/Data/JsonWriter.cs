namespace Holdfast.Lua;

/// <summary>Writes values as JSON the way cjson does, with its choice between arrays and objects.</summary>
internal readonly struct JsonWriter(LuaThread thread, JsonSettings settings)
{
    private readonly ByteBuffer _buffer = thread.State.Buffer.Start();

    internal LuaValue Write(in LuaValue value)
    {
        Add(value, 0);
        return _buffer.ToValue();
    }

    private void Add(in LuaValue value, int depth)
    {
        thread.State.Work(1);
        switch (value.Type)
        {
            case LuaType.Nil or LuaType.UserData:
                _buffer.Add("null"u8);
                break;
            case LuaType.Boolean:
                _buffer.Add(value.IsTrue ? "true"u8 : "false"u8);
                break;
            case LuaType.Number:
                AddNumber(value);
                break;
            case LuaType.String:
                AddString(value.Bytes);
                break;
            case LuaType.Table:
                if (++depth > settings.EncodeDepth || depth > JsonSettings.MaxDepth)
                {
                    throw Error($"Cannot serialise, excessive nesting ({depth})");
                }

                var table = value.Table!;
                var length = ArrayLength(table);
                if (length > 0)
                {
                    AddArray(table, length, depth);
                }
                else
                {
                    AddObject(table, depth);
                }

                break;
            default:
                throw Unfit(value, "type not supported");
        }
    }

    private LuaException Error(string message) => new(thread.Where(1) + message);

    private LuaException Unfit(in LuaValue value, string reason) => Error($"Cannot serialise {value.TypeName}: {reason}");

    /// <summary>The highest index of a table with no other keys, or -1 for one that becomes an object.</summary>
    private int ArrayLength(LuaTable table)
    {
        var (most, count, position) = (0.0, 0, 0);
        while ((position = table.NextFrom(position, out var key, out _)) >= 0)
        {
            if (!key.IsNumber || key.Num < 1 || Math.Floor(key.Num) != key.Num)
            {
                return -1;
            }

            most = Math.Max(most, key.Num);
            count++;
        }

        if (settings.SparseRatio > 0 && most > (double)count * settings.SparseRatio && most > settings.SparseSafe)
        {
            return settings.ConvertSparse ? -1 : throw Unfit(new LuaValue(table), "excessively sparse array");
        }

        return (int)most;
    }

    private void AddArray(LuaTable table, int length, int depth)
    {
        _buffer.Add((byte)'[');
        for (var i = 1; i <= length; i++)
        {
            if (i > 1)
            {
                _buffer.Add((byte)',');
            }

            Add(table[i], depth);
        }

        _buffer.Add((byte)']');
    }

    private void AddObject(LuaTable table, int depth)
    {
        _buffer.Add((byte)'{');
        var position = 0;
        for (var isFirst = true; (position = table.NextFrom(position, out var key, out var value)) >= 0; isFirst = false)
        {
            if (!isFirst)
            {
                _buffer.Add((byte)',');
            }

            if (key.IsNumber)
            {
                _buffer.Add((byte)'"');
                AddNumber(key);
                _buffer.Add((byte)'"');
            }
            else if (key.Type == LuaType.String)
            {
                AddString(key.Bytes);
            }
            else
            {
                throw Unfit(key, "table key must be a number or string");
            }

            _buffer.Add((byte)':');
            Add(value, depth);
        }

        _buffer.Add((byte)'}');
    }

    private void AddNumber(in LuaValue value)
    {
        if (!double.IsFinite(value.Num) && settings.EncodeInvalid != 1)
        {
            _buffer.Add(settings.EncodeInvalid == 2 ? "null"u8 : throw Unfit(value, "must not be NaN or Inf"));
        }
        else if (double.IsNaN(value.Num))
        {
            _buffer.Add("nan"u8);
        }
        else if (settings.Precision == 14)
        {
            _buffer.Add(value.Num);
        }
        else
        {
            _buffer.Advance(CFormat.General(value.Num, settings.Precision, alternative: false, _buffer.Room(32)));
        }
    }

    private void AddString(ReadOnlySpan<byte> text)
    {
        _buffer.Add((byte)'"');
        while (text.Length > 0)
        {
            var plain = 0;
            while (plain < text.Length && text[plain] is >= 32 and not ((byte)'"' or (byte)'\\' or (byte)'/' or 127))
            {
                plain++;
            }

            _buffer.Add(text[..plain]);
            if (plain == text.Length)
            {
                break;
            }

            AddEscape(text[plain]);
            text = text[(plain + 1)..];
        }

        _buffer.Add((byte)'"');
    }

    private void AddEscape(byte c)
    {
        var letter = c switch
        {
            8 => 'b',
            9 => 't',
            10 => 'n',
            12 => 'f',
            13 => 'r',
            < 32 or 127 => 'u',
            _ => (char)c,
        };
        _buffer.Add((byte)'\\');
        _buffer.Add((byte)letter);
        if (letter == 'u')
        {
            _buffer.Add("00"u8);
            _buffer.Add((byte)('0' + (c >> 4)));
            _buffer.Add("0123456789abcdef"u8[c & 15]);
        }
    }
}
