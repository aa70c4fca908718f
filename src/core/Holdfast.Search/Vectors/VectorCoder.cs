using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Search;

/// <summary>
/// Rounds a vector to a <i>code</i> of one byte per number. A code knows how far it is from its vector, so two codes give a lower bound
/// for the distance of their vectors. Codes for the cosine are those of vectors of length 1.
/// </summary>
internal sealed class VectorCoder(VectorType type, int dimensions, DistanceMetric metric)
{
    private const int HeadBytes = 24;

    // Covers the rounding errors of exact distances, so that a bound also holds for the computed ones.
    private const double Tolerance = 1e-4;

    // L2 distances round only relative to themselves, so a code's error must cover just the rounding of its own products.
    private const double L2Tolerance = 2e-6;

    // Outside these lengths, exact distances may overflow or underflow.
    private const double MinLength = 1e-15;
    private const double MaxLength = 1e15;

    // Codes must be so many times further apart than their errors for their distance to be useful.
    private const int MinSignalToNoise = 4;

    public int Bytes { get; } = HeadBytes + ((dimensions + ByteProduct.Granularity - 1) & -ByteProduct.Granularity);

    /// <summary>The steps of comparing two codes, of which one isn't cached.</summary>
    public int Steps { get; } = 3 + (dimensions / 192);

    public int EncodeSteps => 8 + (dimensions / 4);

    public byte[] Encode(ReadOnlySpan<byte> vector)
    {
        byte[] code = new byte[Bytes];
        Encode(vector, code);
        return code;
    }

    public void Encode(ReadOnlySpan<byte> vector, Span<byte> code)
    {
        double[] rented = ArrayPool<double>.Shared.Rent(dimensions);
        Span<double> numbers = rented.AsSpan(0, dimensions);
        type.Read(vector, numbers);
        code.Clear();
        MemoryMarshal.Write(code, Round(numbers, code.Slice(HeadBytes, dimensions)));
        ArrayPool<double>.Shared.Return(rented);
    }

    /// <summary>A number that grows with the distance of two codes.</summary>
    public float Estimate(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        (float)(metric == DistanceMetric.IP ? -Product(left, right) : SquaredDistance(left, right));

    /// <summary>The vectors of two codes are at least so far apart.</summary>
    public double LowerBound(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        (Head x, Head y) = (HeadOf(left), HeadOf(right));
        if (float.IsInfinity(x.Error + y.Error))
        {
            return double.NegativeInfinity;
        }

        if (metric == DistanceMetric.IP)
        {
            double error = (x.Error * Math.Sqrt(y.Square)) + (y.Error * Math.Sqrt(x.Square)) + ((double)x.Error * y.Error);
            return 1 - Product(left, right) - error - Tolerance;
        }

        double least = Math.Max(0, Math.Sqrt(SquaredDistance(left, right)) - x.Error - y.Error);
        return metric == DistanceMetric.L2 ? least * least * (1 - Tolerance) : (least * least / 2) - Tolerance;
    }

    /// <summary>Whether two codes differ by little more than their errors.</summary>
    public bool AreAlike(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        Math.Sqrt(SquaredDistance(left, right)) <= MinSignalToNoise * ((double)HeadOf(left).Error + HeadOf(right).Error);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Head HeadOf(ReadOnlySpan<byte> code) => MemoryMarshal.Read<Head>(code);

    private Head Round(ReadOnlySpan<double> numbers, Span<byte> output)
    {
        (double min, double max) = VectorMath<double>.Range(numbers);
        double length = Math.Sqrt(VectorMath<double>.Product(numbers, numbers));
        if (!(length <= MaxLength) || (length < MinLength && (min != 0 || max != 0)))
        {
            // It is far from all other codes, and bounds nothing.
            return new Head(Square: MaxLength * MaxLength, Min: 0, Scale: 0, Error: float.PositiveInfinity, Sum: 0);
        }

        if (length == 0)
        {
            // The cosine distance of a zero vector is always 1, as if it had length 1 in a dimension of its own.
            return new Head(Square: metric == DistanceMetric.Cosine ? 1 : 0, Min: 0, Scale: 0, Error: 0, Sum: 0);
        }

        double factor = metric == DistanceMetric.Cosine ? 1 / length : 1;
        (float start, float scale) = ((float)(min * factor), (float)((max - min) * factor / byte.MaxValue));
        (double perStep, double square, double error, int sum) = (scale > 0 ? 1.0 / scale : 0, 0, 0, 0);
        for (int i = 0; i < numbers.Length; i++)
        {
            double offset = (numbers[i] * factor) - start;
            output[i] = (byte)Math.Clamp(double.ConvertToIntegerNative<int>((offset * perStep) + 0.5), 0, byte.MaxValue);
            double rounded = (double)scale * output[i];
            square += (start + rounded) * (start + rounded);
            error += (offset - rounded) * (offset - rounded);
            sum += output[i];
        }

        double slack = (metric == DistanceMetric.L2 ? L2Tolerance : Tolerance) * length * factor;
        return new Head(square, start, scale, (float)(Math.Sqrt(error) + slack), sum);
    }

    private double SquaredDistance(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        double.MaxNative(HeadOf(left).Square + HeadOf(right).Square - (2 * Product(left, right)), 0);

    private double Product(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        double bytes = ByteProduct.Of(left[HeadBytes..], right[HeadBytes..]);
        (Head x, Head y) = (HeadOf(left), HeadOf(right));
        return (x.Min * (((double)dimensions * y.Min) + ((double)y.Scale * y.Sum)))
            + (x.Scale * (((double)y.Min * x.Sum) + (y.Scale * bytes)));
    }

    /// <summary>A byte b stands for Min + b * Scale.</summary>
    /// <param name="Square">The squared length of those numbers.</param>
    /// <param name="Min">The number for byte 0.</param>
    /// <param name="Scale">The difference between the numbers for adjacent bytes.</param>
    /// <param name="Error">Their Euclidean distance from the vector, at most.</param>
    /// <param name="Sum">The sum of the bytes.</param>
    private readonly record struct Head(double Square, float Min, float Scale, float Error, int Sum);
}
