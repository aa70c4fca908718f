using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Holdfast.Search;

/// <summary>The inner product of two arrays of bytes. It is exact, and so the same on all processors.</summary>
internal static class ByteProduct
{
    /// <summary>The length of the arrays must be a multiple of this.</summary>
    public const int Granularity = 16;

    public static int Of(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        ref ushort x = ref MemoryMarshal.GetReference(MemoryMarshal.Cast<byte, ushort>(left));
        ref ushort y = ref MemoryMarshal.GetReference(MemoryMarshal.Cast<byte, ushort>(right[..left.Length]));
        (nuint at, nuint pairs) = (0, (nuint)left.Length / 2);
        Vector128<int> sum = default;
        if (Avx2.IsSupported)
        {
            Vector256<int> wide = default;
            Vector256<ushort> wideLow = Vector256.Create((ushort)byte.MaxValue);
            for (; at + (nuint)Vector256<ushort>.Count <= pairs; at += (nuint)Vector256<ushort>.Count)
            {
                Vector256<ushort> a = Vector256.LoadUnsafe(ref x, at), b = Vector256.LoadUnsafe(ref y, at);
                wide += Avx2.MultiplyAddAdjacent((a & wideLow).AsInt16(), (b & wideLow).AsInt16())
                    + Avx2.MultiplyAddAdjacent((a >>> 8).AsInt16(), (b >>> 8).AsInt16());
            }

            sum = wide.GetLower() + wide.GetUpper();
        }

        Vector128<ushort> low = Vector128.Create((ushort)byte.MaxValue);
        for (; at < pairs; at += (nuint)Vector128<ushort>.Count)
        {
            Vector128<ushort> a = Vector128.LoadUnsafe(ref x, at), b = Vector128.LoadUnsafe(ref y, at);
            sum += Sse2.IsSupported
                ? Sse2.MultiplyAddAdjacent((a & low).AsInt16(), (b & low).AsInt16())
                    + Sse2.MultiplyAddAdjacent((a >>> 8).AsInt16(), (b >>> 8).AsInt16())
                : AddPairs(((a & low) * (b & low)).AsInt32()) + AddPairs(((a >>> 8) * (b >>> 8)).AsInt32());
        }

        return Vector128.Sum(sum);
    }

    private static Vector128<int> AddPairs(Vector128<int> pairs) => (pairs & Vector128.Create((int)ushort.MaxValue)) + (pairs >>> 16);
}
