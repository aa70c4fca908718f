using System.Collections;

namespace Holdfast.Backup.Restoring;

/// <summary>A Bloom filter of keys. Its size is fixed, so false positives grow with the number of keys.</summary>
internal sealed class KeyFilter
{
    private const int BitsPerKey = 4;

    private static readonly int Bits = 8 * (int)Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32, 32 << 20);

    private BitArray? _bits;

    /// <summary>Adds a key.</summary>
    public void Add(ReadOnlySpan<byte> key)
    {
        _bits ??= new BitArray(Bits);
        for (int i = 0; i < BitsPerKey; i++)
        {
            _bits[IndexOf(key, i)] = true;
        }
    }

    /// <summary>False only if the key was not added. Thread-safe after the last <see cref="Add"/>.</summary>
    public bool MayContain(ReadOnlySpan<byte> key)
    {
        int found = 0;
        while (found < BitsPerKey && _bits?[IndexOf(key, found)] == true)
        {
            found++;
        }

        return found == BitsPerKey;
    }

    private static int IndexOf(ReadOnlySpan<byte> key, int seed)
    {
        var hash = default(HashCode);
        hash.Add(seed);
        hash.AddBytes(key);
        return (int)((uint)hash.ToHashCode() % (uint)Bits);
    }
}
