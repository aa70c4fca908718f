using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>Messages on their way to the sessions that listened when they came. Each is kept once, however many get it.</summary>
internal sealed class Deliveries
{
    private const int MaxKeptReceivers = 1 << 16;

    // The sessions that may have missed messages, and whether the channel is known.
    private readonly Queue<(EngineSession Session, bool IsChannelKnown)> _losses = new();
    private Batch _next = new();
    private Batch _spare = new();

    /// <summary>Whether nothing waits.</summary>
    public bool IsEmpty => _next.Messages.Count == 0 && _losses.Count == 0;

    /// <summary>Takes a message for who listens now; how many that are.</summary>
    public int Add(ChannelKind kind, ReadOnlySpan<byte> channel, ReadOnlySpan<byte> text, ListenerTable listeners)
    {
        // If an earlier call threw, its receivers must not get this message.
        int before = _next.ReceiverCount;
        _next.Receivers.RemoveRange(before, _next.Receivers.Count - before);
        listeners.Find(kind, channel, long.MaxValue, _next.Receivers);
        int receivers = _next.Receivers.Count - before;
        if (receivers > 0)
        {
            Span<byte> bytes = _next.Bytes.GetSpan(channel.Length + text.Length);
            channel.CopyTo(bytes);
            text.CopyTo(bytes[channel.Length..]);
            _next.Bytes.Advance(channel.Length + text.Length);
            _next.ReceiverCount += receivers;
            _next.Messages.Add((kind, channel.Length, text.Length, receivers));
        }

        return receivers;
    }

    /// <summary>Takes a loss for those who had subscribed by its time. Returns how many of them would have got the message.</summary>
    public int AddLoss(ChannelKind kind, ReadOnlySpan<byte> channel, long lostMicros, ListenerTable listeners)
    {
        bool isChannelKnown = kind != LossNotice.AllChannels;
        List<(EngineSession Session, byte[]? Pattern)> receivers = [];
        if (isChannelKnown)
        {
            listeners.Find(kind, channel, lostMicros, receivers);
        }

        IEnumerable<EngineSession> sessions =
            isChannelKnown ? receivers.Select(static receiver => receiver.Session) : listeners.SubscribedBy(lostMicros);
        foreach (EngineSession session in sessions.Distinct())
        {
            _losses.Enqueue((session, isChannelKnown));
        }

        return receivers.Count;
    }

    /// <summary>Gives them out. Who gets one may publish others, which wait for the next call.</summary>
    public void Deliver()
    {
        // Losses go first, so that nobody gets a message that follows a gap.
        while (_losses.TryDequeue(out (EngineSession Session, bool IsChannelKnown) loss))
        {
            loss.Session.OnMessageLost(loss.IsChannelKnown);
        }

        if (IsEmpty)
        {
            return;
        }

        Batch batch = _next;
        (_next, _spare) = (_spare, _next);
        ReadOnlySpan<byte> bytes = batch.Bytes.WrittenSpan;
        int receiver = 0;
        foreach ((ChannelKind kind, int channel, int text, int receivers) in batch.Messages)
        {
            for (int end = receiver + receivers; receiver < end; receiver++)
            {
                (EngineSession session, byte[]? pattern) = batch.Receivers[receiver];
                session.Tell(new PublishedMessage
                {
                    Kind = pattern is null ? kind : ChannelKind.Pattern,
                    Pattern = pattern,
                    Channel = bytes[..channel],
                    Text = bytes.Slice(channel, text),
                });
            }

            bytes = bytes[(channel + text)..];
        }

        batch.Clear();
    }

    private sealed class Batch
    {
        public ArrayBufferWriter<byte> Bytes { get; private set; } = new();

        public List<(ChannelKind Kind, int Channel, int Text, int Receivers)> Messages { get; } = [];

        public List<(EngineSession Session, byte[]? Pattern)> Receivers { get; private set; } = [];

        /// <summary>How many of <see cref="Receivers"/> belong to <see cref="Messages"/>.</summary>
        public int ReceiverCount { get; set; }

        public void Clear()
        {
            ReceiverCount = 0;
            Messages.Clear();
            Receivers.Clear();
            Bytes.ResetWrittenCount();
            if (Bytes.Capacity > Scratch.KeptBytes)
            {
                Bytes = new();
            }

            if (Receivers.Capacity > MaxKeptReceivers)
            {
                Receivers = [];
            }
        }
    }
}
