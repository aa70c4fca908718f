using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Sine, cosine and arc sine with the same bits on every processor and system, which those of .NET don't promise. Off by less than one unit
/// in the last place.
/// </summary>
/// <remarks>
/// The algorithms and their coefficients are those of fdlibm, rewritten in C#. Its notice:
/// <code>
/// ====================================================
/// Copyright (C) 1993 by Sun Microsystems, Inc. All rights reserved.
///
/// Developed at SunPro, a Sun Microsystems, Inc. business.
/// Permission to use, copy, modify, and distribute this
/// software is freely granted, provided that this notice
/// is preserved.
/// ====================================================
/// </code>
/// </remarks>
internal static class PortableMath
{
    /// <summary>The largest angle, in radians, so that a quarter's multiple is exact.</summary>
    public const double MaxAngle = 100_000;

    // Below it a function is its argument.
    private const double Tiny = 1.0 / (1 << 27);

    private const double QuarterInverse = 6.36619772367581382433e-01;

    // Half of pi in parts of 33 bits, and what is left after each.
    private const double Quarter1 = 1.57079632673412561417e+00;
    private const double Quarter1Rest = 6.07710050650619224932e-11;
    private const double Quarter2 = 6.07710050630396597660e-11;
    private const double Quarter2Rest = 2.02226624879595063154e-21;
    private const double Quarter3 = 2.02226624871116645580e-21;
    private const double Quarter3Rest = 8.47842766036889956997e-32;

    private const double HalfPiHigh = 1.57079632679489655800e+00;
    private const double HalfPiLow = 6.12323399573676603587e-17;
    private const double QuarterPiHigh = 7.85398163397448278999e-01;

    /// <summary>The sine of an angle in radians.</summary>
    public static double Sin(double angle)
    {
        int quarter = Reduce(angle, out double rest, out double restLow);
        return quarter switch
        {
            0 => SinNearZero(rest, restLow),
            1 => CosNearZero(rest, restLow),
            2 => -SinNearZero(rest, restLow),
            _ => -CosNearZero(rest, restLow),
        };
    }

    /// <summary>The cosine of an angle in radians.</summary>
    public static double Cos(double angle)
    {
        int quarter = Reduce(angle, out double rest, out double restLow);
        return quarter switch
        {
            0 => CosNearZero(rest, restLow),
            1 => -SinNearZero(rest, restLow),
            2 => -CosNearZero(rest, restLow),
            _ => SinNearZero(rest, restLow),
        };
    }

    /// <summary>The angle from 0 to a quarter turn that has a sine, which is from 0 to 1.</summary>
    public static double Asin(double sine)
    {
        Invariant.Require(sine is >= 0 and <= 1, "a sine is taken of a distance");
        if (sine < 0.5)
        {
            return sine < Tiny ? sine : sine + (sine * AsinRatio(sine * sine));
        }

        double half = (1 - sine) * 0.5;
        double ratio = AsinRatio(half);
        double root = Math.Sqrt(half);
        if (sine >= 0.975)
        {
            return HalfPiHigh - ((2 * (root + (root * ratio))) - HalfPiLow);
        }

        double high = BitConverter.UInt64BitsToDouble(BitConverter.DoubleToUInt64Bits(root) & 0xffff_ffff_0000_0000);
        double low = (half - (high * high)) / (root + high);
        double correction = (2 * root * ratio) - (HalfPiLow - (2 * low));
        return QuarterPiHigh - (correction - (QuarterPiHigh - (2 * high)));
    }

    // Takes away quarter turns: how many, of four, and what is left, in two parts.
    private static int Reduce(double angle, out double rest, out double restLow)
    {
        Invariant.Require(Math.Abs(angle) <= MaxAngle, "an angle on the earth is at most some turns");
        if (Math.Abs(angle) <= QuarterPiHigh)
        {
            (rest, restLow) = (angle, 0);
            return 0;
        }

        double turns = Math.Round(angle * QuarterInverse);
        double near = angle - (turns * Quarter1);
        double left = turns * Quarter1Rest;
        rest = near - left;
        if (LostBits(angle, rest) > 16)
        {
            (near, left) = Next(near, turns, Quarter2, Quarter2Rest);
            rest = near - left;
            if (LostBits(angle, rest) > 49)
            {
                (near, left) = Next(near, turns, Quarter3, Quarter3Rest);
                rest = near - left;
            }
        }

        restLow = near - rest - left;
        return (int)turns & 3;
    }

    private static (double Near, double Left) Next(double before, double turns, double part, double partRest)
    {
        double taken = turns * part;
        double near = before - taken;
        return (near, (turns * partRest) - (before - near - taken));
    }

    private static int LostBits(double from, double to) => ExponentOf(from) - ExponentOf(to);

    private static int ExponentOf(double value) => (int)(BitConverter.DoubleToUInt64Bits(value) >> 52) & 0x7ff;

    // Up to an eighth of a turn.
    private static double SinNearZero(double x, double low)
    {
        if (Math.Abs(x) < Tiny)
        {
            return x;
        }

        double z = x * x;
        double v = z * x;
        double r = 8.33333333332248946124e-03 + (z * (-1.98412698298579493134e-04
            + (z * (2.75573137070700676789e-06 + (z * (-2.50507602534068634195e-08 + (z * 1.58969099521155010221e-10)))))));
        const double First = -1.66666666666666324348e-01;
        return low == 0 ? x + (v * (First + (z * r))) : x - ((z * ((0.5 * low) - (v * r))) - low - (v * First));
    }

    private static double CosNearZero(double x, double low)
    {
        double z = x * x;
        double r = z * (4.16666666666666019037e-02 + (z * (-1.38888888888741095749e-03 + (z * (2.48015872894767294178e-05
            + (z * (-2.75573143513906633035e-07 + (z * (2.08757232129817482790e-09 + (z * -1.13596475577881948265e-11))))))))));
        double half = 0.5 * z;
        double near = 1 - half;
        return near + ((1 - near - half) + ((z * r) - (x * low)));
    }

    private static double AsinRatio(double t)
    {
        double p = t * (1.66666666666666657415e-01 + (t * (-3.25565818622400915405e-01 + (t * (2.01212532134862925881e-01
            + (t * (-4.00555345006794114027e-02 + (t * (7.91534994289814532176e-04 + (t * 3.47933107596021167570e-05))))))))));
        double q = 1 + (t * (-2.40339491173441421878e+00 + (t * (2.02094576023350569471e+00
            + (t * (-6.88283971605453293030e-01 + (t * 7.70381505559019352791e-02)))))));
        return p / q;
    }
}
