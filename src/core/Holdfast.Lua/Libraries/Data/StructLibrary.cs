using System.Buffers.Binary;

namespace Holdfast.Lua;

/// <summary>Packs values as C structures, and unpacks them.</summary>
internal static class StructLibrary
{
    private const int MaxIntegerSize = 32;

    internal static void Fill(LuaTable library)
    {
        library.Set("pack", Pack);
        library.Set("unpack", Unpack);
        library.Set("size", Size);
    }

    /// <summary>Walks through a format, and knows its byte order and alignment.</summary>
    private ref struct Format(LuaCall call)
    {
        private readonly ReadOnlySpan<byte> _text = Text(call);
        private readonly LuaCall _call = call;
        private int _at;
        private int _alignment = 1;

        internal bool IsBigEndian { get; private set; }

        internal char Option { get; private set; }

        internal int Size { get; private set; }

        private static ReadOnlySpan<byte> Text(LuaCall call)
        {
            ReadOnlySpan<byte> text = call.Text(1).Bytes;
            call.State.Charge(text.Length);
            return text.IndexOf((byte)0) is >= 0 and var end ? text[..end] : text;
        }

        /// <summary>Goes to the next option that stands for data.</summary>
        internal bool Next()
        {
            while (_at < _text.Length)
            {
                Option = (char)_text[_at++];
                switch (Option)
                {
                    case ' ':
                        continue;
                    case '<' or '>':
                        IsBigEndian = Option == '>';
                        continue;
                    case '!':
                        _alignment = Number(8);
                        if (!IsPowerOfTwo(_alignment))
                        {
                            throw _call.Error($"alignment {_alignment} is not a power of 2");
                        }

                        continue;
                }

                Size = OptionSize();
                return true;
            }

            return false;
        }

        private static bool IsPowerOfTwo(int x) => x > 0 && (x & (x - 1)) == 0;

        private int Number(int otherwise)
        {
            if (_at >= _text.Length || !char.IsAsciiDigit((char)_text[_at]))
            {
                return otherwise;
            }

            var value = 0L;
            while (_at < _text.Length && char.IsAsciiDigit((char)_text[_at]))
            {
                value = (value * 10) + _text[_at++] - '0';
                if (value > int.MaxValue)
                {
                    throw _call.Error("integral size overflow");
                }
            }

            return (int)value;
        }

        private int OptionSize()
        {
            switch (Option)
            {
                case 'b' or 'B' or 'x':
                    return 1;
                case 'h' or 'H':
                    return 2;
                case 'f':
                    return 4;
                case 'l' or 'L' or 'T' or 'd':
                    return 8;
                case 's':
                    return 0;
                case 'c':
                    return Number(1);
                case 'i' or 'I':
                    var size = Number(4);
                    return !IsPowerOfTwo(size) ? throw _call.Error($"integral size {size} is not a power of 2")
                        : size > MaxIntegerSize ? throw _call.Error($"integral size {size} is larger than limit of {MaxIntegerSize}")
                        : size;
                default:
                    throw _call.ArgumentError(1, $"invalid format option '{Option}'");
            }
        }

        internal readonly int Padding(long position)
        {
            if (Size == 0 || Option == 'c')
            {
                return 0;
            }

            var size = Math.Min(Size, _alignment);
            return (int)((size - (position & (size - 1))) & (size - 1));
        }
    }

    private static void Pack(LuaCall call)
    {
        var format = new Format(call);
        var buffer = call.State.Buffer.Start();
        var argument = 2;
        while (format.Next())
        {
            var padding = format.Padding(buffer.Length);
            Fill(buffer, padding);
            switch (format.Option)
            {
                case 'x':
                    buffer.Add(0);
                    break;
                case 'f' or 'd':
                    AddReal(buffer, call.CheckNumber(argument++), format.Size, format.IsBigEndian);
                    break;
                case 'c' or 's':
                    ReadOnlySpan<byte> text = call.Text(argument++).Bytes;
                    var size = format.Size == 0 ? text.Length : format.Size;
                    buffer.Add(size <= text.Length ? text[..size] : throw call.ArgumentError(argument, "string too short"));
                    Fill(buffer, format.Option == 's' ? 1 : 0);
                    break;
                default:
                    AddInteger(buffer, ToBits(call.CheckNumber(argument++)), format.Size, format.IsBigEndian);
                    break;
            }
        }

        call.Push(buffer.ToValue());
    }

