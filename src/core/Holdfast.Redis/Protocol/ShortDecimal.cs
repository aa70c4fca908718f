using System.Numerics;

namespace Holdfast.Redis;

/// <summary>A decimal number, <paramref name="Digits"/> times 10 to the <paramref name="Exponent"/>, that identifies a double.</summary>
/// <remarks>
/// This is Grisu2, from Loitsch, "Printing Floating-Point Numbers Quickly and Accurately with Integers" (2010), which Redis uses.
/// .NET always finds the shortest and closest digits. Grisu2 doesn't, so .NET's text would differ from Redis's for some numbers.
/// </remarks>
internal readonly record struct ShortDecimal(ulong Digits, int Exponent)
{
    private const int FractionBits = 52;
    private const int ExponentBias = 1075;

    // The powers of ten are 10^-348, 10^-340, and so on up to 10^340.
    private const int FirstPower = -348;
    private const int PowerStep = 8;
    private const int PowerCount = 87;

    // A scaled number has at most this many bits after the point, so that multiplying its fraction by 10 can't overflow.
    private const int MaxScaledFractionBits = 60;

    private static readonly (ulong Mantissa, int Exponent)[] Powers =
        [.. Enumerable.Range(0, PowerCount).Select(static index => PowerOfTen(FirstPower + (index * PowerStep)))];

    /// <summary>Converts a finite number above zero.</summary>
    public static ShortDecimal Of(double number)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(number);
        int biased = (int)(bits >> FractionBits);
        ulong fraction = bits & ((1UL << FractionBits) - 1);
        ulong mantissa = biased == 0 ? fraction : fraction | (1UL << FractionBits);

        // Everything closer than half the gap to a neighbor reads back as this number. Below a power of two, the gap is half as wide.
        int shift = BitOperations.LeadingZeroCount(mantissa);
        ulong exact = mantissa << shift;
        ulong above = 1UL << (shift - 1);
        ulong below = biased != 0 && fraction == 0 ? above / 2 : above;
        int exponent = Math.Max(biased, 1) - ExponentBias - shift;

        int index = FindPower(exponent);
        (ulong factor, int factorExponent) = Powers[index];

        // The products are rounded, so the interval shrinks by one unit at each end.
        ulong high = Multiply(exact + above, factor) - 1;
        ulong low = Multiply(exact - below, factor) + 1;
        ShortDecimal scaled = Shorten(high, high - low, high - Multiply(exact, factor), point: -(exponent + factorExponent + 64));
        return scaled with { Exponent = scaled.Exponent - (FirstPower + (index * PowerStep)) };
    }

    /// <summary>Drops as many digits of the interval's upper end as the interval allows, then moves toward the exact number.</summary>
    /// <param name="high">The upper end, as a fixed-point number.</param>
    /// <param name="width">The width of the interval.</param>
    /// <param name="distance">How far the exact number is below the upper end.</param>
    /// <param name="point">The number of bits after the point.</param>
    private static ShortDecimal Shorten(ulong high, ulong width, ulong distance, int point)
    {
        ulong unit = 1UL << point;
        (ulong digits, ulong rest, int exponent) = (high >> point, high & (unit - 1), 0);
        if (rest <= width)
        {
            for (; digits >= 10 && rest + (digits % 10 * unit) <= width; exponent++)
            {
                (digits, rest, unit) = (digits / 10, rest + (digits % 10 * unit), unit * 10);
            }
        }
        else
        {
            for (; rest >= width; exponent--)
            {
                (rest, width, distance) = (rest * 10, width * 10, distance * 10);
                (digits, rest) = ((digits * 10) + (rest >> point), rest & (unit - 1));
            }
        }

        while (rest < distance && width - rest >= unit && (rest + unit < distance || rest + unit - distance < distance - rest))
        {
            (digits, rest) = (digits - 1, rest + unit);
        }

        return new ShortDecimal(digits, exponent);
    }

    /// <summary>The index of the smallest power that leaves few enough bits after the point.</summary>
    private static int FindPower(int exponent)
    {
        // Consecutive powers are 26 or 27 bits apart, so this estimate is never too high.
        int least = -MaxScaledFractionBits - 64 - exponent;
        int index = (least - Powers[0].Exponent) / 27;
        while (Powers[index].Exponent < least)
        {
            index++;
        }

        return index;
    }

    private static ulong Multiply(ulong left, ulong right) => Math.BigMul(left, right, out ulong low) + (low >> 63);

    /// <summary>A power of ten as a mantissa of 64 bits, rounded to the nearest, and a binary exponent.</summary>
    private static (ulong Mantissa, int Exponent) PowerOfTen(int power)
    {
        const int ExtraBits = 1_300;
        BigInteger size = BigInteger.Pow(10, Math.Abs(power));
        BigInteger value = power < 0 ? (BigInteger.One << ExtraBits) / size : size << ExtraBits;
        int dropped = (int)value.GetBitLength() - 64;
        return ((ulong)(((value >> (dropped - 1)) + 1) >> 1), dropped - ExtraBits);
    }
}
