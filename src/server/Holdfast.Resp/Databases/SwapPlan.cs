using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Databases;

/// <summary>The keys of the two databases of a SWAPDB, and the renames that swap them. A side is 0 or 1.</summary>
internal sealed class SwapPlan(int one, int other)
{
    /// <summary>Names that no client can see: there is no such database, and nobody sees the middle of the change.</summary>
    public static readonly byte[] Aside = [.. KeyDatabase.Others, .. "-:"u8];

    private readonly HashSet<byte[]>[] _names = [new(BytesComparer.Instance), new(BytesComparer.Instance)];

    /// <summary>The number of keys in both databases.</summary>
    public int Count => _names[0].Count + _names[1].Count;

    /// <summary>The names of the keys in both databases.</summary>
    public IEnumerable<byte[]> Names => _names[0].Concat(_names[1]);

    /// <summary>The error for databases with more than this many keys.</summary>
    public static string TooManyKeys(int maxKeys) =>
        FormattableString.Invariant($"ERR not-applied: SWAPDB supports at most {maxKeys} keys in both databases together");

    /// <summary>The database of a side.</summary>
    public int DatabaseOf(int side) => side == 0 ? one : other;

    /// <summary>Forgets all keys.</summary>
    public void Clear() => Array.ForEach(_names, static names => names.Clear());

    /// <summary>Adds the keys of a listing that are in the side's database.</summary>
    public void AddPage(int side, ReadOnlySpan<byte> page)
    {
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            if (KeyDatabase.Of(item.Key) == DatabaseOf(side))
            {
                _names[side].Add(KeyDatabase.NameOf(item.Key).ToArray());
            }
        }
    }

    /// <summary>The renames in their order. A name that exists in both databases takes three.</summary>
    public IEnumerable<(byte[] From, byte[] To)> Renames()
    {
        foreach (byte[] name in _names[0])
        {
            (byte[] first, byte[] second) = (KeyDatabase.KeyOf(one, name), KeyDatabase.KeyOf(other, name));
            if (_names[1].Contains(name))
            {
                byte[] aside = [.. Aside, .. name];
                yield return (first, aside);
                yield return (second, first);
                yield return (aside, second);
            }
            else
            {
                yield return (first, second);
            }
        }

        foreach (byte[] name in _names[1].Where(name => !_names[0].Contains(name)))
        {
            yield return (KeyDatabase.KeyOf(other, name), KeyDatabase.KeyOf(one, name));
        }
    }
}
