using System.Buffers.Binary;

namespace Holdfast.Lua;

internal ref struct MessagePackReader(LuaThread thread, ReadOnlySpan<byte> text, int at)
{
    private const int MaxDepth = 1000;

    private readonly ReadOnlySpan<byte> _text = text;

    internal int At { get; private set; } = at;

    internal readonly bool IsAtEnd => At == _text.Length;

    private readonly LuaException Error(string message) => new(thread.Where(1) + message);

    private ReadOnlySpan<byte> Take(long size)
    {
        if (size > _text.Length - At)
        {
            throw Error("Missing bytes in input.");
        }

        var taken = _text.Slice(At, (int)size);
        At += (int)size;
        return taken;
    }

    private long Unsigned(int size)
    {
        Span<byte> bytes = stackalloc byte[8];
        bytes.Clear();
        Take(size).CopyTo(bytes[(8 - size)..]);
        return BinaryPrimitives.ReadInt64BigEndian(bytes);
    }

    private long Signed(int size) => Unsigned(size) << (64 - (8 * size)) >> (64 - (8 * size));

    internal LuaValue Read(int depth)
    {
        thread.State.Work(1);
        if (depth > MaxDepth)
        {
            throw Error("stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
        }

        var kind = Take(1)[0];
        return kind switch
        {
            <= 0x7f => Number(kind),
            <= 0x8f => Map(kind & 15, depth),
            <= 0x9f => Array(kind & 15, depth),
            <= 0xbf => String(kind & 31),
            0xc0 => default,
            0xc2 => new LuaValue(false),
            0xc3 => new LuaValue(true),
            0xca => new LuaValue((double)BitConverter.UInt32BitsToSingle((uint)Unsigned(4))),
            0xcb => new LuaValue(BitConverter.Int64BitsToDouble(Unsigned(8))),
            >= 0xcc and <= 0xcf => Number(Unsigned(1 << (kind - 0xcc))),
            >= 0xd0 and <= 0xd3 => Number(Signed(1 << (kind - 0xd0))),
            >= 0xd9 and <= 0xdb => String(Unsigned(1 << (kind - 0xd9))),
            0xdc or 0xdd => Array(Unsigned(kind == 0xdc ? 2 : 4), depth),
            0xde or 0xdf => Map(Unsigned(kind == 0xde ? 2 : 4), depth),
            >= 0xe0 => Number((sbyte)kind),
            _ => throw Error("Bad data format in input."),
        };
    }

    private static LuaValue Number(long value) => new((double)value);

    private LuaValue String(long length) => thread.State.NewString(Take(length));

    private LuaValue Array(long length, int depth)
    {
        var table = thread.State.NewTable();
        for (var i = 1; i <= length; i++)
        {
            var value = Read(depth + 1);
            table.Slot(new LuaValue((double)i)) = value;
        }

        return new LuaValue(table);
    }

    private LuaValue Map(long length, int depth)
    {
        var table = thread.State.NewTable();
        for (var i = 0L; i < length; i++)
        {
            var key = Read(depth + 1);
            var value = Read(depth + 1);
            thread.SetRaw(table, key, value);
        }

        return new LuaValue(table);
    }
}
