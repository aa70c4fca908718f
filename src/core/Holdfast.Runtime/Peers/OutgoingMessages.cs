using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Peers;

/// <summary>
/// A node's pub/sub messages to one peer. The peer gets each message, or learns of its loss before it gets a later one: from a
/// <see cref="LossNotice"/> if this side knows of the loss, and otherwise from the next <see cref="LinkMark"/>.
/// </summary>
/// <param name="peer">The receiver.</param>
/// <param name="link">See <see cref="LinkMark.Link"/>.</param>
internal sealed class OutgoingMessages(Peer peer, ulong link)
{
    private const long ProbeMicros = 100_000;

    /// <summary>If the missed channels take more, one notice covers all channels.</summary>
    private const int MaxMissedBytes = 256 << 10;

    private const int ChannelOverheadBytes = 64;

    // Each is a channel's kind, followed by its name.
    private readonly HashSet<byte[]> _missed = new(BytesComparer.Instance);
    private int _missedBytes;
    private long _missedMicros;

    private ulong _count;
    private long _countedMicros;
    private ulong? _markedFrame;
    private long _nextProbeMicros;

    // The state in the last mark; null if the peer may not know this link.
    private LinkState? _sentState;

    // Once the peer has acknowledged this, it knows of everything that was sent.
    private ulong _lastId;

    /// <summary>Whether the peer has acknowledged everything, including this state.</summary>
    public bool IsSettled(LinkState state) => _sentState == state && _missed.Count == 0 && peer.MessageAcks.AcknowledgedId >= _lastId;

    /// <summary>Whether <see cref="Probe"/> should be called.</summary>
    public bool IsProbeDue(LinkState state, long nowMicros) => _sentState != state || (!IsSettled(state) && nowMicros >= _nextProbeMicros);

    /// <summary>The peer may come back as a new process.</summary>
    public void OnDisconnected() => _sentState = null;

    /// <summary>Records a message that the peer may not get, or that its publisher's reply doesn't count.</summary>
    public void Miss(ChannelKind kind, ReadOnlySpan<byte> channel, long nowMicros)
    {
        _missedMicros = nowMicros;
        if (_missedBytes <= MaxMissedBytes && _missed.Add([(byte)kind, .. channel]))
        {
            _missedBytes += ChannelOverheadBytes + channel.Length;
        }
    }

    /// <summary>Sends a request, after the notices that are due.</summary>
    public void Send(in Request request, LinkState state, long nowMicros)
    {
        SendNotices(state, nowMicros);
        Write(request, state, nowMicros);
        _lastId = Math.Max(_lastId, request.Id);
    }

    /// <summary>Sends the notices that are due, and a mark for the peer to acknowledge.</summary>
    public void Probe(ulong id, LinkState state, long nowMicros)
    {
        // A repeated probe needs no acknowledgment of its own, or a distant peer would never catch up.
        _lastId = _sentState != state || _missed.Count > 0 ? id : _lastId;
        SendNotices(state, nowMicros);
        WriteMark(peer.Messages.BeginItem(), id, state, nowMicros);
        peer.Messages.EndItem();
    }

    private void SendNotices(LinkState state, long nowMicros)
    {
        if (_missed.Count == 0)
        {
            return;
        }

        foreach (byte[] channel in _missedBytes > MaxMissedBytes ? [[(byte)LossNotice.AllChannels]] : _missed)
        {
            Request notice = LossNotice.For((ChannelKind)channel[0], channel.AsSpan(1), LossNotice.AgeMs(_missedMicros, nowMicros));

            // Version 0.4.0 drops a notice whose number doesn't rise.
            notice.Session = new SessionNumber(link, _count + 1, 1);
            Write(notice, state, nowMicros);
        }

        _missed.Clear();
        _missedBytes = 0;
    }

    private void Write(in Request request, LinkState state, long nowMicros)
    {
        // Only a probe closes the link, because it comes after everything else.
        state = state == LinkState.Closed ? LinkState.Stopping : state;
        IBufferWriter<byte> frame = peer.Messages.BeginItem(request.EncodedBytes);
        if (_markedFrame != peer.Messages.Frame || _sentState != state)
        {
            WriteMark(frame, id: 0, state, nowMicros);
        }

        request.Write(frame);
        peer.Messages.EndItem();
        if (request.Operation is Operation.Publish or LossNotice.Operation)
        {
            (_count, _countedMicros) = (_count + 1, nowMicros);
        }
    }

    private void WriteMark(IBufferWriter<byte> frame, ulong id, LinkState state, long nowMicros)
    {
        new LinkMark(link, peer.Id, _count, LossNotice.AgeMs(_countedMicros, nowMicros), state).ToRequest(id).Write(frame);
        (_markedFrame, _sentState, _nextProbeMicros) = (peer.Messages.Frame, state, nowMicros + ProbeMicros);
    }
}
