using System.Globalization;
using System.Text;

namespace Holdfast.Api;

/// <summary>Formats a score as Redis does since 7.2: with the fewest digits that identify it.</summary>
public static class ScoreText
{
    /// <summary>The length of the buffer that <see cref="Format"/> needs.</summary>
    public const int MaxLength = 32;

    private const double LargestInteger = 1L << 62;

    /// <summary>Writes the text into a buffer, and returns the part that it takes.</summary>
    public static ReadOnlySpan<byte> Format(double score, Span<byte> buffer)
    {
        if (!double.IsFinite(score) || score == 0)
        {
            return double.IsNaN(score) ? "nan"u8
                : score == 0 ? double.IsNegative(score) ? "-0"u8 : "0"u8
                : score > 0 ? "inf"u8 : "-inf"u8;
        }

        int length;
        if (double.IsInteger(score) && Math.Abs(score) <= LargestInteger)
        {
            _ = ((long)score).TryFormat(buffer, out length, provider: CultureInfo.InvariantCulture);
            return buffer[..length];
        }

        // Redis uses an exponent for a number of 10,000 or more with seven or more decimals. Otherwise it mostly agrees with .NET.
        _ = score.TryFormat(buffer, out length, provider: CultureInfo.InvariantCulture);
        int decimals = length - buffer[..length].IndexOf((byte)'.') - 1;
        bool isSame = Math.Abs(score) >= 0.001 && Math.Abs(score) < (decimals < 7 ? 1e15 : 1e4);
        return isSame ? buffer[..length] : Rearrange(buffer, length);
    }

    private static ReadOnlySpan<byte> Rearrange(Span<byte> buffer, int length)
    {
        string text = Encoding.ASCII.GetString(buffer[..length]);
        string[] parts = text.TrimStart('-').Split('E');
        int point = parts[0].IndexOf('.', StringComparison.Ordinal);
        string significant = parts[0].Replace(".", "", StringComparison.Ordinal).TrimStart('0');
        string digits = significant.TrimEnd('0');

        // The number is its digits times ten to the power of the scale.
        int scale = (parts.Length > 1 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0)
            - (point < 0 ? 0 : parts[0].Length - point - 1) + significant.Length - digits.Length;
        int exponent = scale + digits.Length - 1;
        string plain = digits.PadLeft(Math.Max(1 - scale, 0), '0');
        string magnitude = scale is >= 0 and < 8 ? digits + new string('0', scale)
            : scale < 0 && (scale > -7 || Math.Abs(exponent) < 4) ? plain.Insert(plain.Length + scale, ".")
            : string.Create(CultureInfo.InvariantCulture, $"{digits.Insert(1, digits.Length > 1 ? "." : "")}e{exponent:+0;-0}");
        return buffer[..Encoding.ASCII.GetBytes(text[0] == '-' ? "-" + magnitude : magnitude, buffer)];
    }
}
