using Holdfast.Primitives;

namespace Holdfast.Resp.Replies;

/// <summary>
/// The keys of a connection's blocking pops that had spare elements, until a pop finds them empty. A pop on such a key needn't queue for
/// its turn. They are kept by name, because workers rotate or shuffle their queues.
/// </summary>
internal sealed class Backlogs
{
    private const int MaxKeys = 64;

    private readonly HashSet<byte[]> _keys = new(BytesComparer.Instance);

    /// <summary>The index of the first of these keys that has a backlog; null if none has.</summary>
    public int? FirstOf(IReadOnlyList<byte[]> keys)
    {
        for (int i = 0; i < keys.Count && _keys.Count > 0; i++)
        {
            if (_keys.Contains(keys[i]))
            {
                return i;
            }
        }

        return null;
    }

    /// <summary>Notes that a key has spare elements.</summary>
    public void Add(byte[] key)
    {
        if (_keys.Count == MaxKeys)
        {
            _keys.Clear();
        }

        _keys.Add(key);
    }

    /// <summary>Notes that so many of these keys, from the first, are empty.</summary>
    public void Remove(IReadOnlyList<byte[]> keys, int count) => _keys.ExceptWith(keys.Take(count));
}
