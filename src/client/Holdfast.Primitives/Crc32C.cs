using System.Numerics;
using System.Runtime.InteropServices;

namespace Holdfast.Primitives;

/// <summary>
/// CRC-32C (Castagnoli), the checksum of every record and frame: the processor computes it. A finished checksum can be
/// passed back in to go on with more bytes.
/// </summary>
public static class Crc32C
{
    /// <summary>The checksum of <paramref name="data"/>, going on from <paramref name="seed"/>, an earlier checksum or 0.</summary>
    public static uint Compute(ReadOnlySpan<byte> data, uint seed = 0)
    {
        uint crc = ~seed;
        ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(data);
        int wordBytes = words.Length * sizeof(ulong);

        // Four words per step, because the loop takes more instructions than a word does.
        for (; words.Length >= 4; words = words[4..])
        {
            crc = BitOperations.Crc32C(BitOperations.Crc32C(crc, words[0]), words[1]);
            crc = BitOperations.Crc32C(BitOperations.Crc32C(crc, words[2]), words[3]);
        }

        foreach (ulong word in words)
        {
            crc = BitOperations.Crc32C(crc, word);
        }

        foreach (byte b in data[wordBytes..])
        {
            crc = BitOperations.Crc32C(crc, b);
        }

        return ~crc;
    }
}
