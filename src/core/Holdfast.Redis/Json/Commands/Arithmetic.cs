using System.Globalization;
using System.Numerics;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Json;

/// <summary>Two integers give an integer, and all else a double. A result that doesn't fit is an error.</summary>
internal static class Arithmetic
{
    // Math.Pow differs between platforms, so powers are computed in fixed point, with so many bits after the point.
    private const int Bits = 192;
    private const int MantissaBits = 52;
    private const int MinExponent = -1022;
    private const int SimpleSteps = 20;
    private const int PowerSteps = 5_000;

    private static readonly BigInteger One = BigInteger.One << Bits;
    private static readonly BigInteger LogOfTwo = Logarithm(2 * One);

    public static byte[] Calculate(Function function, byte[] value, byte[] operand, Budget budget)
    {
        if (JsonText.KindOf(operand) != JsonKind.Number)
        {
            throw new DocumentException("bad input number");
        }

        bool isPower = function == Function.JsonNumPowBy;
        budget.Meter(isPower ? PowerSteps : SimpleSteps);
        if (JsonNumber.TryGetInteger(value, out long left) && JsonNumber.TryGetInteger(operand, out long right) && !(isPower && right < 0))
        {
            // Above 64, only the parity of an exponent matters: the result overflows unless the base is -1, 0 or 1.
            BigInteger exact = isPower ? BigInteger.Pow(left, (int)Math.Min(right, 64 + (right % 2)))
                : function == Function.JsonNumIncrBy ? (BigInteger)left + right
                : (BigInteger)left * right;
            return exact >= long.MinValue && exact <= long.MaxValue
                ? Encoding.ASCII.GetBytes(((long)exact).ToString(CultureInfo.InvariantCulture))
                : throw new DocumentException("numeric overflow");
        }

        (double x, double y) = (JsonNumber.ToDouble(value), JsonNumber.ToDouble(operand));
        double result = isPower ? Power(x, y) : function == Function.JsonNumIncrBy ? x + y : x * y;
        TextBuffer text = budget.NewText(JsonNumber.MaxBytes);
        JsonNumber.Write(double.IsFinite(result) ? result : throw new DocumentException("result is not a number"), text);
        return text.Finish();
    }

    private static double Power(double x, double y)
    {
        if (x == 0 || y == 0)
        {
            return y == 0 ? 1 : y > 0 ? 0 : double.NaN;
        }

        if (x < 0)
        {
            return !double.IsInteger(y) ? double.NaN : double.IsOddInteger(y) ? -Power(-x, y) : Power(-x, y);
        }

        int scale = Math.ILogB(x);
        BigInteger logarithm = ((Logarithm(ToFixed(Math.ScaleB(x, -scale))) + (scale * LogOfTwo)) * ToFixed(y)) >> Bits;
        (BigInteger twos, BigInteger rest) = BigInteger.DivRem(logarithm, LogOfTwo);
        (twos, rest) = rest < 0 ? (twos - 1, rest + LogOfTwo) : (twos, rest);
        int exponent = (int)BigInteger.Clamp(twos, 2 * MinExponent, -2 * MinExponent);
        int dropped = Bits - MantissaBits + Math.Max(0, MinExponent - exponent);

        // The last bits are inexact. Rounding them first lets a true tie go to the even neighbor.
        const int InexactBits = Bits / 2;
        long mantissa = (long)Round(Round(Exponential(rest), InexactBits), dropped - InexactBits);
        return Math.ScaleB(mantissa, exponent + dropped - Bits);
    }

    private static BigInteger Round(BigInteger number, int dropped) =>
        (number + (BigInteger.One << (dropped - 1)) - ((number >> dropped).IsEven ? 1 : 0)) >> dropped;

    private static BigInteger ToFixed(double number) =>
        new BigInteger(Math.ScaleB(number, MantissaBits - Math.ILogB(number))) << (Bits - MantissaBits + Math.ILogB(number));

    // For numbers from 1 to 2, as 2 artanh((x - 1) / (x + 1)).
    private static BigInteger Logarithm(BigInteger number)
    {
        BigInteger term = ((number - One) << Bits) / (number + One);
        (BigInteger square, BigInteger sum) = ((term * term) >> Bits, 0);
        for (int i = 1; !term.IsZero; i += 2)
        {
            (sum, term) = (sum + (term / i), (term * square) >> Bits);
        }

        return 2 * sum;
    }

    private static BigInteger Exponential(BigInteger number)
    {
        (BigInteger sum, BigInteger term) = (0, One);
        for (int i = 1; !term.IsZero; i++)
        {
            (sum, term) = (sum + term, ((term * number) >> Bits) / i);
        }

        return sum;
    }
}
