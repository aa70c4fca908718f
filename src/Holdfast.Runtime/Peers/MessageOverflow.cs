using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Peers;

/// <summary>
/// The reserve for pub/sub messages that don't fit into a peer's queue (docs/adr/0036). Small messages may use half of it, and those of one
/// channel a sixteenth. Any other is replaced by a notice, which makes the peer disconnect the channel's subscribers. The notice that fills
/// the reserve is for all channels.
/// </summary>
/// <param name="firstId">The id of the first message that didn't fit.</param>
/// <param name="maxBytes">The size of the reserve.</param>
internal sealed class MessageOverflow(ulong firstId, long maxBytes)
{
    /// <summary>The operation of a notice. Older versions reply to it and do nothing.</summary>
    public const Operation Notice = Operation.Unsubscribe;

    /// <summary>The kind of a notice for all channels. No message has it.</summary>
    public const ChannelKind AllChannels = ChannelKind.Pattern;

    // A burst on one channel must leave room for the others.
    private const int ChannelShare = 16;

    private readonly Dictionary<byte[], ChannelUse> _channels = new(BytesComparer.Instance);
    private long _bytes;

    /// <summary>Once the peer has acknowledged this id, it may have subscribers that the notices didn't reach.</summary>
    public ulong FirstId => firstId;

    /// <summary>Takes room for a message, or turns it into a notice. False if an earlier notice covers it.</summary>
    public bool TryFit(ref Request message)
    {
        Dictionary<byte[], ChannelUse>.AlternateLookup<ReadOnlySpan<byte>> channels = _channels.GetAlternateLookup<ReadOnlySpan<byte>>();
        _ = channels.TryGetValue(message.Key, out ChannelUse use);
        if (_bytes > maxBytes || use.NoticedKind == message.Argument)
        {
            return false;
        }

        use = use with { Bytes = use.Bytes + message.EncodedBytes };
        if (use.Bytes > maxBytes / ChannelShare || _bytes + message.EncodedBytes > maxBytes / 2)
        {
            message.Operation = Notice;
            message.Value = default;
            use = use with { NoticedKind = message.Argument };
        }

        channels[message.Key] = use;
        _bytes += message.EncodedBytes;
        message.Argument = _bytes > maxBytes ? (long)AllChannels : message.Argument;
        return true;
    }

    private readonly record struct ChannelUse(long Bytes, long? NoticedKind);
}
