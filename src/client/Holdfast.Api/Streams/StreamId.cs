using System.Globalization;
using System.Numerics;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>The ID of a stream's entry: usually a time in ms since the Unix epoch, and a number within that ms.</summary>
public readonly record struct StreamId(ulong Ms, ulong Sequence) : IComparable<StreamId>
{
    /// <summary>The length of the longest text of an ID.</summary>
    public const int MaxTextBytes = 41;

    /// <summary>The length of the longest stored form.</summary>
    public const int MaxStoredBytes = 2 * (1 + sizeof(ulong));

    /// <summary>0-0, which comes before all entries.</summary>
    public static StreamId Zero => default;

    /// <summary>The highest ID.</summary>
    public static StreamId Max => new(ulong.MaxValue, ulong.MaxValue);

    /// <summary>The ID after this one; null after the highest.</summary>
    public StreamId? Next => this == Max ? null : Of(Number + 1);

    /// <summary>The ID before this one; null before 0-0.</summary>
    public StreamId? Previous => this == Zero ? null : Of(Number - 1);

    private UInt128 Number => new(Ms, Sequence);

    /// <summary>Compares two IDs.</summary>
    public static bool operator <(StreamId left, StreamId right) => left.Number < right.Number;

    /// <summary>Compares two IDs.</summary>
    public static bool operator >(StreamId left, StreamId right) => left.Number > right.Number;

    /// <summary>Compares two IDs.</summary>
    public static bool operator <=(StreamId left, StreamId right) => left.Number <= right.Number;

    /// <summary>Compares two IDs.</summary>
    public static bool operator >=(StreamId left, StreamId right) => left.Number >= right.Number;

    /// <summary>Reads <c>5-1</c>, or <c>5</c>, which gets <paramref name="missingSequence"/>.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out StreamId id, ulong missingSequence = 0)
    {
        int dash = text.IndexOf((byte)'-');
        ulong sequence = missingSequence;
        bool isId = TryParsePart(dash < 0 ? text : text[..dash], out ulong ms) && (dash < 0 || TryParsePart(text[(dash + 1)..], out sequence));
        id = isId ? new StreamId(ms, sequence) : default;
        return isId;
    }

    /// <summary>Reads the stored form; false when the bytes are none.</summary>
    public static bool TryRead(ref ByteReader reader, out StreamId id)
    {
        ulong sequence = 0;
        bool isId = TryReadPart(ref reader, out ulong ms) && TryReadPart(ref reader, out sequence);
        id = new StreamId(ms, sequence);
        return isId;
    }

    /// <summary>Writes the stored form, whose bytes compare as IDs do: for each half, how many bytes it needs (u8), then those, big-endian.</summary>
    public void Write(ref ByteWriter writer)
    {
        WritePart(ref writer, Ms);
        WritePart(ref writer, Sequence);
    }

    /// <summary>Writes the text into a buffer of <see cref="MaxTextBytes"/>, and gives the part that it takes.</summary>
    public ReadOnlySpan<byte> Format(Span<byte> buffer)
    {
        _ = Ms.TryFormat(buffer, out int length, provider: CultureInfo.InvariantCulture);
        buffer[length++] = (byte)'-';
        _ = Sequence.TryFormat(buffer[length..], out int more, provider: CultureInfo.InvariantCulture);
        return buffer[..(length + more)];
    }

    /// <inheritdoc/>
    public int CompareTo(StreamId other) => Number.CompareTo(other.Number);

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Ms}-{Sequence}");

    private static StreamId Of(UInt128 number) => new((ulong)(number >> 64), (ulong)number);

    // As strtoull, which Redis uses.
    private static bool TryParsePart(ReadOnlySpan<byte> text, out ulong number) =>
        ulong.TryParse(text, NumberStyles.AllowLeadingWhite | NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);

    private static bool TryReadPart(ref ByteReader reader, out ulong number)
    {
        ReadOnlySpan<byte> digits = reader.Bytes8();
        number = 0;
        foreach (byte digit in digits)
        {
            number = (number << 8) | digit;
        }

        return !reader.Failed && digits.Length == BytesOf(number);
    }

    private static void WritePart(ref ByteWriter writer, ulong number)
    {
        int length = BytesOf(number);
        writer.Byte((byte)length);
        while (length-- > 0)
        {
            writer.Byte((byte)(number >> (8 * length)));
        }
    }

    private static int BytesOf(ulong number) => (71 - BitOperations.LeadingZeroCount(number)) / 8;
}
