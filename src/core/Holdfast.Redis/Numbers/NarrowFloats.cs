using System.Globalization;

namespace Holdfast.Redis;

/// <summary>The types in which Redis 8.8 and later store the floats of a JSON array. The names are those of the option FPHA.</summary>
public enum FloatType : byte
{
    FP64,
    FP32,
    FP16,
    BF16,
}

/// <summary>The floats of a JSON array, as clients of Redis read them: the fewest digits that identify the stored value.</summary>
public static class NarrowFloats
{
    private const int MaxHalfDigits = 5;

    /// <summary>Rounds a number to a type. The text has a point or an exponent, or is <c>null</c> if the number isn't finite.</summary>
    public static string TextOf(double number, FloatType type)
    {
        number = Round(number, type);
        string text = type == FloatType.FP32
            ? ((float)number).ToString("R", CultureInfo.InvariantCulture)
            : (type == FloatType.FP64 ? number : Shorten(number, type)).ToString("R", CultureInfo.InvariantCulture);
        return !double.IsFinite(number) ? "null" : text.AsSpan().ContainsAny('.', 'E') ? text : text + ".0";
    }

    /// <summary>A bfloat16 is the upper half of a float.</summary>
    internal static float FromBFloat16(ushort bits) => BitConverter.UInt32BitsToSingle((uint)bits << 16);

    private static double Round(double number, FloatType type) => type switch
    {
        FloatType.FP32 => (float)number,
        FloatType.FP16 => (double)(Half)number,
        FloatType.BF16 when BitConverter.SingleToUInt32Bits((float)number) is var bits =>
            FromBFloat16((ushort)((bits + 0x7FFF + ((bits >> 16) & 1)) >> 16)),
        _ => number,
    };

    private static double Shorten(double number, FloatType type)
    {
        for (int digits = 1; digits <= MaxHalfDigits && double.IsFinite(number) && !double.IsInteger(number); digits++)
        {
            double scale = Math.Pow(10, digits - 1 - Math.Floor(Math.Log10(Math.Abs(number))));
            double rounded = Math.Round(number * scale, MidpointRounding.AwayFromZero) / scale;
            if (Round(rounded, type) == number)
            {
                return rounded;
            }
        }

        return number;
    }
}
