using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The keys that may differ from an index, each once, in the order of their changes.</summary>
internal sealed class DirtyKeys(IndexResources resources)
{
    private const int KeptCapacity = 1024;
    private const int BytesPerKey = 80;

    private readonly Queue<(Slot Slot, byte[] Key)> _order = new();
    private readonly HashSet<byte[]> _keys = new(BytesComparer.Instance);
    private byte[]? _newest;

    public int Count => _order.Count;

    public long Bytes { get; private set; }

    public IEnumerable<(Slot Slot, byte[] Key)> All => _order;

    public void Add(Record record)
    {
        // One change reports its key several times.
        if (!record.Key.SequenceEqual(_newest) && _keys.Add(_newest = record.Key.ToArray()))
        {
            _order.Enqueue((record.Slot, _newest));
            AddBytes(BytesPerKey + _newest.Length);
        }
    }

    public (Slot Slot, byte[] Key)? Take()
    {
        if (!_order.TryDequeue(out (Slot Slot, byte[] Key) oldest))
        {
            return null;
        }

        _newest = null;
        _keys.Remove(oldest.Key);
        AddBytes(-BytesPerKey - oldest.Key.Length);
        if (Count == 0 && _order.Capacity > KeptCapacity)
        {
            _order.TrimExcess();
            _keys.TrimExcess();
        }

        return oldest;
    }

    public void Clear()
    {
        while (Take() is not null)
        {
        }
    }

    private void AddBytes(long bytes) => (Bytes, resources.BacklogBytes) = (Bytes + bytes, resources.BacklogBytes + bytes);
}
