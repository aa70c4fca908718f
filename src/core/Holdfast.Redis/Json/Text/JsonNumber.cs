using System.Globalization;

namespace Holdfast.Json;

/// <summary>A number is an integer of 64 bits, or a finite double with its shortest digits and a point or an exponent.</summary>
internal static class JsonNumber
{
    public const int MaxBytes = 32;

    // Doubles from 1e-5 up to 1e16 have no exponent.
    private const int MinPlainPoint = -4;
    private const int MaxPlainPoint = 16;

    // Every decimal of 15 digits is the shortest text of its double.
    private const int MaxExactBytes = 16;

    public static bool IsInteger(ReadOnlySpan<byte> number) => !number.ContainsAny(".eE"u8);

    public static bool TryGetInteger(ReadOnlySpan<byte> number, out long integer) =>
        long.TryParse(number, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out integer);

    public static double ToDouble(ReadOnlySpan<byte> number) => double.Parse(number, NumberStyles.Float, CultureInfo.InvariantCulture);

    public static int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        TryGetInteger(left, out long x) && TryGetInteger(right, out long y) ? x.CompareTo(y) : ToDouble(left).CompareTo(ToDouble(right));

    /// <summary>Whether a valid number without an exponent can be stored as it is. Most can, which saves converting them.</summary>
    public static bool IsSurelyCanonical(ReadOnlySpan<byte> number, bool isInteger) => isInteger
        ? !number.SequenceEqual("-0"u8) && (number.Length <= MaxExactBytes || TryGetInteger(number, out _) || ulong.TryParse(number, out _))
        : number.Length <= MaxExactBytes && (number[^1] != '0' || number[^2] == '.')
            && !number[(number[0] == '-' ? 1 : 0)..].StartsWith("0.00000"u8);

    public static void Write(double number, TextBuffer output)
    {
        Span<byte> buffer = stackalloc byte[MaxBytes];
        ReadOnlySpan<byte> digits = ShortestDigits(Math.Abs(number), buffer, out int point);
        ReadOnlySpan<byte> zeros = "0000000000000000"u8;
        output.Add(double.IsNegative(number) ? "-"u8 : default);
        if (point is < MinPlainPoint or > MaxPlainPoint)
        {
            output.Add(digits[0]);
            output.Add(digits.Length > 1 ? "."u8 : default);
            output.Add(digits[1..]);
            output.Add((byte)'e');
            _ = (point - 1).TryFormat(buffer, out int length, provider: CultureInfo.InvariantCulture);
            output.Add(buffer[..length]);
            return;
        }

        int whole = Math.Clamp(point, 0, digits.Length);
        output.Add(digits[..whole]);
        output.Add(zeros[..(point > 0 ? point - whole : 1)]);
        output.Add((byte)'.');
        output.Add(zeros[..(whole < digits.Length ? Math.Max(0, -point) : 1)]);
        output.Add(digits[whole..]);
    }

    // The number is 0.DIGITS times ten to the power of the point. Zero has no digits.
    private static ReadOnlySpan<byte> ShortestDigits(double number, Span<byte> buffer, out int point)
    {
        _ = number.TryFormat(buffer, out int length, "R", CultureInfo.InvariantCulture);
        int exponentAt = buffer[..length].IndexOf((byte)'E');
        Span<byte> digits = buffer[..(exponentAt < 0 ? length : exponentAt)];
        int dot = digits.IndexOf((byte)'.');
        point = (dot < 0 ? digits.Length : dot)
            + (exponentAt < 0 ? 0 : int.Parse(buffer[(exponentAt + 1)..length], CultureInfo.InvariantCulture));
        if (dot >= 0)
        {
            digits[(dot + 1)..].CopyTo(digits[dot..]);
            digits = digits[..^1];
        }

        point -= digits.Length - digits.TrimStart((byte)'0').Length;
        return digits.Trim((byte)'0');
    }
}
