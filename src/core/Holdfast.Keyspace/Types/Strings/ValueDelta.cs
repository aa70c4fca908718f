using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Keyspace;

/// <summary>
/// What an edit overwrote in a string: segments, each an offset (u32), a length (u32), and the old bytes XOR the new ones. Deltas can be
/// reverted in any order. Snapshots hold them, so the format never changes.
/// </summary>
internal static class ValueDelta
{
    public const int SegmentHeadSize = 2 * sizeof(int);

    /// <summary>Adds a segment for bytes that are replaced by as many others.</summary>
    public static void Add(int offset, ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, IBufferWriter<byte> delta)
    {
        Span<byte> segment = delta.GetSpan(SegmentHeadSize + before.Length)[..(SegmentHeadSize + before.Length)];
        BinaryPrimitives.WriteInt32LittleEndian(segment, offset);
        BinaryPrimitives.WriteInt32LittleEndian(segment[sizeof(int)..], before.Length);
        before.CopyTo(segment[SegmentHeadSize..]);
        BitSpan.Combine(BitOperation.Xor, segment[SegmentHeadSize..], after);
        delta.Advance(segment.Length);
    }

    /// <summary>Takes an edit back. The value may be shorter than it was at the edit.</summary>
    public static void Revert(ReadOnlySpan<byte> delta, Span<byte> value)
    {
        while (TryRead(ref delta, out int offset, out ReadOnlySpan<byte> bytes))
        {
            if (offset < value.Length)
            {
                BitSpan.Combine(BitOperation.Xor, value[offset..], bytes[..Math.Min(bytes.Length, value.Length - offset)]);
            }
        }
    }

    /// <summary>Whether the bytes are whole segments, all within a value of that length.</summary>
    public static bool IsWellFormed(ReadOnlySpan<byte> delta, int valueLength)
    {
        while (TryRead(ref delta, out int offset, out ReadOnlySpan<byte> bytes))
        {
            if (offset < 0 || offset > valueLength - bytes.Length)
            {
                return false;
            }
        }

        return delta.IsEmpty;
    }

    private static bool TryRead(scoped ref ReadOnlySpan<byte> delta, out int offset, out ReadOnlySpan<byte> bytes)
    {
        int length = delta.Length < SegmentHeadSize ? -1 : BinaryPrimitives.ReadInt32LittleEndian(delta[sizeof(int)..]);
        if (length < 0 || length > delta.Length - SegmentHeadSize)
        {
            offset = 0;
            bytes = default;
            return false;
        }

        offset = BinaryPrimitives.ReadInt32LittleEndian(delta);
        bytes = delta.Slice(SegmentHeadSize, length);
        delta = delta[(SegmentHeadSize + length)..];
        return true;
    }
}
