using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.PubSub;

/// <summary>What one client listens to.</summary>
internal sealed class ClientChannels
{
    private readonly HashSet<byte[]>[] _names = [new(BytesComparer.Instance), new(BytesComparer.Instance), new(BytesComparer.Instance)];

    /// <summary>How many names of all kinds.</summary>
    public int Count => _names[0].Count + _names[1].Count + _names[2].Count;

    /// <summary>The names of a kind.</summary>
    public IReadOnlyCollection<byte[]> this[ChannelKind kind] => _names[(int)kind];

    /// <summary>How many names the confirmation of a change counts: those of shards by themselves, as in Redis.</summary>
    public int CountWith(ChannelKind kind) =>
        kind == ChannelKind.Shard ? this[kind].Count : this[ChannelKind.Channel].Count + this[ChannelKind.Pattern].Count;

    /// <summary>Whether a name is among them.</summary>
    public bool Has(ChannelKind kind, ReadOnlySpan<byte> name) => _names[(int)kind].GetAlternateLookup<ReadOnlySpan<byte>>().Contains(name);

    /// <summary>Adds a name; false when it is there.</summary>
    public bool Add(ChannelKind kind, ReadOnlySpan<byte> name) => _names[(int)kind].GetAlternateLookup<ReadOnlySpan<byte>>().Add(name);

    /// <summary>Removes a name; false when it isn't there.</summary>
    public bool Remove(ChannelKind kind, ReadOnlySpan<byte> name) => _names[(int)kind].GetAlternateLookup<ReadOnlySpan<byte>>().Remove(name);
}
