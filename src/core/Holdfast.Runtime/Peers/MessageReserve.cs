using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Peers;

/// <summary>Room for small messages while a peer's queue is full, so that a burst on one channel doesn't cost the others theirs.</summary>
internal sealed class MessageReserve(long maxBytes)
{
    private const int ChannelShare = 16;

    private readonly Dictionary<byte[], long> _channels = new(BytesComparer.Instance);
    private long _bytes;

    public bool TryTake(in Request message)
    {
        Dictionary<byte[], long>.AlternateLookup<ReadOnlySpan<byte>> channels = _channels.GetAlternateLookup<ReadOnlySpan<byte>>();
        _ = channels.TryGetValue(message.Key, out long used);
        if (used + message.EncodedBytes > maxBytes / ChannelShare || _bytes + message.EncodedBytes > maxBytes)
        {
            return false;
        }

        channels[message.Key] = used + message.EncodedBytes;
        _bytes += message.EncodedBytes;
        return true;
    }
}
