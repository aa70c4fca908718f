using Holdfast.Primitives;

namespace Holdfast.Resp.Tracking;

/// <summary>Which clients may have cached which keys. As in Redis, a name stands for that key in all databases.</summary>
internal sealed class KeyTable
{
    private const int KeyBytes = 200;
    private const int ItemBytes = 64;

    private long _nameBytes;
    private Dictionary<byte[], TrackedKey> _byName = new(BytesComparer.Instance);
    private LinkedList<TrackedKey> _byAge = new();

    /// <summary>How many keys it has.</summary>
    public int Count => _byName.Count;

    /// <summary>How many pairs of a key and a client there are.</summary>
    public long Items { get; private set; }

    /// <summary>About the memory that it takes.</summary>
    public long Bytes => _nameBytes + (Count * (long)KeyBytes) + (Items * ItemBytes);

    /// <summary>The key that has been here longest, of which there must be one.</summary>
    public TrackedKey Oldest => _byAge.First!.Value;

    /// <summary>The key of a name; null when nobody has cached it.</summary>
    public TrackedKey? Find(ReadOnlySpan<byte> name) => _byName.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out TrackedKey? key) ? key : null;

    /// <summary>Notes that a client reads a key.</summary>
    public TrackedKey Add(ReadOnlySpan<byte> name, TrackingClient client)
    {
        if (Find(name) is not { } key)
        {
            key = new TrackedKey(name.ToArray());
            _byName.Add(key.Name, key);
            _nameBytes += name.Length;
            key.Place = _byAge.AddLast(key);
        }

        Items += key.Add(client) ? 1 : 0;
        return key;
    }

    /// <summary>Notes that a client no longer has a key.</summary>
    public void Remove(TrackedKey key, TrackingClient client)
    {
        Items -= key.Remove(client) ? 1 : 0;
        if (key.IsUnread)
        {
            _nameBytes -= _byName.Remove(key.Name) ? key.Name.Length : 0;
            _byAge.Remove(key.Place!);
        }
    }

    /// <summary>Forgets all keys, and gives their memory back.</summary>
    public void Clear() => (_byName, _byAge, Items, _nameBytes) = (new(BytesComparer.Instance), new(), 0, 0);
}

/// <summary>A key that clients may have cached. Most have one reader, which needs no set.</summary>
internal sealed class TrackedKey(byte[] name)
{
    private TrackingClient? _one;
    private HashSet<TrackingClient>? _others;

    /// <summary>Its name, without a database.</summary>
    public byte[] Name => name;

    /// <summary>Its place among the table's keys by age.</summary>
    public LinkedListNode<TrackedKey>? Place { get; set; }

    /// <summary>Whether it has no readers.</summary>
    public bool IsUnread => _one is null && _others is not { Count: > 0 };

    /// <summary>A copy of its readers.</summary>
    public TrackingClient[] Readers => _one is null ? [.. _others ?? []] : _others is null ? [_one] : [_one, .. _others];

    /// <summary>Adds a reader; false when it is there.</summary>
    public bool Add(TrackingClient client)
    {
        if (IsUnread)
        {
            _one = client;
            return true;
        }

        return _one != client && (_others ??= []).Add(client);
    }

    /// <summary>Removes a reader; false when it was none.</summary>
    public bool Remove(TrackingClient client)
    {
        if (_one == client)
        {
            _one = null;
            return true;
        }

        return _others?.Remove(client) ?? false;
    }
}
