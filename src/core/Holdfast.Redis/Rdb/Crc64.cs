using System.Buffers.Binary;

namespace Holdfast.Redis;

/// <summary>The checksum of RDB files and of dumped values: CRC-64 by the polynomial of Jones, from 0, reflected.</summary>
internal static class Crc64
{
    private const ulong Polynomial = 0x95ac9329ac4bc9b5;
    private const int Slices = 8;

    // A table for each of eight bytes, so that they are taken in one step.
    private static readonly ulong[] Tables = MakeTables();

    /// <summary>The checksum of bytes that follow those of another.</summary>
    public static ulong Of(ReadOnlySpan<byte> data, ulong before = 0)
    {
        ulong[] tables = Tables;
        ulong sum = before;
        for (; data.Length >= Slices; data = data[Slices..])
        {
            sum ^= BinaryPrimitives.ReadUInt64LittleEndian(data);
            sum = tables[(7 * 256) + (int)(sum & 255)] ^ tables[(6 * 256) + (int)((sum >> 8) & 255)]
                ^ tables[(5 * 256) + (int)((sum >> 16) & 255)] ^ tables[(4 * 256) + (int)((sum >> 24) & 255)]
                ^ tables[(3 * 256) + (int)((sum >> 32) & 255)] ^ tables[(2 * 256) + (int)((sum >> 40) & 255)]
                ^ tables[256 + (int)((sum >> 48) & 255)] ^ tables[(int)(sum >> 56)];
        }

        foreach (byte b in data)
        {
            sum = (sum >> 8) ^ tables[(int)((sum ^ b) & 255)];
        }

        return sum;
    }

    /// <summary>The checksum of bytes, with a report to the meter after each piece.</summary>
    public static ulong Metered(ReadOnlySpan<byte> data, Action<long>? meter)
    {
        ulong sum = 0;
        for (; data.Length > MeteredWriter.PieceBytes; data = data[MeteredWriter.PieceBytes..])
        {
            sum = Of(data[..MeteredWriter.PieceBytes], sum);
            meter?.Invoke(MeteredWriter.StepsFor(MeteredWriter.PieceBytes));
        }

        return Of(data, sum);
    }

    private static ulong[] MakeTables()
    {
        ulong[] tables = new ulong[Slices * 256];
        for (int i = 0; i < 256; i++)
        {
            ulong sum = (ulong)i;
            for (int bit = 0; bit < 8; bit++)
            {
                sum = (sum >> 1) ^ ((sum & 1) * Polynomial);
            }

            tables[i] = sum;
        }

        for (int i = 256; i < tables.Length; i++)
        {
            tables[i] = (tables[i - 256] >> 8) ^ tables[(int)(tables[i - 256] & 255)];
        }

        return tables;
    }
}
