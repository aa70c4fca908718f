namespace Holdfast.Keyspace;

/// <summary>Finds the prefixes of a key among many, with one binary search.</summary>
internal sealed class PrefixTable<T>
{
    // In the order of their bytes. A parent is the nearest earlier entry that is a prefix of this one, or -1.
    private readonly (byte[] Prefix, T Value, int Parent)[] _entries;

    public PrefixTable(IEnumerable<(byte[] Prefix, T Value)> entries)
    {
        _entries = [.. entries.Select(static entry => (entry.Prefix, entry.Value, -1))];
        Array.Sort(_entries, static (x, y) => x.Prefix.AsSpan().SequenceCompareTo(y.Prefix));
        for (int at = 0; at < _entries.Length; at++)
        {
            _entries[at].Parent = FindFrom(at - 1, _entries[at].Prefix);
        }
    }

    /// <summary>The matches are the numbers below this.</summary>
    public int Count => _entries.Length;

    public T this[int match] => _entries[match].Value;

    public int LengthOf(int match) => _entries[match].Prefix.Length;

    /// <summary>The match with the key's longest prefix; -1 if there is none.</summary>
    public int First(ReadOnlySpan<byte> key)
    {
        int low = 0;
        for (int high = _entries.Length; low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = key.SequenceCompareTo(_entries[middle].Prefix) >= 0 ? (middle + 1, high) : (low, middle);
        }

        // Whatever sorts between a key and one of its prefixes starts with that prefix too.
        return FindFrom(low - 1, key);
    }

    /// <summary>The match with the next shorter or an equal prefix; -1 if there is none.</summary>
    public int Next(int match) => _entries[match].Parent;

    private int FindFrom(int at, ReadOnlySpan<byte> key)
    {
        while (at >= 0 && !key.StartsWith(_entries[at].Prefix))
        {
            at = _entries[at].Parent;
        }

        return at;
    }
}
