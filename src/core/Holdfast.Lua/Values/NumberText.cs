using System.Globalization;
using System.Text;
using Holdfast.Redis;

namespace Holdfast.Lua;

/// <summary>Numbers as text, and back, as the C library does it for Lua.</summary>
internal static class NumberText
{
    internal static string Format(double value)
    {
        Span<byte> buffer = stackalloc byte[32];
        return Encoding.ASCII.GetString(buffer[..Format(value, buffer)]);
    }

    /// <summary>Writes a number as <c>%.14g</c> does, into at least 32 bytes.</summary>
    internal static int Format(double value, Span<byte> buffer)
    {
        int written;
        if (value == (long)value && Math.Abs(value) < 1e14 && (value != 0 || !double.IsNegative(value)))
        {
            ((long)value).TryFormat(buffer, out written);
            return written;
        }

        return CFormat.General(value, 14, alternative: false, buffer);
    }

    /// <summary>Reads a text that is a number with nothing but spaces around it.</summary>
    internal static bool TryParse(ReadOnlySpan<byte> text, out double value)
    {
        var end = text.IndexOf((byte)0);
        text = end < 0 ? text : text[..end];
        if (text.Length is > 0 and < 10 && IsAllDigits(text, out var small))
        {
            value = small;
            return true;
        }

        var spaces = 0;
        while (spaces < text.Length && IsSpace(text[spaces]))
        {
            spaces++;
        }

        text = text[spaces..];
        var length = ReadPrefix(text, out value);
        while (length > 0 && length < text.Length && IsSpace(text[length]))
        {
            length++;
        }

        return length > 0 && length == text.Length;
    }

    private static bool IsAllDigits(ReadOnlySpan<byte> digits, out int value)
    {
        value = 0;
        foreach (var c in digits)
        {
            if (!IsDigit(c))
            {
                return false;
            }

            value = (value * 10) + c - '0';
        }

        return true;
    }

    /// <summary>Reads the number that a text begins with, as C's <c>strtod</c> does, and gives its length, or 0 if there is none.</summary>
    internal static int ReadPrefix(ReadOnlySpan<byte> text, out double value)
    {
        var sign = text.Length > 0 && text[0] is (byte)'-' or (byte)'+' ? 1 : 0;
        var rest = text[sign..];
        var length = HexFloat.ReadPrefix(rest, out var hexadecimal);
        if (length > 0)
        {
            value = hexadecimal.ToDouble(out _);
        }
        else if (rest.Length > 0 && !IsDigit(rest[0]) && rest[0] != '.')
        {
            length = ReadName(rest, out value);
        }
        else
        {
            length = DecimalLength(rest);
            value = 0;
            _ = length > 0 && double.TryParse(
                rest[..length], NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out value);
        }

        value = sign == 1 && text[0] == '-' ? -value : value;
        return length == 0 ? 0 : length + sign;
    }

    private static int DecimalLength(ReadOnlySpan<byte> text)
    {
        var i = DigitsFrom(text, 0);
        var digits = i;
        if (i < text.Length && text[i] == '.')
        {
            i = DigitsFrom(text, i + 1);
            digits = i - 1;
        }

        if (digits == 0)
        {
            return 0;
        }

        if (i + 1 < text.Length && (text[i] | 0x20) == 'e')
        {
            var exponent = text[i + 1] is (byte)'+' or (byte)'-' ? i + 2 : i + 1;
            var end = DigitsFrom(text, exponent);
            i = end > exponent ? end : i;
        }

        return i;
    }

    private static int DigitsFrom(ReadOnlySpan<byte> text, int i)
    {
        while (i < text.Length && IsDigit(text[i]))
        {
            i++;
        }

        return i;
    }

    // That of .NET is negative, which shows when it is printed.
    private static readonly double NotANumber = BitConverter.UInt64BitsToDouble(0x7FF8000000000000);

    private static int ReadName(ReadOnlySpan<byte> text, out double value)
    {
        Span<char> name = stackalloc char[8];
        var length = Encoding.Latin1.GetChars(text[..Math.Min(text.Length, 8)], name);
        ReadOnlySpan<char> start = name[..length];
        value = start.StartsWith("nan", StringComparison.OrdinalIgnoreCase) ? NotANumber : double.PositiveInfinity;
        return double.IsNaN(value) ? 3 + PayloadLength(text[3..])
            : start.StartsWith("infinity", StringComparison.OrdinalIgnoreCase) ? 8
            : start.StartsWith("inf", StringComparison.OrdinalIgnoreCase) ? 3 : 0;
    }

    // strtod also accepts "nan(abc_1)".
    private static int PayloadLength(ReadOnlySpan<byte> text)
    {
        var end = 1;
        while (end < text.Length && (char.IsAsciiLetterOrDigit((char)text[end]) || text[end] == '_'))
        {
            end++;
        }

        return text.StartsWith((byte)'(') && end < text.Length && text[end] == ')' ? end + 1 : 0;
    }

    private static bool IsDigit(byte c) => c is >= (byte)'0' and <= (byte)'9';

    internal static int HexDigit(byte c) => c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10;

    internal static bool IsSpace(byte c) => c is (byte)' ' or >= 9 and <= 13;
}
