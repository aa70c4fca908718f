using System.Buffers.Binary;
using System.Runtime.Intrinsics;

namespace Holdfast.Keyspace;

/// <summary>
/// A count of different elements as Redis keeps it in a string: 16,384 registers, each with the longest run of zeros among the hashes that
/// belong to it.
/// <code>
/// 0 "HYLL"   4 u8 form (0 dense, 1 sparse)   5 zeros   8 u64 the count when it was last taken, whose highest bit says: no more   16 registers
/// </code>
/// The dense form has 6 bits for each register; the sparse one has runs of equal registers (<see cref="RegisterRun"/>).
/// </summary>
internal static class HyperLogLogFormat
{
    public const int IndexBits = 14;
    public const int Registers = 1 << IndexBits;
    public const int HeaderBytes = 16;
    public const int DenseBytes = HeaderBytes + (Registers * 6 / 8);

    /// <summary>Redis' default for the longest sparse form.</summary>
    public const int MaxSparseBytes = 3000;

    private const int FormAt = 4;
    private const int CountAt = 8;
    private const byte Outdated = 0x80;

    /// <summary>One that has counted nothing.</summary>
    public static ReadOnlySpan<byte> Empty => [(byte)'H', (byte)'Y', (byte)'L', (byte)'L', 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x7f, 0xff];

    /// <summary>Whether a value has the form of one, though its runs may be wrong.</summary>
    public static bool IsOne(ReadOnlySpan<byte> value) =>
        value.Length >= HeaderBytes && value.StartsWith("HYLL"u8) && value[FormAt] <= 1 && (IsSparse(value) || value.Length == DenseBytes);

    /// <summary>Whether it is in the sparse form.</summary>
    public static bool IsSparse(ReadOnlySpan<byte> value) => value[FormAt] == 1;

    /// <summary>Raises registers, a byte each, to those of a value; false when its runs are wrong.</summary>
    public static bool TryMerge(ReadOnlySpan<byte> value, Span<byte> registers) =>
        IsSparse(value) ? TryMergeRuns(value[HeaderBytes..], registers) : MergeDense(value, registers);

    /// <summary>Writes registers in the dense form; the count stays.</summary>
    public static void WriteDense(ReadOnlySpan<byte> registers, Span<byte> value)
    {
        value[FormAt] = 0;
        Span<byte> packed = value[HeaderBytes..DenseBytes];
        for (int i = 0; i < Registers; i += 4)
        {
            int four = registers[i] | (registers[i + 1] << 6) | (registers[i + 2] << 12) | (registers[i + 3] << 18);
            int at = i / 4 * 3;
            packed[at] = (byte)four;
            packed[at + 1] = (byte)(four >> 8);
            packed[at + 2] = (byte)(four >> 16);
        }
    }

    /// <summary>Raises a register of the dense form; false when it is as high already.</summary>
    public static bool RaiseDense(Span<byte> value, int index, int count)
    {
        int at = HeaderBytes + (index / 4 * 3);
        int shift = index % 4 * 6;
        int four = value[at] | (value[at + 1] << 8) | (value[at + 2] << 16);
        if (((four >> shift) & 63) >= count)
        {
            return false;
        }

        four = (four & ~(63 << shift)) | (count << shift);
        value[at] = (byte)four;
        value[at + 1] = (byte)(four >> 8);
        value[at + 2] = (byte)(four >> 16);
        return true;
    }

    /// <summary>Says that the count has to be taken anew.</summary>
    public static void ForgetCount(Span<byte> value) => value[CountAt + 7] |= Outdated;

    /// <summary>The count that was taken last, unless the registers changed since.</summary>
    public static bool TryReadCount(ReadOnlySpan<byte> value, out long count)
    {
        count = BinaryPrimitives.ReadInt64LittleEndian(value[CountAt..]);
        return count >= 0;
    }

    private static bool TryMergeRuns(ReadOnlySpan<byte> runs, Span<byte> registers)
    {
        int index = 0;
        while (!runs.IsEmpty)
        {
            if (!RegisterRun.TryRead(runs, out RegisterRun run) || run.Length > Registers - index)
            {
                return false;
            }

            for (int i = index; i < index + run.Length && run.Value > 0; i++)
            {
                registers[i] = Math.Max(registers[i], (byte)run.Value);
            }

            index += run.Length;
            runs = runs[run.Bytes..];
        }

        return index == Registers;
    }

    private static bool MergeDense(ReadOnlySpan<byte> value, Span<byte> registers)
    {
        // Sixteen registers take twelve bytes. Each load starts four bytes early, so that the last one stays within the value.
        Vector128<byte> spread = Vector128.Create((byte)4, 5, 6, 6, 7, 8, 9, 9, 10, 11, 12, 12, 13, 14, 15, 15);
        for (int i = 0; i < Registers; i += Vector128<byte>.Count)
        {
            Vector128<uint> fours = Vector128.Shuffle(Vector128.Create(value[(HeaderBytes - 4 + (i / 4 * 3))..]), spread).AsUInt32();
            Vector128<uint> unpacked = (fours & Vector128.Create(0x3Fu))
                | ((fours << 2) & Vector128.Create(0x3F00u))
                | ((fours << 4) & Vector128.Create(0x3F_0000u))
                | ((fours << 6) & Vector128.Create(0x3F00_0000u));
            Vector128.Max(unpacked.AsByte(), Vector128.Create<byte>(registers[i..])).CopyTo(registers[i..]);
        }

        return true;
    }
}
