using System.Buffers.Binary;
using System.Buffers.Text;

namespace Holdfast.Redis;

/// <summary>An element of a packed collection: bytes, or a whole number in its shortest form.</summary>
internal ref struct RdbElement
{
    private const int MaxDigits = 20;

    /// <summary>The bytes, of a number its digits.</summary>
    public ReadOnlySpan<byte> Value { get; private init; }

    /// <summary>How many bytes it took, its head included; zero when it is none.</summary>
    public int Bytes { get; private init; }

    /// <summary>Bytes behind a head.</summary>
    public static RdbElement Text(ReadOnlySpan<byte> source, int headBytes, uint length) =>
        length <= source.Length - (long)headBytes ? new RdbElement { Value = source.Slice(headBytes, (int)length), Bytes = headBytes + (int)length } : default;

    /// <summary>A number of so many bytes behind a head of one.</summary>
    public static RdbElement Integer(ReadOnlySpan<byte> source, int bytes)
    {
        if (source.Length <= bytes)
        {
            return default;
        }

        Span<byte> whole = stackalloc byte[sizeof(long)];
        whole.Clear();
        source.Slice(1, bytes).CopyTo(whole[(sizeof(long) - bytes)..]);
        return Integer(BinaryPrimitives.ReadInt64LittleEndian(whole) >> (8 * (sizeof(long) - bytes)), 1 + bytes);
    }

    /// <summary>A number that was read.</summary>
    public static RdbElement Integer(long number, int bytes)
    {
        byte[] digits = new byte[MaxDigits];
        _ = Utf8Formatter.TryFormat(number, digits, out int length);
        return new RdbElement { Value = digits.AsSpan(0, length), Bytes = bytes };
    }
}

/// <summary>
/// Reads a listpack (since Redis 7): its length (u32), a count (u16; 65535: not known), elements and 255. Each element has its own length
/// behind it, so that it can be read from the end, too.
/// </summary>
internal ref struct ListPackReader(ReadOnlySpan<byte> source)
{
    private const int HeaderBytes = 6;
    private const int Unknown = ushort.MaxValue;

    private readonly int _count = source.Length < HeaderBytes ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(source[4..]);
    private ReadOnlySpan<byte> _rest = source.Length < HeaderBytes ? default : source[HeaderBytes..];
    private int _read;

    /// <summary>Whether it is not what it has to be.</summary>
    public bool Failed { get; private set; } = source.Length <= HeaderBytes || BinaryPrimitives.ReadUInt32LittleEndian(source) != source.Length;

    /// <summary>How many bytes the length behind an element takes.</summary>
    public static int BytesOfLength(int length) => length < 128 ? 1 : length < 16383 ? 2 : length < 2097151 ? 3 : length < 268435455 ? 4 : 5;

    /// <summary>The next element; false at the end, and after a failure.</summary>
    public bool TryRead(out RdbElement element)
    {
        element = default;
        if (Failed || _rest is [255])
        {
            Failed |= _count != Unknown && _count != _read;
            return false;
        }

        element = Read(_rest);
        int length = element.Bytes;
        int lengthBytes = BytesOfLength(length);
        if (length == 0 || _rest.Length <= length + lengthBytes || !IsLength(_rest.Slice(length, lengthBytes), length))
        {
            Failed = true;
            return false;
        }

        _rest = _rest[(length + lengthBytes)..];
        _read++;
        return true;
    }

    private static RdbElement Read(ReadOnlySpan<byte> source)
    {
        int first = source.IsEmpty ? 255 : source[0];
        int second = source.Length > 1 ? source[1] : 0;
        return first < 0x80 ? RdbElement.Integer(first, 1)
            : first < 0xC0 ? RdbElement.Text(source, 1, (uint)first & 63)
            : first < 0xE0 ? RdbElement.Integer((((first & 31) << 8) | second) << 19 >> 19, 2)
            : first < 0xF0 ? RdbElement.Text(source, 2, (uint)(((first & 15) << 8) | second))
            : first switch
            {
                0xF0 when source.Length > sizeof(uint) => RdbElement.Text(source, 5, BinaryPrimitives.ReadUInt32LittleEndian(source[1..])),
                0xF1 => RdbElement.Integer(source, sizeof(short)),
                0xF2 => RdbElement.Integer(source, 3),
                0xF3 => RdbElement.Integer(source, sizeof(int)),
                0xF4 => RdbElement.Integer(source, sizeof(long)),
                _ => default,
            };
    }

    // Seven bits in each byte, the highest first; all but that have their first bit set.
    private static bool IsLength(ReadOnlySpan<byte> bytes, int length)
    {
        for (int i = bytes.Length - 1; i >= 0; i--, length >>= 7)
        {
            if (bytes[i] != ((length & 127) | (i > 0 ? 128 : 0)))
            {
                return false;
            }
        }

        return true;
    }
}

