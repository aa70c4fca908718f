using System.Globalization;
using System.Numerics;
using System.Text;

namespace Holdfast.Redis;

/// <summary>
/// A floating-point number with 64 bits of precision, as Redis adds with on x86-64, in integers alone: so all replicas get the same, on
/// any processor. The value is the mantissa times 2 to the power of the exponent.
/// </summary>
public readonly struct LongDouble
{
    private const int Precision = 64;
    private const int MaxExponent = 16_384;
    private const int MinExponent = -16_445;
    private const int Decimals = 17;

    /// <summary>No text of Redis's is longer, and no exponent with more digits is in range.</summary>
    private const int MaxText = 5 * 1024;

    // To be read, and to make every sum one that is out of range.
    private static readonly LongDouble Infinity = new(BigInteger.One, MaxExponent + 1);

    private static readonly BigInteger DecimalsFactor = BigInteger.Pow(10, Decimals);

    private readonly BigInteger _mantissa;
    private readonly int _exponent;

    private LongDouble(BigInteger mantissa, int exponent)
    {
        _mantissa = mantissa;
        _exponent = exponent;
    }

    /// <summary>The highest finite number.</summary>
    public static LongDouble MaxValue => new(ulong.MaxValue, MaxExponent - Precision);

    /// <summary>The number with the opposite sign.</summary>
    public LongDouble Negated => new(-_mantissa, _exponent);

    /// <summary>Whether it is below zero.</summary>
    public bool IsNegative => _mantissa.Sign < 0;

    /// <summary>Whether it was read from a word for infinity.</summary>
    public bool IsInfinite => _exponent > MaxExponent;

    /// <summary>Reads a number as C's <c>strtold</c> does; false when the text is none, or out of range.</summary>
    /// <param name="text">The text.</param>
    /// <param name="isLegacy">Selects the rules below feature level 18, which have no hexadecimal numbers.</param>
    /// <param name="number">The number.</param>
    public static bool TryParse(ReadOnlySpan<byte> text, bool isLegacy, out LongDouble number)
    {
        number = default;
        bool isNegative = text is [(byte)'-', ..];
        ReadOnlySpan<byte> rest = text is [(byte)'-' or (byte)'+', ..] ? text[1..] : text;
        if (Ascii.EqualsIgnoreCase(rest, "inf"u8) || Ascii.EqualsIgnoreCase(rest, "infinity"u8))
        {
            number = isNegative ? Infinity.Negated : Infinity;
            return true;
        }

        if (!isLegacy && text.Length < MaxText && HexFloat.TryParse(rest, out HexFloat exact))
        {
            HexFloat rounded = exact.Round(Precision, MinExponent, out bool isExact);
            BigInteger mantissa = rounded.Mantissa;
            bool isInRange = mantissa.IsZero ? isExact : mantissa.GetBitLength() + rounded.Exponent <= MaxExponent;
            number = isInRange ? new LongDouble(isNegative ? -mantissa : mantissa, rounded.Exponent) : default;
            return isInRange;
        }

        int end = rest.IndexOfAny((byte)'e', (byte)'E');
        long exponent = 0;
        if (text.Length >= MaxText || (end >= 0 && !HexFloat.TryParseExponent(rest[(end + 1)..], out exponent)))
        {
            return false;
        }

        ReadOnlySpan<byte> digits = end < 0 ? rest : rest[..end];
        int point = digits.IndexOf((byte)'.');
        if (point >= 0)
        {
            exponent -= digits.Length - point - 1;
            digits = (byte[])[.. digits[..point], .. digits[(point + 1)..]];
        }

        if (digits.IsEmpty || digits.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
        {
            return false;
        }

        var integer = BigInteger.Parse(Encoding.ASCII.GetString(digits), NumberStyles.None, CultureInfo.InvariantCulture);
        if (integer.IsZero)
        {
            return true;
        }

        if (Math.Abs(exponent) >= 2 * MaxText)
        {
            return false;
        }

        var power = BigInteger.Pow(10, (int)Math.Abs(exponent));
        if (TryRound(exponent < 0 ? integer : integer * power, exponent < 0 ? power : 1, isNegative, out number))
        {
            return true;
        }

        // A number above half of the smallest one rounds up to it.
        bool roundsUp = !isLegacy && BigInteger.Abs(number._mantissa).GetBitLength() + number._exponent == MinExponent;
        number = roundsUp ? new LongDouble(number._mantissa.Sign, MinExponent) : number;
        return roundsUp;
    }

    /// <summary>Adds two numbers; false when the sum is out of range.</summary>
    public static bool TryAdd(in LongDouble left, in LongDouble right, out LongDouble sum)
    {
        int exponent = Math.Min(left._exponent, right._exponent);
        if (Math.Max(left._exponent, right._exponent) > MaxExponent)
        {
            sum = default;
            return false;
        }

        BigInteger exact = (left._mantissa << (left._exponent - exponent)) + (right._mantissa << (right._exponent - exponent));
        sum = default;
        return exact.IsZero || TryRound(
            BigInteger.Abs(exact) << Math.Max(exponent, 0), BigInteger.One << Math.Max(-exponent, 0), exact.Sign < 0, out sum);
    }

    /// <summary>The product with a positive factor, rounded to this precision and then up to an integer.</summary>
    public BigInteger CeilingOfProduct(int factor)
    {
        _ = TryRound(BigInteger.Abs(_mantissa) * factor, BigInteger.One, IsNegative, out LongDouble product);

        // A shift by a negative count goes to the right, and rounds down.
        return -(-product._mantissa << (product._exponent + _exponent));
    }

    /// <summary>Whether it is greater than another number.</summary>
    public bool IsAbove(in LongDouble other)
    {
        int exponent = Math.Min(_exponent, other._exponent);
        return _mantissa << (_exponent - exponent) > other._mantissa << (other._exponent - exponent);
    }

    /// <summary>The number with up to 17 decimals, without zeros at the end.</summary>
    public override string ToString()
    {
        BigInteger scaled = BigInteger.Abs(_mantissa) * DecimalsFactor;
        scaled = _exponent >= 0 ? scaled << _exponent : DivideToEven(scaled, BigInteger.One << -_exponent);
        var whole = BigInteger.DivRem(scaled, DecimalsFactor, out BigInteger fraction);
        string decimals = fraction.ToString(CultureInfo.InvariantCulture).PadLeft(Decimals, '0').TrimEnd('0');
        string text = whole.ToString(CultureInfo.InvariantCulture) + (decimals.Length == 0 ? "" : "." + decimals);
        return _mantissa.Sign < 0 && !scaled.IsZero ? "-" + text : text;
    }

    // The nearest number to a positive fraction.
    private static bool TryRound(BigInteger numerator, BigInteger denominator, bool isNegative, out LongDouble number)
    {
        int exponent = (int)(numerator.GetBitLength() - denominator.GetBitLength()) - Precision;
        BigInteger mantissa = Scale(numerator, denominator, exponent);
        if (mantissa.GetBitLength() > Precision)
        {
            mantissa = Scale(numerator, denominator, ++exponent);
        }

        long magnitude = mantissa.GetBitLength() + exponent;
        number = new LongDouble(isNegative ? -mantissa : mantissa, exponent);
        return magnitude is <= MaxExponent and > MinExponent;
    }

    private static BigInteger Scale(BigInteger numerator, BigInteger denominator, int exponent) =>
        DivideToEven(numerator << Math.Max(-exponent, 0), denominator << Math.Max(exponent, 0));

    private static BigInteger DivideToEven(BigInteger numerator, BigInteger denominator)
    {
        var quotient = BigInteger.DivRem(numerator, denominator, out BigInteger rest);
        int half = (rest << 1).CompareTo(denominator);
        return half > 0 || (half == 0 && !quotient.IsEven) ? quotient + 1 : quotient;
    }
}
