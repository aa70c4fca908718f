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
    public static Slot Of(ReadOnlySpan<byte> key, PartitionBy by = PartitionBy.Key) =>
        new((ushort)(Crc16(PartitionKey(key, by)) % Slot.Count));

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

    // Takes eight bytes per step ("slicing-by-8"), whose lookups don't depend on each other.
    internal static ushort Crc16(ReadOnlySpan<byte> data)
    {
        ReadOnlySpan<ushort> table = Table.AsSpan(0, 256 * SliceBytes);
        int crc = 0;
        for (; data.Length >= SliceBytes; data = data[SliceBytes..])
        {
            crc = table[0x700 + ((crc >> 8) ^ data[0])] ^ table[0x600 + ((crc & 0xFF) ^ data[1])] ^ table[0x500 + data[2]]
                ^ table[0x400 + data[3]] ^ table[0x300 + data[4]] ^ table[0x200 + data[5]] ^ table[0x100 + data[6]] ^ table[data[7]];
        }

        foreach (byte b in data)
        {
            crc = (ushort)(crc << 8) ^ table[(crc >> 8) ^ b];
        }

        return (ushort)crc;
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
