using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// When a key under each prefix of the indexes last changed. The history could show that too, but only for as long as the writes to all
/// other keys leave it short.
/// </summary>
internal sealed class PrefixChanges
{
    // A change is marked both before and after it gets its revision. So it counts as later than all, until the next search begins.
    private static readonly Revision Pending = new(ulong.MaxValue);

    private readonly PrefixTable<int> _prefixes;
    private readonly Revision[] _changed;
    private readonly List<int> _pending = [];

    /// <summary>Anything may have changed up to <paramref name="current"/>.</summary>
    public PrefixChanges(PrefixTable<int> prefixes, Revision current)
    {
        (_prefixes, _changed) = (prefixes, new Revision[prefixes.Count]);
        Array.Fill(_changed, current);
    }

    /// <summary>Notes a change under a match of the prefix table.</summary>
    public void Mark(int match)
    {
        if (_changed[match] != Pending)
        {
            _changed[match] = Pending;
            _pending.Add(match);
        }
    }

    /// <summary>A search reads this revision, which includes all changes so far.</summary>
    public void OnSearch(Revision current)
    {
        foreach (int match in _pending)
        {
            _changed[match] = current;
        }

        _pending.Clear();
    }

    /// <summary>Also true if no index has exactly this prefix.</summary>
    public bool MayHaveChanged(ReadOnlySpan<byte> prefix, Revision since)
    {
        bool isKnown = false;
        for (int match = _prefixes.First(prefix); match >= 0 && _prefixes.LengthOf(match) == prefix.Length; match = _prefixes.Next(match))
        {
            if (_changed[match] > since)
            {
                return true;
            }

            isKnown = true;
        }

        return !isKnown;
    }
}
