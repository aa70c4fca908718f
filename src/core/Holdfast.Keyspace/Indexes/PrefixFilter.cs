using System.Buffers.Binary;

namespace Holdfast.Keyspace;

/// <summary>Rules out most keys that have none of some prefixes, in a time that doesn't depend on the number of prefixes.</summary>
internal sealed class PrefixFilter
{
    private const int HashBits = 12;
    private const int WordBits = 64;
    private const ulong GoldenRatio = 0x9E3779B97F4A7C15;

    private readonly ulong[] _hashes = new ulong[(1 << HashBits) / WordBits];
    private readonly int _shortest;

    public PrefixFilter(byte[][] prefixes)
    {
        _shortest = prefixes is [] ? int.MaxValue : prefixes.Min(static prefix => prefix.Length);
        foreach (byte[] prefix in prefixes)
        {
            int hash = HashOf(prefix.AsSpan(0, _shortest));
            _hashes[hash / WordBits] |= 1UL << hash;
        }
    }

    public static PrefixFilter Empty { get; } = new([]);

    public bool MayMatch(ReadOnlySpan<byte> key) =>
        key.Length >= _shortest && HashOf(key[.._shortest]) is var hash && (_hashes[hash / WordBits] & (1UL << hash)) != 0;

    // Only the last eight bytes count, because the keys of an application often start alike.
    private static int HashOf(ReadOnlySpan<byte> start)
    {
        ulong last = 0;
        if (start.Length >= sizeof(ulong))
        {
            last = BinaryPrimitives.ReadUInt64BigEndian(start[^sizeof(ulong)..]);
        }
        else
        {
            foreach (byte next in start)
            {
                last = (last << 8) | next;
            }
        }

        return (int)((last * GoldenRatio) >> (WordBits - HashBits));
    }
}
