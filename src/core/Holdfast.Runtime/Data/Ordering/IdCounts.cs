using System.Runtime.InteropServices;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>The ids of requests in flight. Requests whose replies are ignored can share an id.</summary>
internal sealed class IdCounts
{
    private readonly Dictionary<ulong, int> _counts = [];

    public int Count => _counts.Count;

    public void Add(ulong id) => CollectionsMarshal.GetValueRefOrAddDefault(_counts, id, out _)++;

    public bool TryRemove(ulong id)
    {
        if (_counts.Count == 0 || !_counts.Remove(id, out int count))
        {
            return false;
        }

        if (count > 1)
        {
            _counts.Add(id, count - 1);
        }

        return true;
    }
}
