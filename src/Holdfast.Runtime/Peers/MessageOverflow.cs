using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Peers;

/// <summary>
/// The reserve for pub/sub messages that don't fit into a peer's queue (docs/adr/0036). Small messages may use half of it. Any other is
/// replaced by a notice, which makes the peer disconnect the channel's subscribers. The notice that fills the reserve is for all channels.
/// </summary>
/// <param name="firstId">The id of the first message that didn't fit.</param>
/// <param name="maxBytes">The size of the reserve.</param>
internal sealed class MessageOverflow(ulong firstId, long maxBytes)
{
    /// <summary>The operation of a notice. Older versions reply to it and do nothing.</summary>
    public const Operation Notice = Operation.Unsubscribe;

    /// <summary>The kind of a notice for all channels. No message has it.</summary>
    public const ChannelKind AllChannels = ChannelKind.Pattern;

    // The channels that have a notice, and their kinds.
    private readonly Dictionary<byte[], long> _noticed = new(BytesComparer.Instance);
    private long _bytes;

    /// <summary>Once the peer has acknowledged this id, it may have subscribers that the notices didn't reach.</summary>
    public ulong FirstId => firstId;

    /// <summary>Takes room for a message, or turns it into a notice. False if an earlier notice covers it.</summary>
    public bool TryFit(ref Request message)
    {
        if (_bytes > maxBytes
            || (_noticed.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(message.Key, out long kind) && kind == message.Argument))
        {
            return false;
        }

        if (_bytes + message.EncodedBytes > maxBytes / 2)
        {
            message.Operation = Notice;
            message.Value = default;
            _noticed[message.Key.ToArray()] = message.Argument;
        }

        _bytes += message.EncodedBytes;
        message.Argument = _bytes > maxBytes ? (long)AllChannels : message.Argument;
        return true;
    }
}
