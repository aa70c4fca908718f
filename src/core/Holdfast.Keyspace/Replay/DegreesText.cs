using System.Globalization;
using System.Text;

namespace Holdfast.Keyspace;

/// <summary>Below level 18, results hold a coordinate as text with up to 17 decimals.</summary>
internal static class DegreesText
{
    private const int Decimals = 17;

    public static byte[] Format(double degrees)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(Math.Abs(degrees));
        int shift = 1075 - Math.Max((int)(bits >> 52), 1);
        UInt128 factor = 100_000_000_000_000_000;
        UInt128 exact = ((bits & ((1UL << 52) - 1)) | (bits >> 52 == 0 ? 0 : 1UL << 52)) * factor;
        UInt128 rounded = shift < 128 ? exact >> shift : 0;
        UInt128 rest = shift < 128 ? exact - (rounded << shift) : 0;
        UInt128 half = shift < 128 ? UInt128.One << (shift - 1) : UInt128.MaxValue;
        rounded += rest > half || (rest == half && UInt128.IsOddInteger(rounded)) ? UInt128.One : 0;
        string decimals = ((ulong)(rounded % factor)).ToString(CultureInfo.InvariantCulture).PadLeft(Decimals, '0').TrimEnd('0');
        string sign = degrees < 0 && rounded > 0 ? "-" : "";
        return Encoding.ASCII.GetBytes($"{sign}{(ulong)(rounded / factor)}{(decimals.Length == 0 ? "" : ".")}{decimals}");
    }
}
