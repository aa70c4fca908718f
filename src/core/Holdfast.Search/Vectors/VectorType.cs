using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Search;

/// <summary>The type of a vector's numbers.</summary>
internal abstract class VectorType(string name, int bytes)
{
    public static readonly VectorType Float32 = new Of<float>("FLOAT32");
    public static readonly VectorType Float64 = new Of<double>("FLOAT64");

    private static readonly VectorType[] All =
        [Float32, Float64, new Of<Half>("FLOAT16"), new Of<BFloat16>("BFLOAT16"), new Of<sbyte>("INT8"), new Of<byte>("UINT8")];

    public string Name => name;

    /// <summary>The size of one number.</summary>
    public int Bytes => bytes;

    public static VectorType? Find(string name) => Array.Find(All, type => type.Name == name);

    /// <summary>Rounds a number to this type; false if it is an integer type that lacks the number.</summary>
    public abstract bool TryWrite(double number, Span<byte> output);

    public abstract void Read(ReadOnlySpan<byte> vector, Span<float> output);

    public abstract void Read(ReadOnlySpan<byte> vector, Span<double> output);

    private sealed class Of<T>(string name) : VectorType(name, Unsafe.SizeOf<T>())
        where T : unmanaged, INumberBase<T>
    {
        public override bool TryWrite(double number, Span<byte> output)
        {
            T rounded = T.CreateSaturating(number);
            MemoryMarshal.Write(output, rounded);
            return Bytes > 1 || double.CreateTruncating(rounded) == number;
        }

        public override void Read(ReadOnlySpan<byte> vector, Span<float> output) => Convert(MemoryMarshal.Cast<byte, T>(vector), output);

        public override void Read(ReadOnlySpan<byte> vector, Span<double> output) => Convert(MemoryMarshal.Cast<byte, T>(vector), output);

        private static void Convert<TWide>(ReadOnlySpan<T> numbers, Span<TWide> output)
            where TWide : unmanaged, INumberBase<TWide>
        {
            if (typeof(T) == typeof(TWide))
            {
                MemoryMarshal.Cast<T, TWide>(numbers).CopyTo(output);
                return;
            }

            for (int i = 0; i < numbers.Length; i++)
            {
                output[i] = TWide.CreateTruncating(numbers[i]);
            }
        }
    }
}
