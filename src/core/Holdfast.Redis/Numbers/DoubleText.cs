using System.Buffers.Text;
using System.Text;

namespace Holdfast.Redis;

/// <summary>Reads doubles as Redis 7.4 does with C's <c>strtod</c>. All processors give the same results.</summary>
/// <remarks>
/// <c>isLegacy</c> selects the rules below feature level 18, which old log entries need. They have no hexadecimal numbers, and a score
/// that is out of range becomes infinity or zero.
/// </remarks>
public static class DoubleText
{
    private enum Outcome : byte
    {
        Invalid,
        InRange,

        /// <summary>The number was rounded to infinity.</summary>
        Overflow,

        /// <summary>The number was rounded to zero or to a subnormal number.</summary>
        Underflow,
    }

    /// <summary>Reads a score, weight, coordinate or distance.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, bool isLegacy, out double number) => Read(text, isLegacy, out number) switch
    {
        Outcome.InRange => true,
        Outcome.Overflow => isLegacy,
        Outcome.Underflow => isLegacy || number != 0,
        _ => false,
    };

    /// <summary>Reads the end of a range of scores, which may be out of range.</summary>
    public static bool TryParseBound(ReadOnlySpan<byte> text, bool isLegacy, out double number) =>
        ReadCString(text, isLegacy, out number) != Outcome.Invalid;

    /// <summary>Reads a value that SORT orders by; null if it is not a number.</summary>
    public static double? ParseSortKey(ReadOnlySpan<byte> text, bool isLegacy) => ReadCString(text, isLegacy, out double number) switch
    {
        Outcome.InRange => number,
        Outcome.Underflow when isLegacy => number,
        _ => null,
    };

    // The text ends at a zero byte, and may start with spaces. An empty text is zero.
    private static Outcome ReadCString(ReadOnlySpan<byte> text, bool isLegacy, out double number)
    {
        number = 0;
        text = !isLegacy && text.IndexOf((byte)0) is >= 0 and var end ? text[..end] : text;
        return text.IsEmpty ? Outcome.InRange : Read(text.TrimStart(" \t\n\v\f\r"u8), isLegacy, out number);
    }

    private static Outcome Read(ReadOnlySpan<byte> text, bool isLegacy, out double number)
    {
        Outcome outcome = ReadUnsigned(text is [(byte)'-' or (byte)'+', ..] ? text[1..] : text, isLegacy, out number);
        number = text is [(byte)'-', ..] ? -number : number;
        return outcome;
    }

    private static Outcome ReadUnsigned(ReadOnlySpan<byte> text, bool isLegacy, out double number)
    {
        if (TryReadDigits(text, out number))
        {
            return Outcome.InRange;
        }

        if (Ascii.EqualsIgnoreCase(text, "inf"u8) || Ascii.EqualsIgnoreCase(text, "infinity"u8))
        {
            number = double.PositiveInfinity;
            return Outcome.InRange;
        }

        if (!isLegacy && HexFloat.TryParse(text, out HexFloat exact))
        {
            number = exact.ToDouble(out bool isExact);
            return OutcomeOf(number, isExact);
        }

        // The parser also knows words, such as NaN.
        number = 0;
        return text is [(>= (byte)'0' and <= (byte)'9') or (byte)'.', ..]
            && Utf8Parser.TryParse(text, out number, out int read) && read == text.Length
            ? OutcomeOf(number, isExact: number == 0 && text.TrimStart("0."u8) is [] or [(byte)'e' or (byte)'E', ..])
            : Outcome.Invalid;
    }

    // Most numbers are short integers, which a double holds exactly. The general parser takes ten times as long for them.
    private static bool TryReadDigits(ReadOnlySpan<byte> text, out double number)
    {
        const int MaxExactDigits = 15;
        long integer = 0;
        int read = 0;
        for (; read < Math.Min(text.Length, MaxExactDigits) && char.IsAsciiDigit((char)text[read]); read++)
        {
            integer = (10 * integer) + (text[read] - '0');
        }

        number = integer;
        return read > 0 && read == text.Length;
    }

    private static Outcome OutcomeOf(double number, bool isExact) =>
        double.IsInfinity(number) ? Outcome.Overflow : double.IsNormal(number) || isExact ? Outcome.InRange : Outcome.Underflow;
}