    private static void Fill(ByteBuffer buffer, int zeros)
    {
        for (; zeros > 0; zeros--)
        {
            buffer.Add(0);
        }
    }

    private static ulong ToBits(double number) =>
        number < long.MaxValue ? (ulong)LuaCall.ToLong(number) : number < 18446744073709551616.0 ? (ulong)number : 0;

    private static void AddInteger(ByteBuffer buffer, ulong value, int size, bool isBigEndian)
    {
        for (var i = 0; i < size; i++)
        {
            buffer.Add((byte)(value >> (8 * (isBigEndian ? size - 1 - i : i))));
        }
    }

    private static void AddReal(ByteBuffer buffer, double value, int size, bool isBigEndian) => AddInteger(
        buffer, size == 4 ? BitConverter.SingleToUInt32Bits((float)value) : BitConverter.DoubleToUInt64Bits(value), size, isBigEndian);

    private static void Unpack(LuaCall call)
    {
        var format = new Format(call);
        ReadOnlySpan<byte> data = call.Text(2).Bytes;
        var start = call[3].IsNil ? 1 : LuaCall.ToLong(call.CheckNumber(3));
        if (start == 0)
        {
            throw call.ArgumentError(3, "offset must be 1 or greater");
        }

        var at = start - 1;
        while (format.Next())
        {
            at += format.Padding(at);
            var piece = Piece(call, data, at, format.Size);
            switch (format.Option)
            {
                case 'x':
                    break;
                case 'c' when format.Size == 0:
                    var length = call.Thread.Top > call.First + call.Count ? call.Thread[call.Thread.Top - 1] : default;
                    piece = length.IsNumber ? Piece(call, data, at, (long)length.Num) : throw call.Error("format 'c0' needs a previous size");
                    call.Thread.Top--;
                    call.Push(piece);
                    break;
                case 'c':
                    call.Push(piece);
                    break;
                case 's':
                    var end = data[(int)at..].IndexOf((byte)0);
                    call.Push(end >= 0 ? data.Slice((int)at, end) : throw call.Error("unfinished string in data"));
                    at += end + 1;
                    continue;
                case 'f':
                    call.Push((double)(format.IsBigEndian ? BinaryPrimitives.ReadSingleBigEndian(piece) : BinaryPrimitives.ReadSingleLittleEndian(piece)));
                    break;
                case 'd':
                    call.Push(format.IsBigEndian ? BinaryPrimitives.ReadDoubleBigEndian(piece) : BinaryPrimitives.ReadDoubleLittleEndian(piece));
                    break;
                default:
                    call.Push(ReadInteger(piece, format.IsBigEndian, isSigned: char.IsAsciiLetterLower(format.Option)));
                    break;
            }

            at += piece.Length;
        }

        call.Push(at + 1.0);
    }

    private static ReadOnlySpan<byte> Piece(LuaCall call, ReadOnlySpan<byte> data, long at, long size) =>
        size >= 0 && size <= data.Length && at >= 0 && at <= data.Length - size
            ? data.Slice((int)at, (int)size)
            : throw call.ArgumentError(2, "data string too short");

    private static double ReadInteger(ReadOnlySpan<byte> bytes, bool isBigEndian, bool isSigned)
    {
        ulong value = 0;
        for (var i = 0; i < bytes.Length; i++)
        {
            value |= (ulong)bytes[isBigEndian ? bytes.Length - 1 - i : i] << (8 * i);
        }

        var unused = Math.Max(64 - (8 * bytes.Length), 0);
        return isSigned ? (long)(value << unused) >> unused : value;
    }

    private static void Size(LuaCall call)
    {
        var format = new Format(call);
        var total = 0L;
        while (format.Next())
        {
            total += format.Padding(total);
            total += format.Option == 's' ? throw call.ArgumentError(1, "option 's' has no fixed size")
                : format.Size == 0 ? throw call.ArgumentError(1, "option 'c0' has no fixed size")
                : format.Size;
        }

        call.Push((double)total);
    }
}
