using System.Buffers.Binary;

namespace Holdfast.Lua;

/// <summary>Writes values as MessagePack, with the same bytes as cmsgpack.</summary>
internal readonly struct MessagePackWriter(LuaState state)
{
    private const int MaxDepth = 16;

    private readonly ByteBuffer _buffer = state.Buffer.Start();

    internal LuaValue ToValue() => _buffer.ToValue();

    internal void Add(in LuaValue value, int depth)
    {
        state.Work(1);
        switch (value.Type)
        {
            case LuaType.String:
                var bytes = value.Bytes;
                if (bytes.Length is > 31 and <= byte.MaxValue)
                {
                    AddInteger(0xd9, bytes.Length, 1);
                }
                else
                {
                    AddHeader(bytes.Length, 0xa0, 31, 0xda);
                }

                _buffer.Add(bytes);
                break;
            case LuaType.Boolean:
                _buffer.Add(value.IsTrue ? (byte)0xc3 : (byte)0xc2);
                break;
            case LuaType.Number:
                AddNumber(value.Num);
                break;
            case LuaType.Table when depth < MaxDepth:
                AddTable(value.Table!, depth + 1);
                break;
            default:
                _buffer.Add(0xc0);
                break;
        }
    }

    /// <summary>A length within the first byte if it fits, or else in two or four bytes after it.</summary>
    private void AddHeader(int length, byte small, int most, byte large)
    {
        if (length <= most)
        {
            _buffer.Add((byte)(small | length));
        }
        else
        {
            AddInteger(length <= 0xffff ? large : (byte)(large + 1), length, length <= 0xffff ? 2 : 4);
        }
    }

    private void AddInteger(byte kind, long value, int size)
    {
        _buffer.Add(kind);
        Span<byte> bytes = stackalloc byte[8];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        _buffer.Add(bytes[(8 - size)..]);
    }

    private void AddNumber(double value)
    {
        var whole = LuaCall.ToLong(value);
        if (whole == value)
        {
            AddWhole(whole);
        }
        else if ((float)value == value)
        {
            AddInteger(0xca, BitConverter.SingleToUInt32Bits((float)value), 4);
        }
        else
        {
            AddInteger(0xcb, BitConverter.DoubleToInt64Bits(value), 8);
        }
    }

    private void AddWhole(long value)
    {
        switch (value)
        {
            case >= -32 and <= 127:
                _buffer.Add((byte)value);
                break;
            case >= 0:
                var size = value <= 0xff ? 0 : value <= 0xffff ? 1 : value <= 0xffffffff ? 2 : 3;
                AddInteger((byte)(0xcc + size), value, 1 << size);
                break;
            default:
                size = value >= sbyte.MinValue ? 0 : value >= short.MinValue ? 1 : value >= int.MinValue ? 2 : 3;
                AddInteger((byte)(0xd0 + size), value, 1 << size);
                break;
        }
    }

    private void AddTable(LuaTable table, int depth)
    {
        var (most, count, isArray, position) = (0.0, 0, true, 0);
        while ((position = table.NextFrom(position, out var key, out _)) >= 0)
        {
            isArray &= key.IsNumber && key.Num > 0 && key.Num == (int)key.Num;
            most = Math.Max(most, key.Num);
            count++;
        }

        if (isArray && most == count)
        {
            AddHeader(count, 0x90, 15, 0xdc);
            for (var i = 1; i <= count; i++)
            {
                Add(table[i], depth);
            }

            return;
        }

        AddHeader(count, 0x80, 15, 0xde);
        position = 0;
        while ((position = table.NextFrom(position, out var key, out var value)) >= 0)
        {
            Add(key, depth);
            Add(value, depth);
        }
    }
}
