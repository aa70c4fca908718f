using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>
/// From a key to its slot, as Redis Cluster does it: CRC-16/XMODEM of the partition key, modulo 16384. Data lies where this says,
/// so it never changes.
/// </summary>
public static class SlotHash
{
    private const int SliceBytes = 8;

    private static readonly ushort[] Table = MakeTable();

    /// <summary>The slot of a key.</summary>
    public static Slot Of(ReadOnlySpan<byte> key, PartitionBy by = PartitionBy.Key)
    {
        // For a short key, a separate search for a hash tag costs as much as the checksum.
        int crc = by == PartitionBy.Key ? Checksum(key, stopsAtBrace: true) : -1;
        return new((ushort)((uint)(crc >= 0 ? crc : Crc16(PartitionKey(key, by))) % Slot.Count));
    }

    /// <summary>The part of a key that is hashed.</summary>
    public static ReadOnlySpan<byte> PartitionKey(ReadOnlySpan<byte> key, PartitionBy by = PartitionBy.Key)
    {
        int open = key.IndexOf((byte)'{');
        if (open >= 0)
        {
            // Only the first brace counts, and the first that closes it: "{}{tag}" has no hash tag (Redis Cluster specification).
            ReadOnlySpan<byte> rest = key[(open + 1)..];
            int length = rest.IndexOf((byte)'}');
            if (length > 0)
            {
                return rest[..length];
            }
        }

        int level = by == PartitionBy.FirstLevel ? key.IndexOf((byte)'/') : -1;
        return level > 0 ? key[..level] : key;
    }

    internal static ushort Crc16(ReadOnlySpan<byte> data) => (ushort)Checksum(data, stopsAtBrace: false);

    // Takes eight bytes per step ("slicing-by-8"), whose lookups don't depend on each other. Leading zeros don't change the checksum, so
    // the first step takes the odd bytes. Returns -1 if it stops at an opening brace.
    private static int Checksum(ReadOnlySpan<byte> data, bool stopsAtBrace)
    {
        ReadOnlySpan<ushort> table = Table.AsSpan(0, 256 * SliceBytes);
        int taken = data.IsEmpty ? 0 : ((data.Length - 1) & (SliceBytes - 1)) + 1;
        ulong slice = ReadFirst(data, taken);
        for (int crc = 0; !(stopsAtBrace && HasBrace(slice)); taken += SliceBytes)
        {
            slice ^= (ulong)crc << 48;
            crc = table[0x700..][(byte)(slice >> 56)] ^ table[0x600..][(byte)(slice >> 48)] ^ table[0x500..][(byte)(slice >> 40)]
                ^ table[0x400..][(byte)(slice >> 32)] ^ table[0x300..][(byte)(slice >> 24)] ^ table[0x200..][(byte)(slice >> 16)]
                ^ table[0x100..][(byte)(slice >> 8)] ^ table[(byte)slice];
            if (taken == data.Length)
            {
                return crc;
            }

            slice = BinaryPrimitives.ReadUInt64BigEndian(data[taken..]);
        }

        return -1;
    }

    // The first bytes as a big-endian number. If there are fewer than eight, it takes them all, with reads that may overlap.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong ReadFirst(ReadOnlySpan<byte> data, int count) => data.Length switch
    {
        >= sizeof(ulong) => BinaryPrimitives.ReadUInt64BigEndian(data) >> (8 * (sizeof(ulong) - count)),
        >= sizeof(uint) => ((ulong)BinaryPrimitives.ReadUInt32BigEndian(data) << (8 * (count - sizeof(uint))))
            | BinaryPrimitives.ReadUInt32BigEndian(data[^sizeof(uint)..]),
        >= sizeof(ushort) => ((ulong)BinaryPrimitives.ReadUInt16BigEndian(data) << (8 * (count - sizeof(ushort)))) | data[^1],
        1 => data[0],
        _ => 0,
    };

    // The XOR turns braces into zeros, and only a zero byte starts a borrow that sets a high bit which was clear.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool HasBrace(ulong slice)
    {
        const ulong Ones = 0x0101_0101_0101_0101;
        ulong others = slice ^ ('{' * Ones);
        return ((others - Ones) & ~others & (0x80 * Ones)) != 0;
    }

    // Entry 256 * n + b is the checksum of the byte b followed by n zeros.
    private static ushort[] MakeTable()
    {
        const ushort Polynomial = 0x1021;
        var table = new ushort[256 * SliceBytes];
        for (int i = 0; i < table.Length; i++)
        {
            int crc = i < 256 ? i << 8 : table[i - 256];
            for (int bit = 0; bit < 8; bit++)
            {
                crc = (crc & 0x8000) != 0 ? (crc << 1) ^ Polynomial : crc << 1;
            }

            table[i] = (ushort)crc;
        }

        return table;
    }
}
