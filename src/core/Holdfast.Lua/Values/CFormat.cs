using System.Globalization;
using System.Text;

namespace Holdfast.Lua;

/// <summary>Doubles in the formats of C's <c>printf</c>, rounded as it does: ties of the exact value go to the even digit.</summary>
internal static class CFormat
{
    /// <summary>The most that any format writes: a largest number with 99 decimals.</summary>
    internal const int MaxLength = 512;

    /// <summary>Writes <c>%.{precision}g</c>.</summary>
    internal static int General(double value, int precision, bool alternative, Span<byte> buffer)
    {
        if (!double.IsFinite(value))
        {
            return Special(value, buffer);
        }

        precision = Math.Max(precision, 1);
        Span<byte> digits = stackalloc byte[MaxLength];
        var exponent = Digits(value, precision, digits);
        var count = precision;
        while (!alternative && count > 1 && digits[count - 1] == '0')
        {
            count--;
        }

        var at = Sign(value, buffer);
        if (exponent < -4 || exponent >= precision)
        {
            return WriteExponent(digits[..count], exponent, alternative, buffer, at);
        }

        if (exponent < 0)
        {
            "0."u8.CopyTo(buffer[at..]);
            buffer.Slice(at + 2, -exponent - 1).Fill((byte)'0');
            at += 1 - exponent;
            digits[..count].CopyTo(buffer[at..]);
            return at + count;
        }

        for (var i = 0; i < Math.Max(count, exponent + 1); i++)
        {
            if (i == exponent + 1)
            {
                buffer[at++] = (byte)'.';
            }

            buffer[at++] = i < count ? digits[i] : (byte)'0';
        }

        if (alternative && precision == exponent + 1)
        {
            buffer[at++] = (byte)'.';
        }

        return at;
    }

    /// <summary>Writes <c>%.{precision}e</c>.</summary>
    internal static int Exponential(double value, int precision, bool alternative, Span<byte> buffer)
    {
        if (!double.IsFinite(value))
        {
            return Special(value, buffer);
        }

        Span<byte> digits = stackalloc byte[MaxLength];
        var exponent = Digits(value, precision + 1, digits);
        return WriteExponent(digits[..(precision + 1)], exponent, alternative, buffer, Sign(value, buffer));
    }

    /// <summary>Writes <c>%.{precision}f</c>.</summary>
    internal static int Fixed(double value, int precision, bool alternative, Span<byte> buffer)
    {
        if (!double.IsFinite(value))
        {
            return Special(value, buffer);
        }

        Span<byte> digits = stackalloc byte[MaxLength];
        var at = Sign(value, buffer);

        // The exponent says how many digits the format shows. Rounding may add one, also where it would show none.
        var exponent = value == 0 ? 0 : Digits(value, 17, digits);
        var wanted = Math.Max(exponent + 1 + precision, 0);
        if (exponent + 1 + precision >= 0)
        {
            var rounded = Digits(value, wanted, digits);
            if (rounded > exponent)
            {
                digits[wanted++] = (byte)(wanted == 1 ? '1' : '0');
                exponent = rounded;
            }
        }

        for (var place = Math.Max(exponent, 0); place >= -precision; place--)
        {
            if (place == -1)
            {
                buffer[at++] = (byte)'.';
            }

            var i = exponent - place;
            buffer[at++] = i >= 0 && i < wanted ? digits[i] : (byte)'0';
        }

        if (alternative && precision == 0)
        {
            buffer[at++] = (byte)'.';
        }

        return at;
    }

    private static int Sign(double value, Span<byte> buffer)
    {
        if (!double.IsNegative(value))
        {
            return 0;
        }

        buffer[0] = (byte)'-';
        return 1;
    }

    private static int Special(double value, Span<byte> buffer)
    {
        var text = double.IsNaN(value) ? double.IsNegative(value) ? "-nan"u8 : "nan"u8 : value < 0 ? "-inf"u8 : "inf"u8;
        text.CopyTo(buffer);
        return text.Length;
    }

    private static int WriteExponent(ReadOnlySpan<byte> digits, int exponent, bool alternative, Span<byte> buffer, int at)
    {
        buffer[at++] = digits[0];
        if (digits.Length > 1 || alternative)
        {
            buffer[at++] = (byte)'.';
        }

        digits[1..].CopyTo(buffer[at..]);
        at += digits.Length - 1;
        buffer[at++] = (byte)'e';
        buffer[at++] = (byte)(exponent < 0 ? '-' : '+');
        exponent = Math.Abs(exponent);
        if (exponent < 10)
        {
            buffer[at++] = (byte)'0';
        }

        exponent.TryFormat(buffer[at..], out var written);
        return at + written;
    }

    /// <summary>The first digits of a number, rounded, and the power of ten of the first one.</summary>
    private static int Digits(double value, int count, Span<byte> digits)
    {
        if (value == 0)
        {
            digits[..count].Fill((byte)'0');
            return 0;
        }

        // 17 digits tell how to round, unless they look like a tie.
        Span<byte> text = stackalloc byte[MaxLength * 2];
        Math.Abs(value).TryFormat(text, out var written, "E16", CultureInfo.InvariantCulture);
        var exact = count is 0 or > 16 || (text[count + 1] == '5' && !text[(count + 2)..18].ContainsAnyExcept((byte)'0'));
        if (exact)
        {
            // Doubles end within 767 digits; no tie that matters is decided by more than 40 after the last one shown.
            var format = "E" + (count + 40).ToString(CultureInfo.InvariantCulture);
            Math.Abs(value).TryFormat(text, out written, format, CultureInfo.InvariantCulture);
        }

        text = text[..written];
        var e = text.IndexOf((byte)'E');
        _ = int.TryParse(text[(e + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var exponent);
        text[1] = text[0];
        text = text[1..e];
        text[..count].CopyTo(digits);
        var rest = text[count..];
        var up = rest[0] > '5' || (rest[0] == '5' && (rest[1..].ContainsAnyExcept((byte)'0') || (count > 0 && (digits[count - 1] & 1) == 1)));
        if (!up)
        {
            return exponent;
        }

        for (var i = count - 1; i >= 0; i--)
        {
            if (digits[i] != '9')
            {
                digits[i]++;
                return exponent;
            }

            digits[i] = (byte)'0';
        }

        if (count > 0)
        {
            digits[0] = (byte)'1';
        }

        return exponent + 1;
    }
}
