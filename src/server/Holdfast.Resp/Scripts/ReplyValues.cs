using System.Buffers.Text;
using Holdfast.Lua;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Scripts;

/// <summary>Builds the Lua value that a script receives, while a command writes its reply.</summary>
/// <param name="lua">The interpreter.</param>
/// <param name="allowPause">Called between the elements of a large reply.</param>
internal sealed class ReplyValues(LuaState lua, Action allowPause) : IReplyBuilder
{
    private const int PartBytes = 8;
    private const int BytesPerPause = 64 << 10;

    // Makes an incomplete reply reachable, so that it counts when the script's memory is measured.
    private readonly LuaTable _roots = lua.NewStrings("reply", []);

    // The aggregates that still lack elements, the innermost last.
    private Aggregate[] _open = new Aggregate[4];
    private int _depth;
    private long _pauseAtBytes = BytesPerPause;

    /// <summary>The reply; null until it is complete.</summary>
    public LuaValue? Value { get; private set; }

    /// <summary>The approximate size of the reply.</summary>
    public long Bytes { get; private set; }

    /// <summary>Forgets the last reply.</summary>
    public void Clear()
    {
        Array.Clear(_open, 0, _depth);
        (_depth, Value, Bytes, _pauseAtBytes) = (0, null, 0, BytesPerPause);
    }

    /// <inheritdoc/>
    public void Add(byte type, long number)
    {
        switch ((char)type)
        {
            case ':':
                Append(new LuaValue((double)number));
                break;
            case '#':
                Append(new LuaValue(number != 0));
                break;
            case '_':
                Append(default);
                break;
            case '$' or '*' when number < 0:
                Append(new LuaValue(false));
                break;
            default:
                Begin((char)type, (int)number);
                break;
        }
    }

    /// <inheritdoc/>
    public void Add(byte type, ReadOnlySpan<byte> text)
    {
        Bytes += text.Length;
        Append((char)type switch
        {
            '$' => new LuaValue(text),
            '+' => Field("ok", new LuaValue(text)),
            '-' => Field("err", OneLine(text)),
            ',' => Field("double", new LuaValue(ParseDouble(text))),
            '=' => Verbatim(text),
            _ => throw Invariant.Unreachable("commands write no other replies"),
        });
    }

    private static LuaValue OneLine(ReadOnlySpan<byte> text)
    {
        Span<byte> line = text.ToArray();
        line.Replace((byte)'\r', (byte)' ');
        line.Replace((byte)'\n', (byte)' ');
        return new LuaValue(line);
    }

    private static double ParseDouble(ReadOnlySpan<byte> text) =>
        text.SequenceEqual("inf"u8) ? double.PositiveInfinity
        : text.SequenceEqual("-inf"u8) ? double.NegativeInfinity
        : Utf8Parser.TryParse(text, out double number, out _) ? number
        : double.NaN;

    private void Begin(char type, int count)
    {
        LuaTable table = type == '*' ? lua.NewTable(count) : lua.NewTable(fields: count);
        Aggregate aggregate = new() { Type = type, Table = table, Length = type == '%' ? 2 * count : count };
        if (count == 0)
        {
            Append(Finish(aggregate));
            return;
        }

        if (_depth == _open.Length)
        {
            Array.Resize(ref _open, 2 * _depth);
        }

        _open[_depth++] = aggregate;
        _roots.Set(_depth, new LuaValue(table));
    }

    private void Append(LuaValue value)
    {
        Bytes += PartBytes;
        while (_depth > 0)
        {
            ref Aggregate parent = ref _open[_depth - 1];
            parent.Add(value);
            if (parent.Count < parent.Length)
            {
                PauseIfDue();
                return;
            }

            value = Finish(parent);
            _roots.Set(_depth, new LuaValue(false));
            _open[--_depth] = default;
        }

        Value = value;
    }

    private void PauseIfDue()
    {
        if (Bytes >= _pauseAtBytes)
        {
            _pauseAtBytes = Bytes + BytesPerPause;
            allowPause();
        }
    }

    private LuaValue Finish(in Aggregate aggregate) => aggregate.Type switch
    {
        '*' => new LuaValue(aggregate.Table),
        '%' => Field("map", new LuaValue(aggregate.Table)),
        '~' => Field("set", new LuaValue(aggregate.Table)),
        _ => throw Invariant.Unreachable("commands write no other aggregates"),
    };

    private LuaValue Verbatim(ReadOnlySpan<byte> text)
    {
        LuaTable verbatim = lua.NewTable(fields: 2);
        verbatim.Set("format", "txt"u8);
        verbatim.Set("string", text);
        return Field("verbatim_string", new LuaValue(verbatim));
    }

    private LuaValue Field(string name, LuaValue value)
    {
        LuaTable table = lua.NewTable(fields: 1);
        table.Set(name, value);
        return new LuaValue(table);
    }

    private struct Aggregate
    {
        private LuaValue _key;

        public char Type { get; init; }

        public LuaTable Table { get; init; }

        public int Length { get; init; }

        public int Count { get; private set; }

        public void Add(in LuaValue value)
        {
            Count++;
            if (Type == '*')
            {
                Table.Set(Count, value);
            }
            else if (Type == '~')
            {
                Table.Set(value, new LuaValue(true));
            }
            else if (Count % 2 == 1)
            {
                _key = value;
            }
            else
            {
                Table.Set(_key, value);
            }
        }
    }
}
