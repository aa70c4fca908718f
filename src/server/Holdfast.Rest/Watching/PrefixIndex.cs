using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Watching;

/// <summary>
/// Who watches which prefix. Finding those that a key concerns takes one look-up for each distinct length of a prefix, however many watchers
/// there are. Used by one thread.
/// </summary>
internal sealed class PrefixIndex
{
    private readonly Dictionary<byte[], HashSet<WatchQueue>> _byPrefix = new(BytesComparer.Instance);
    private readonly Dictionary<byte[], HashSet<WatchQueue>>.AlternateLookup<ReadOnlySpan<byte>> _lookup;
    private readonly SortedDictionary<int, int> _prefixesOfLength = [];

    /// <summary>An empty index.</summary>
    public PrefixIndex() => _lookup = _byPrefix.GetAlternateLookup<ReadOnlySpan<byte>>();

    /// <summary>Adds one that is not there.</summary>
    public void Add(WatchQueue queue)
    {
        if (!_byPrefix.TryGetValue(queue.Prefix, out HashSet<WatchQueue>? queues))
        {
            queues = [];
            _byPrefix.Add(queue.Prefix, queues);
            _prefixesOfLength[queue.Prefix.Length] = _prefixesOfLength.GetValueOrDefault(queue.Prefix.Length) + 1;
        }

        queues.Add(queue);
    }

    /// <summary>Removes one; false when it is not there.</summary>
    public bool Remove(WatchQueue queue)
    {
        if (!_byPrefix.TryGetValue(queue.Prefix, out HashSet<WatchQueue>? queues) || !queues.Remove(queue))
        {
            return false;
        }

        if (queues.Count == 0)
        {
            _byPrefix.Remove(queue.Prefix);
            if (--_prefixesOfLength[queue.Prefix.Length] == 0)
            {
                _prefixesOfLength.Remove(queue.Prefix.Length);
            }
        }

        return true;
    }

    /// <summary>Adds to <paramref name="found"/> those whose prefix a changed key begins with, and who may see the change.</summary>
    public void Find(in ChangeItem change, List<WatchQueue> found)
    {
        ReadOnlySpan<byte> key = change.Key;
        foreach (int length in _prefixesOfLength.Keys)
        {
            if (length > key.Length)
            {
                return;
            }

            if (_lookup.TryGetValue(key[..length], out HashSet<WatchQueue>? queues))
            {
                foreach (WatchQueue queue in queues)
                {
                    if (queue.Rights.MayRead(change))
                    {
                        found.Add(queue);
                    }
                }
            }
        }
    }

    /// <summary>Adds all to <paramref name="found"/>.</summary>
    public void FindAll(List<WatchQueue> found)
    {
        foreach (HashSet<WatchQueue> queues in _byPrefix.Values)
        {
            found.AddRange(queues);
        }
    }
}
