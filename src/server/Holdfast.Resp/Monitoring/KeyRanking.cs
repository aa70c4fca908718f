using System.Runtime.InteropServices;

namespace Holdfast.Resp.Monitoring;

/// <summary>
/// Sums an amount per key in bounded memory. When it is full, it drops the half with the lowest sums, so a key that is dropped and comes
/// back is undercounted.
/// </summary>
internal sealed class KeyRanking
{
    private const int MaxBytes = 4 << 20;
    private const int EntryBytes = 256;

    private Dictionary<string, long> _sums = [];
    private long _bytes;

    /// <summary>Adds an amount to a key's sum.</summary>
    public void Add(string key, long amount)
    {
        CollectionsMarshal.GetValueRefOrAddDefault(_sums, key, out bool exists) += amount;
        _bytes += exists ? 0 : SizeOf(key);
        if (_bytes > MaxBytes)
        {
            _sums = new(Top(_sums.Count / 2));
            _bytes = _sums.Keys.Sum(SizeOf);
        }
    }

    /// <summary>The keys with the highest sums, the highest first.</summary>
    public KeyValuePair<string, long>[] Top(int count) => [.. _sums.OrderByDescending(static entry => entry.Value).Take(count)];

    private static long SizeOf(string key) => EntryBytes + (sizeof(char) * key.Length);
}
