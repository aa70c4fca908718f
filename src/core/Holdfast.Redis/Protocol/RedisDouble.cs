using System.Globalization;

namespace Holdfast.Redis;

/// <summary>The texts that Redis gives doubles. Each method fills a buffer of <see cref="MaxBytes"/>, and returns the used part.</summary>
public static class RedisDouble
{
    /// <summary>Enough room for any text.</summary>
    public const int MaxBytes = 32;

    // Whole numbers up to this size are written with all their digits.
    private const double MaxInteger = 1L << 62;

    /// <summary>The text in replies, such as <c>19.99</c>, <c>1e-7</c> or <c>1.5e+19</c>.</summary>
    public static ReadOnlySpan<byte> Format(double number, Span<byte> buffer)
    {
        if (!double.IsFinite(number))
        {
            return NameOf(number);
        }

        int sign = double.IsNegative(number) ? 1 : 0;
        double size = Math.Abs(number);
        buffer[0] = (byte)'-';
        int length = size <= MaxInteger && double.IsInteger(size)
            ? Write((ulong)size, buffer[sign..])
            : Write(ShortDecimal.Of(size), buffer[sign..]);
        return buffer[..(sign + length)];
    }

    /// <summary>The text of a Lua number that a script passes to a command. Zero has no sign here, but NaN has one.</summary>
    public static ReadOnlySpan<byte> FormatArgument(double number, Span<byte> buffer) =>
        double.IsNaN(number) && double.IsNegative(number) ? "-nan"u8 : Format(number == 0 ? 0 : number, buffer);

    /// <summary>The text of C's <c>%.17g</c>, such as <c>19.989999999999998</c>, which Redis used everywhere before 7.2.</summary>
    public static ReadOnlySpan<byte> Format17Digits(double number, Span<byte> buffer)
    {
        if (!double.IsFinite(number))
        {
            return NameOf(number);
        }

        _ = number.TryFormat(buffer, out int length, "G17", CultureInfo.InvariantCulture);
        buffer[..length].Replace((byte)'E', (byte)'e');
        return buffer[..length];
    }

    private static ReadOnlySpan<byte> NameOf(double number) => double.IsNaN(number) ? "nan"u8 : number > 0 ? "inf"u8 : "-inf"u8;

    private static int Write(ulong number, Span<byte> text)
    {
        _ = number.TryFormat(text, out int length, provider: CultureInfo.InvariantCulture);
        return length;
    }

    // Redis avoids an exponent if that takes at most seven trailing zeros or six decimals, or if the exponent would be -3 to 3.
    private static int Write(ShortDecimal number, Span<byte> text)
    {
        int length = Write(number.Digits, text);
        int magnitude = length + number.Exponent - 1;
        if (number.Exponent is >= 0 and <= 7)
        {
            text.Slice(length, number.Exponent).Fill((byte)'0');
            return length + number.Exponent;
        }

        if (number.Exponent is < 0 and >= -6 || Math.Abs(magnitude) <= 3)
        {
            int zeros = Math.Max(-magnitude, 0);
            text[..length].CopyTo(text[zeros..]);
            text[..zeros].Fill((byte)'0');
            return InsertPoint(text, zeros + length, at: Math.Max(magnitude, 0) + 1);
        }

        length = length > 1 ? InsertPoint(text, length, at: 1) : length;
        text[length++] = (byte)'e';
        text[length++] = magnitude < 0 ? (byte)'-' : (byte)'+';
        return length + Write((ulong)Math.Abs(magnitude), text[length..]);
    }

    private static int InsertPoint(Span<byte> text, int length, int at)
    {
        text[at..length].CopyTo(text[(at + 1)..]);
        text[at] = (byte)'.';
        return length + 1;
    }
}
