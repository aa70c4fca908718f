namespace Holdfast.Redis;

/// <summary>A number such as <c>0x1.8p3</c>, without a sign. Its value is the mantissa times 2 to the power of the exponent.</summary>
public readonly record struct HexFloat(UInt128 Mantissa, int Exponent)
{
    // More than any format's precision. Further digits only set the lowest bit, which is enough for rounding.
    private const int MantissaBits = 120;

    // Far outside every format's range.
    private const int MaxExponent = 1 << 20;

    private const int DoublePrecision = 53;
    private const int MinDoubleExponent = -1_074;

    /// <summary>Reads a text that is such a number and nothing else.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out HexFloat number) =>
        ReadPrefix(text, out number) is > 0 and var length && length == text.Length;

    /// <summary>Reads the number that a text begins with, as C's <c>strtod</c> does. Returns its length, or 0 if there is none.</summary>
    public static int ReadPrefix(ReadOnlySpan<byte> text, out HexFloat number)
    {
        number = default;
        if (text is not [(byte)'0', (byte)'x' or (byte)'X', ..])
        {
            return 0;
        }

        (int length, long exponent) = (2, 0);
        UInt128 mantissa = 0;
        (bool hasPoint, bool hasDigit) = (false, false);
        for (; length < text.Length && (text[length] == '.' ? !hasPoint : char.IsAsciiHexDigit((char)text[length])); length++)
        {
            byte digit = text[length];
            if (digit == '.')
            {
                hasPoint = true;
                continue;
            }

            uint value = (uint)(digit <= '9' ? digit - '0' : (digit | 0x20) - 'a' + 10);
            bool isFull = mantissa >> (MantissaBits - 4) != 0;
            mantissa = isFull ? mantissa | Math.Min(value, 1) : (mantissa << 4) | value;
            exponent += (isFull ? 4 : 0) - (hasPoint ? 4 : 0);
            hasDigit = true;
        }

        if (text[length..] is [(byte)'p' or (byte)'P', .. var rest])
        {
            int sign = rest is [(byte)'-' or (byte)'+', ..] ? 1 : 0;
            int end = rest[sign..].IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 0 and var digits ? sign + digits : rest.Length;
            if (TryParseExponent(rest[..end], out long power))
            {
                (length, exponent) = (length + 1 + end, exponent + power);
            }
        }

        number = new HexFloat(mantissa, mantissa == 0 ? 0 : (int)Math.Clamp(exponent, -MaxExponent, MaxExponent));
        return hasDigit ? length : 0;
    }

    /// <summary>Reads a decimal exponent with an optional sign. A huge one is cut to a size that no digits before it can offset.</summary>
    public static bool TryParseExponent(ReadOnlySpan<byte> text, out long exponent)
    {
        exponent = 0;
        ReadOnlySpan<byte> digits = text is [(byte)'-' or (byte)'+', ..] ? text[1..] : text;
        if (digits.IsEmpty || digits.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
        {
            return false;
        }

        foreach (byte digit in digits)
        {
            exponent = Math.Min((exponent * 10) + digit - '0', 8L * int.MaxValue);
        }

        exponent = text[0] == '-' ? -exponent : exponent;
        return true;
    }

    /// <summary>The nearest double, which may be zero or infinite.</summary>
    public double ToDouble(out bool isExact)
    {
        HexFloat rounded = Round(DoublePrecision, MinDoubleExponent, out isExact);
        return Math.ScaleB((ulong)rounded.Mantissa, rounded.Exponent);
    }

    /// <summary>The nearest number with so many bits and at least this exponent. A tie goes to the even mantissa.</summary>
    public HexFloat Round(int precision, int minExponent, out bool isExact)
    {
        int bits = (int)UInt128.Log2(Mantissa) + 1;
        int dropped = Math.Clamp(Math.Max(bits - precision, minExponent - Exponent), 0, MantissaBits + 1);
        UInt128 kept = Mantissa >> dropped;
        UInt128 rest = Mantissa - (kept << dropped);
        int half = (rest << 1).CompareTo(UInt128.One << dropped);
        isExact = rest == 0;
        return new HexFloat(half > 0 || (half == 0 && UInt128.IsOddInteger(kept)) ? kept + 1 : kept, Exponent + dropped);
    }
}
