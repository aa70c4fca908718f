using System.Buffers.Binary;
using System.Buffers.Text;

namespace Holdfast.Redis;

/// <summary>Reads the numbers and strings that RDB files are made of. After a failure all that follows is empty.</summary>
/// <param name="source">The bytes.</param>
/// <param name="maxStringBytes">The longest string that may be unpacked.</param>
internal ref struct RdbReader(ReadOnlySpan<byte> source, int maxStringBytes)
{
    private const int MaxDigits = 11;

    private ReadOnlySpan<byte> _rest = source;

    private enum Form : byte
    {
        Int8 = 0,
        Int16 = 1,
        Int32 = 2,
        Lzf = 3,
        Plain = 255,
    }

    /// <summary>Receives the steps of decoding a value. It may block or throw.</summary>
    public Action<long>? Meter { get; init; }

    /// <summary>Whether something was not what it had to be.</summary>
    public bool Failed { get; private set; }

    /// <summary>Whether a string was longer than allowed, which is a failure, too.</summary>
    public bool IsTooLarge { get; private set; }

    /// <summary>Whether all was read.</summary>
    public readonly bool IsAtEnd => _rest.IsEmpty;

    /// <summary>How many bytes are left.</summary>
    public readonly int LeftBytes => _rest.Length;

    /// <summary>What was read can't be used.</summary>
    public void Fail() => Failed = true;

    /// <summary>A byte.</summary>
    public byte Byte()
    {
        ReadOnlySpan<byte> taken = Bytes(1);
        return taken.IsEmpty ? (byte)0 : taken[0];
    }

    /// <summary>So many bytes as they stand.</summary>
    public ReadOnlySpan<byte> Bytes(ulong count)
    {
        if (Failed || count > (ulong)_rest.Length)
        {
            Failed = true;
            return default;
        }

        ReadOnlySpan<byte> taken = _rest[..(int)count];
        _rest = _rest[(int)count..];
        return taken;
    }

    /// <summary>A length or count.</summary>
    public ulong Length()
    {
        ulong length = LengthOrForm(out Form form);
        Failed |= form != Form.Plain;
        return Failed ? 0 : length;
    }

    /// <summary>A string, unpacked if need be.</summary>
    public ReadOnlySpan<byte> String()
    {
        ulong length = LengthOrForm(out Form form);
        switch (form)
        {
            case Form.Plain:
                return Bytes(length);
            case Form.Int8:
                return Digits((sbyte)Byte());
            case Form.Int16:
                ReadOnlySpan<byte> two = Bytes(sizeof(short));
                return Failed ? default : Digits(BinaryPrimitives.ReadInt16LittleEndian(two));
            case Form.Int32:
                ReadOnlySpan<byte> four = Bytes(sizeof(int));
                return Failed ? default : Digits(BinaryPrimitives.ReadInt32LittleEndian(four));
            case Form.Lzf:
                return Unpacked();
            default:
                Failed = true;
                return default;
        }
    }

    /// <summary>A whole number of four bytes.</summary>
    public int Int32()
    {
        ReadOnlySpan<byte> bytes = Bytes(sizeof(int));
        return Failed ? 0 : BinaryPrimitives.ReadInt32LittleEndian(bytes);
    }

    /// <summary>A whole number of eight bytes.</summary>
    public long Int64()
    {
        ReadOnlySpan<byte> bytes = Bytes(sizeof(long));
        return Failed ? 0 : BinaryPrimitives.ReadInt64LittleEndian(bytes);
    }

    /// <summary>A number with a fraction.</summary>
    public double Double()
    {
        ReadOnlySpan<byte> bytes = Bytes(sizeof(double));
        return Failed ? 0 : BinaryPrimitives.ReadDoubleLittleEndian(bytes);
    }

    private ReadOnlySpan<byte> Unpacked()
    {
        ulong packedBytes = Length();
        ulong length = Length();
        ReadOnlySpan<byte> packed = Bytes(packedBytes);
        IsTooLarge |= !Failed && length > (ulong)maxStringBytes;
        Failed |= IsTooLarge || length > packedBytes * Lzf.MaxGrowth;
        if (Failed)
        {
            return default;
        }

        byte[] unpacked = new byte[length];
        Failed = !Lzf.TryUnpack(packed, unpacked);
        return Failed ? default : unpacked;
    }

    // The first two bits say how long the length is, or that a string has another form.
    private ulong LengthOrForm(out Form form)
    {
        byte first = Byte();
        form = Form.Plain;
        switch (first >> 6)
        {
            case 0:
                return first;
            case 1:
                return ((uint)(first & 63) << 8) | Byte();
            case 2 when first == 0x80:
                ReadOnlySpan<byte> four = Bytes(sizeof(uint));
                return Failed ? 0 : BinaryPrimitives.ReadUInt32BigEndian(four);
            case 2 when first == 0x81:
                ReadOnlySpan<byte> eight = Bytes(sizeof(ulong));
                return Failed ? 0 : BinaryPrimitives.ReadUInt64BigEndian(eight);
            case 3:
                form = (Form)(first & 63);
                return 0;
            default:
                Failed = true;
                return 0;
        }
    }

    private static byte[] Digits(int number)
    {
        Span<byte> digits = stackalloc byte[MaxDigits];
        _ = Utf8Formatter.TryFormat(number, digits, out int length);
        return digits[..length].ToArray();
    }
}
