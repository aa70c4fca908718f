using Holdfast.Primitives;
using Holdfast.Resp.PubSub;

namespace Holdfast.Resp.Tracking;

/// <summary>Which clients track which prefixes. Matching a key takes one look-up for each distinct length of a prefix.</summary>
internal sealed class PrefixTable
{
    private readonly Dictionary<byte[], HashSet<TrackingClient>> _clients = new(BytesComparer.Instance);
    private readonly SortedList<int, int> _prefixesOfLength = [];

    /// <summary>How many prefixes it has.</summary>
    public int Count => _clients.Count;

    /// <summary>About the memory that it and its clients take for the prefixes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds a client to a prefix.</summary>
    public void Add(byte[] prefix, TrackingClient client)
    {
        if (!_clients.TryGetValue(prefix, out HashSet<TrackingClient>? clients))
        {
            _clients.Add(prefix, clients = []);
            _prefixesOfLength[prefix.Length] = _prefixesOfLength.GetValueOrDefault(prefix.Length) + 1;
        }

        clients.Add(client);
        Bytes += SubscriptionMemory.BytesOf(prefix);
    }

    /// <summary>Removes a client from a prefix that it was added to.</summary>
    public void Remove(byte[] prefix, TrackingClient client)
    {
        HashSet<TrackingClient> clients = _clients[prefix];
        clients.Remove(client);
        Bytes -= SubscriptionMemory.BytesOf(prefix);
        if (clients.Count == 0 && _clients.Remove(prefix) && --_prefixesOfLength[prefix.Length] == 0)
        {
            _prefixesOfLength.Remove(prefix.Length);
        }
    }

    /// <summary>Adds the clients that track a name to <paramref name="found"/>.</summary>
    public void Find(ReadOnlySpan<byte> name, List<TrackingClient> found)
    {
        for (int i = 0; i < _prefixesOfLength.Count && _prefixesOfLength.GetKeyAtIndex(i) is var length && length <= name.Length; i++)
        {
            if (_clients.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name[..length], out HashSet<TrackingClient>? clients))
            {
                found.AddRange(clients);
            }
        }
    }
}
