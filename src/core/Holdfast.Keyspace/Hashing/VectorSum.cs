using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Holdfast.Keyspace;

/// <summary>
/// Hashes four pieces of a value at once, with the result of <see cref="StateSum"/>. The native executable may not assume BMI2, and without
/// it .NET builds each 128-bit product from four small ones. SSE2 does that for two pieces in one instruction.
/// </summary>
internal static class VectorSum
{
    public const int Bytes = 4 * StateSum.PieceSize;

    private const int PairsPerPiece = StateSum.PieceSize / (2 * sizeof(ulong));

    public static bool IsSupported => Sse2.IsSupported;

    /// <summary>The checksum of the four pieces of a value that begin at <paramref name="start"/>.</summary>
    public static ulong Of(ulong keyHash, ReadOnlySpan<byte> value, int start)
    {
        ReadOnlySpan<Vector128<ulong>> pairs = MemoryMarshal.Cast<byte, Vector128<ulong>>(value.Slice(start, Bytes));
        Vector128<ulong> firstSeeds = SeedsAt(keyHash, start);
        Vector128<ulong> lastSeeds = SeedsAt(keyHash, start + (2 * StateSum.PieceSize));
        var mark = Vector128.Create(StateSum.PieceSize ^ StateSum.PieceMark);
        Vector128<ulong> first = Fold(mark, firstSeeds);
        Vector128<ulong> last = Fold(mark, lastSeeds);
        for (int i = 0; i < PairsPerPiece; i++)
        {
            first = Mix(first, firstSeeds, pairs[i], pairs[i + PairsPerPiece]);
            last = Mix(last, lastSeeds, pairs[i + (2 * PairsPerPiece)], pairs[i + (3 * PairsPerPiece)]);
        }

        return Vector128.Sum(Fold(first, firstSeeds) + Fold(last, lastSeeds));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<ulong> SeedsAt(ulong keyHash, int start) =>
        Vector128.Create(keyHash ^ (ulong)start, keyHash ^ (ulong)(start + StateSum.PieceSize));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<ulong> Mix(Vector128<ulong> states, Vector128<ulong> seeds, Vector128<ulong> one, Vector128<ulong> other) =>
        Fold(states ^ Sse2.UnpackLow(one, other), seeds ^ Sse2.UnpackHigh(one, other));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<ulong> Fold(Vector128<ulong> left, Vector128<ulong> right)
    {
        var lowHalf = Vector128.Create((ulong)uint.MaxValue);
        Vector128<uint> leftHigh = (left >>> 32).AsUInt32();
        Vector128<uint> rightHigh = (right >>> 32).AsUInt32();
        Vector128<ulong> lowest = Sse2.Multiply(left.AsUInt32(), right.AsUInt32());
        Vector128<ulong> carried = Sse2.Multiply(leftHigh, right.AsUInt32()) + (lowest >>> 32);
        Vector128<ulong> middle = Sse2.Multiply(left.AsUInt32(), rightHigh) + (carried & lowHalf);
        Vector128<ulong> high = Sse2.Multiply(leftHigh, rightHigh) + (carried >>> 32) + (middle >>> 32);
        return left ^ right ^ ((middle << 32) | (lowest & lowHalf)) ^ high;
    }
}
