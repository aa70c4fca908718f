using System.Numerics;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>
/// How many different elements the registers of a HyperLogLog have seen, about: the estimator of Otmar Ertl, "New cardinality estimation
/// algorithms for HyperLogLog sketches" (arXiv:1702.01284), which Redis uses. Its sums, products and roots are exact in IEEE 754, so all processors
/// give the same.
/// </summary>
internal static class CardinalityEstimate
{
    private const int MaxRun = 64 - HyperLogLogFormat.IndexBits;
    private const int RunsPerPass = 4;
    private const double Alpha = 0.721347520444481703680;

    /// <summary>The estimate for registers, a byte each.</summary>
    public static long Of(ReadOnlySpan<byte> registers)
    {
        Span<int> counts = stackalloc int[64];
        counts.Clear();

        // Registers have about twenty different values, and a few vectorized passes beat a single scalar one.
        for (int run = 0, left = registers.Length; left > 0; run += RunsPerPass)
        {
            left -= Count(MemoryMarshal.Cast<byte, Vector<byte>>(registers), run, counts.Slice(run, RunsPerPass));
        }

        double all = HyperLogLogFormat.Registers;
        double sum = all * Tau((all - counts[MaxRun + 1]) / all);
        for (int run = MaxRun; run >= 1; run--)
        {
            sum = (sum + counts[run]) * 0.5;
        }

        sum += all * Sigma(counts[0] / all);
        return (long)Math.Round(Alpha * all * all / sum, MidpointRounding.AwayFromZero);
    }

    // Counts the registers that have each of four values, and returns the total.
    private static int Count(ReadOnlySpan<Vector<byte>> registers, int first, Span<int> counts)
    {
        // A lane counts in one byte.
        const int VectorsPerSum = 128;
        var offset = new Vector<byte>((byte)first);
        for (int start = 0; start < registers.Length; start += VectorsPerSum)
        {
            Vector<byte> zeros = default, ones = default, twos = default, threes = default;
            foreach (Vector<byte> vector in registers.Slice(start, VectorsPerSum))
            {
                // A match is -1.
                Vector<byte> values = vector - offset;
                zeros -= Vector.Equals(values, Vector<byte>.Zero);
                ones -= Vector.Equals(values, Vector<byte>.One);
                twos -= Vector.Equals(values, new Vector<byte>(2));
                threes -= Vector.Equals(values, new Vector<byte>(3));
            }

            counts[0] += Sum(zeros);
            counts[1] += Sum(ones);
            counts[2] += Sum(twos);
            counts[3] += Sum(threes);
        }

        return counts[0] + counts[1] + counts[2] + counts[3];

        static int Sum(Vector<byte> lanes) => Vector.Sum(Vector.WidenLower(lanes) + Vector.WidenUpper(lanes));
    }

    private static double Sigma(double x)
    {
        if (x == 1)
        {
            return double.PositiveInfinity;
        }

        double y = 1;
        double sum = x;
        for (double before = double.NaN; before != sum;)
        {
            x *= x;
            before = sum;
            sum += x * y;
            y += y;
        }

        return sum;
    }

    private static double Tau(double x)
    {
        if (x is 0 or 1)
        {
            return 0;
        }

        double y = 1;
        double sum = 1 - x;
        for (double before = double.NaN; before != sum;)
        {
            x = Math.Sqrt(x);
            before = sum;
            y *= 0.5;
            sum -= (1 - x) * (1 - x) * y;
        }

        return sum / 3;
    }
}
