using System.Numerics;
using System.Runtime.InteropServices;

namespace Holdfast.Search;

public enum DistanceMetric : byte
{
    L2,
    IP,
    Cosine,
}

/// <summary>Distances with the processor's vector instructions. Their last bits may differ between processors.</summary>
internal static class VectorMath<T>
    where T : unmanaged, IFloatingPointIeee754<T>
{
    // Independent sums hide the latency of an addition.
    private const int Lanes = 4;
    private const int VectorsPerCheck = 4 * Lanes;

    /// <summary>Scales a vector to length 1, so that the cosine is a plain product. A zero vector stays as it is.</summary>
    public static void Normalize(Span<byte> vector)
    {
        Span<T> numbers = MemoryMarshal.Cast<byte, T>(vector);
        T length = T.Sqrt(Product(numbers, numbers));
        if (length > T.Zero)
        {
            foreach (ref Vector<T> part in MemoryMarshal.Cast<T, Vector<T>>(numbers[..TailOf(numbers)]))
            {
                part /= length;
            }

            foreach (ref T number in numbers[TailOf(numbers)..])
            {
                number /= length;
            }
        }
    }

    /// <summary>The least and the greatest number, unless one is NaN.</summary>
    public static (T Min, T Max) Range(ReadOnlySpan<T> numbers)
    {
        Vector<T> low = new(numbers[0]), high = low;
        foreach (Vector<T> part in MemoryMarshal.Cast<T, Vector<T>>(numbers[..TailOf(numbers)]))
        {
            (low, high) = (Vector.MinNative(low, part), Vector.MaxNative(high, part));
        }

        (T min, T max) = (numbers[0], numbers[0]);
        for (int i = 0; i < Vector<T>.Count; i++)
        {
            (min, max) = (T.Min(min, low[i]), T.Max(max, high[i]));
        }

        foreach (T number in numbers[TailOf(numbers)..])
        {
            (min, max) = (T.Min(min, number), T.Max(max, number));
        }

        return (min, max);
    }

    /// <summary>The distance, or any number above the bound if the distance is above it.</summary>
    public static double Distance(DistanceMetric metric, ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, double bound)
    {
        ReadOnlySpan<T> x = MemoryMarshal.Cast<byte, T>(left);
        ReadOnlySpan<T> y = MemoryMarshal.Cast<byte, T>(right);
        T distance = metric == DistanceMetric.L2 ? SquaredDistance(x, y, bound) : T.One - Product(x, y);
        return T.IsNaN(distance) ? double.PositiveInfinity : double.CreateTruncating(distance);
    }

    public static T Product(ReadOnlySpan<T> left, ReadOnlySpan<T> right)
    {
        ReadOnlySpan<Vector<T>> x = MemoryMarshal.Cast<T, Vector<T>>(left);
        ReadOnlySpan<Vector<T>> y = MemoryMarshal.Cast<T, Vector<T>>(right);
        Vector<T> a = default, b = default, c = default, d = default;
        for (; x.Length >= Lanes && y.Length >= Lanes; x = x[Lanes..], y = y[Lanes..])
        {
            (a, b, c, d) = (a + (x[0] * y[0]), b + (x[1] * y[1]), c + (x[2] * y[2]), d + (x[3] * y[3]));
        }

        T sum = Vector.Sum(a + b + c + d);
        for (int i = TailOf(left); i < left.Length; i++)
        {
            sum += left[i] * right[i];
        }

        return sum;
    }

    // Reading memory dominates, so it stops as soon as the bound is exceeded.
    private static T SquaredDistance(ReadOnlySpan<T> left, ReadOnlySpan<T> right, double bound)
    {
        ReadOnlySpan<Vector<T>> x = MemoryMarshal.Cast<T, Vector<T>>(left);
        ReadOnlySpan<Vector<T>> y = MemoryMarshal.Cast<T, Vector<T>>(right);
        Vector<T> a = default, b = default, c = default, d = default;
        for (; x.Length >= Lanes && y.Length >= Lanes; x = x[Lanes..], y = y[Lanes..])
        {
            (a, b, c, d) = (a + Square(x[0] - y[0]), b + Square(x[1] - y[1]), c + Square(x[2] - y[2]), d + Square(x[3] - y[3]));
            if (x.Length % VectorsPerCheck < Lanes && double.CreateTruncating(Vector.Sum(a + b + c + d)) > bound)
            {
                return T.PositiveInfinity;
            }
        }

        T sum = Vector.Sum(a + b + c + d);
        for (int i = TailOf(left); i < left.Length; i++)
        {
            sum += (left[i] - right[i]) * (left[i] - right[i]);
        }

        return sum;
    }

    private static Vector<T> Square(Vector<T> value) => value * value;

    private static int TailOf(ReadOnlySpan<T> numbers) => numbers.Length - (numbers.Length % (Lanes * Vector<T>.Count));
}