/// <summary>
/// Reads a ziplist (before Redis 7): its length (u32), where its last element begins (u32), a count (u16; 65535: not known), elements and 255.
/// Each element has the length of the one before it in front.
/// </summary>
internal ref struct ZipListReader(ReadOnlySpan<byte> source)
{
    private const int HeaderBytes = 10;
    private const int Unknown = ushort.MaxValue;
    private const int LongLength = 254;

    private readonly int _count = source.Length < HeaderBytes ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(source[8..]);
    private ReadOnlySpan<byte> _rest = source.Length < HeaderBytes ? default : source[HeaderBytes..];
    private int _before;
    private int _read;

    /// <summary>Whether it is not what it has to be.</summary>
    public bool Failed { get; private set; } = source.Length <= HeaderBytes || BinaryPrimitives.ReadUInt32LittleEndian(source) != source.Length;

    /// <summary>The next element; false at the end, and after a failure.</summary>
    public bool TryRead(out RdbElement element)
    {
        element = default;
        if (Failed || _rest is [255])
        {
            Failed |= _count != Unknown && _count != _read;
            return false;
        }

        int lengthBytes = _rest is [LongLength, ..] ? 1 + sizeof(uint) : 1;
        bool isWhole = _rest.Length > lengthBytes && _rest[0] != 255
            && (lengthBytes == 1 ? _rest[0] : BinaryPrimitives.ReadUInt32LittleEndian(_rest[1..])) == _before;
        element = isWhole ? Read(_rest[lengthBytes..]) : default;
        Failed = element.Bytes == 0;
        if (Failed)
        {
            return false;
        }

        _before = lengthBytes + element.Bytes;
        _rest = _rest[_before..];
        _read++;
        return true;
    }

    private static RdbElement Read(ReadOnlySpan<byte> source)
    {
        int first = source[0];
        return (first >> 6) switch
        {
            0 => RdbElement.Text(source, 1, (uint)first),
            1 when source.Length > 1 => RdbElement.Text(source, 2, (uint)(((first & 63) << 8) | source[1])),
            2 when first == 0x80 && source.Length > sizeof(uint) => RdbElement.Text(source, 5, BinaryPrimitives.ReadUInt32BigEndian(source[1..])),
            3 => first switch
            {
                0xC0 => RdbElement.Integer(source, sizeof(short)),
                0xD0 => RdbElement.Integer(source, sizeof(int)),
                0xE0 => RdbElement.Integer(source, sizeof(long)),
                0xF0 => RdbElement.Integer(source, 3),
                0xFE => RdbElement.Integer(source, 1),
                > 0xF0 and < 0xFE => RdbElement.Integer((first & 15) - 1, 1),
                _ => default,
            },
            _ => default,
        };
    }
}

/// <summary>Reads a zipmap (before Redis 2.6): a count (u8; 254 or more: not known), fields and values, each behind its length, and 255. A value has unused bytes behind it.</summary>
internal ref struct ZipMapReader(ReadOnlySpan<byte> source)
{
    private const int LongLength = 254;

    private readonly int _count = source.IsEmpty ? 0 : source[0];
    private ReadOnlySpan<byte> _rest = source.IsEmpty ? default : source[1..];
    private int _read;

    /// <summary>Whether it is not what it has to be.</summary>
    public bool Failed { get; private set; } = source.Length < 2;

    /// <summary>The next field or value; false at the end, and after a failure.</summary>
    public bool TryRead(out RdbElement element)
    {
        element = default;
        bool isValue = _read % 2 == 1;
        if (Failed || (_rest is [255] && !isValue))
        {
            Failed |= _count < LongLength && _count * 2 != _read;
            return false;
        }

        bool isLong = _rest is [LongLength, _, _, _, _, ..];
        int headBytes = isLong ? 1 + sizeof(uint) : 1;
        uint length = _rest.IsEmpty || _rest[0] == 255 || (_rest[0] == LongLength && !isLong) ? uint.MaxValue
            : isLong ? BinaryPrimitives.ReadUInt32LittleEndian(_rest[1..]) : _rest[0];
        int unusedAt = headBytes;
        headBytes += isValue ? 1 : 0;
        element = _rest.Length > headBytes ? RdbElement.Text(_rest, headBytes, length) : default;
        int unused = isValue && element.Bytes > 0 ? _rest[unusedAt] : 0;
        Failed = element.Bytes == 0 || unused >= _rest.Length - element.Bytes;
        if (Failed)
        {
            return false;
        }

        _rest = _rest[(element.Bytes + unused)..];
        _read++;
        return true;
    }
}
