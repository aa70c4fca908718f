using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Holdfast.Search;

/// <summary>The text of numbers, and an encoding whose bytes sort as the numbers do.</summary>
public static class Numbers
{
    private const ulong SignBit = 1UL << 63;
    private const int MaxTextBytes = 4096;
    private const int ExactDigits = 12;

    /// <summary>Accepts infinity, but not NaN.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double number)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long integer))
        {
            number = integer;
            return true;
        }

        number = text is [(byte)'-', ..] ? double.NegativeInfinity : double.PositiveInfinity;
        return Ascii.EqualsIgnoreCase(text is [(byte)'-' or (byte)'+', .. var rest] ? rest : text, "inf"u8)
            || (text.Length <= MaxTextBytes && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out number)
                && !double.IsNaN(number));
    }

    /// <summary>An integer with all its digits, and any other number with twelve.</summary>
    public static byte[] Format(double number) => Encoding.ASCII.GetBytes(
        double.IsInfinity(number) ? (number < 0 ? "-inf" : "inf")
        : double.IsNaN(number) ? "nan"
        : double.IsInteger(number) && Math.Abs(number) < long.MaxValue ? ((long)number).ToString(CultureInfo.InvariantCulture)
        : number.ToString("g12", CultureInfo.InvariantCulture));

    /// <summary>Spells a number as Redis returns it, such as 1.5 for 1.50. A text that could lose digits stays as it is.</summary>
    internal static ReadOnlySpan<byte> Shorten(ReadOnlySpan<byte> text) =>
        text.Length <= ExactDigits && (text is [(byte)'0', _, ..] || text.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
        && TryParse(text, out double number)
            ? Format(number)
            : text;

    internal static Span<byte> ToSortable(double number, Span<byte> output)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(number == 0 ? 0 : number);
        BinaryPrimitives.WriteUInt64BigEndian(output, bits >= SignBit ? ~bits : bits | SignBit);
        return output[..sizeof(ulong)];
    }

    internal static double FromSortable(ReadOnlySpan<byte> bytes)
    {
        ulong bits = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        return BitConverter.UInt64BitsToDouble(bits >= SignBit ? bits ^ SignBit : ~bits);
    }
}
