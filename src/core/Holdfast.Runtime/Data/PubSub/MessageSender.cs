using System.Buffers;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>Sends messages, broadcasts and queries to the other nodes and proxies, and notifies each of lost messages.</summary>
/// <param name="open">The requests that wait for replies.</param>
/// <param name="name">An odd number that identifies this run of the process.</param>
/// <param name="clock">The engine's clock.</param>
/// <param name="counts">The pub/sub metrics.</param>
/// <param name="targets">The receivers, nodes first. The lists change as peers join and leave.</param>
/// <param name="isProxy">Whether this is a proxy, whose only receiver is its relay.</param>
internal sealed class MessageSender(
    OpenQuestions open, ulong name, RaftClock clock, MessageCounts counts, IReadOnlyList<Peer>[] targets, bool isProxy)
{
    /// <summary>How long a node that has just started waits for connections to the others.</summary>
    private const long StartMicros = 2_000_000;

    private ulong _lastId;
    private ulong _links;
    private long? _publishedMicros;
    private long? _firstTickMicros;
    private Func<Peer, byte[], bool>? _tryResend;

    /// <summary>Whether the node is stopping. Its links close only when no request is in flight.</summary>
    public LinkState State { get; set; }

    /// <summary>Whether every responsive peer has acknowledged the <see cref="State"/> and all loss notices.</summary>
    public bool IsSettled => targets.All(peers => peers.All(
        peer => peer.Outgoing is not { } link || link.IsSettled(State) || !CanProbe(peer) || open.IsLate(peer, isOfCommit: true)));

    /// <summary>Whether this node has just started, and a message would miss a node that it is still connecting to.</summary>
    public bool IsConnecting { get; private set; } = !isProxy;

    private LinkState StateToSend => State == LinkState.Closed && !open.IsEmpty ? LinkState.Stopping : State;

    /// <summary>The next sequence number. Receivers drop a message that arrives after one with a higher number.</summary>
    public SessionNumber NextNumber() => new(name, ++_lastId, 1);

    /// <summary>Sends a request to all peers except its source, and completes it when they have replied.</summary>
    public void Spread(OpenQuestion question, Peer? except, Request request)
    {
        // A relayed request keeps the proxy's sequence number for ordering, but gets a request ID from this node.
        request.Id = except is null ? request.Session.Sequence : ++_lastId;
        bool isMessage = request.Operation is Operation.Publish or LossNotice.Operation;
        bool fits = !FrameBuilder.NeedsPieces(request.EncodedBytes + LinkMark.MaxBytes);
        if (isMessage && !fits)
        {
            // The message would also exceed any subscriber's output limit. As in Redis, subscribers are counted and disconnected.
            request.Operation = LossNotice.Operation;
            request.Value = default;
        }

        request.TimeoutMs = isMessage ? 0 : request.TimeoutMs;
        if (question.RequiresAll)
        {
            var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
            request.Write(encoded);
            question.Encoded = encoded.WrittenSpan.ToArray();
        }

        bool isTracked = LossNotice.Covers(request);
        foreach (IReadOnlyList<Peer> peers in targets)
        {
            for (int i = 0; i < peers.Count; i++)
            {
                Peer peer = peers[i];
                if (peer == except)
                {
                    continue;
                }

                bool isTaken = peer.TakesMessages;
                bool isSent = isMessage ? TrySendMessage(question, peer, request) : isTaken && fits && TrySend(question, peer, request);
                if (isTracked)
                {
                    question.Channel ??= (isMessage ? (ChannelKind)request.Argument : LossNotice.Broadcasts, request.Key.ToArray());
                }

                if (isTaken && !isSent)
                {
                    open.OnUnsent(question, peer);
                }

                if (isTracked && !isSent)
                {
                    RecordMiss(question, peer);
                }

                // A drop counts as overload only while the peer is connected.
                if (!(isSent && fits) && isTaken && peer.UnsentBulkBytes < long.MaxValue)
                {
                    counts.Drop();
                }
            }
        }

        _publishedMicros = isMessage ? clock.Micros : _publishedMicros;
        open.Add(request.Id, question);
    }

    /// <summary>Completes the requests that have timed out, and probes the peers that have not acknowledged everything.</summary>
    public void Tick()
    {
        _firstTickMicros ??= clock.Micros;
        IsConnecting = IsConnecting && clock.Micros - _firstTickMicros < StartMicros
            && targets[0].Any(static node => node.Report is null || node.UnsentBulkBytes == long.MaxValue);
        open.Tick(targets, _tryResend ??= TryResend);
        foreach (IReadOnlyList<Peer> peers in targets)
        {
            for (int i = 0; i < peers.Count; i++)
            {
                if (LinkTo(peers[i]) is { } link && link.IsProbeDue(StateToSend, clock.Micros) && CanProbe(peers[i]))
                {
                    link.Probe(++_lastId, StateToSend, clock.Micros);
                    peers[i].MessageAcks.OnSent(_lastId, clock.Micros);
                }
            }
        }
    }

    private static bool CanProbe(Peer peer) => peer.TakesMessages && peer.HasRoomForMessage(LinkMark.MaxBytes);

    private OutgoingMessages? LinkTo(Peer peer)
    {
        if (peer.Outgoing is null && !isProxy)
        {
            peer.Outgoing = new OutgoingMessages(peer, name + (2 * ++_links));
            if (_publishedMicros is { } micros)
            {
                // The peer may have had subscribers before this node discovered it.
                peer.Outgoing.Miss(LossNotice.AllChannels, default, micros);
            }
        }

        return peer.Outgoing;
    }

    private bool TrySendMessage(OpenQuestion question, Peer peer, in Request request)
    {
        bool isSent = peer.TakesMessages && !open.IsLate(peer, question.IsOfCommit && !isProxy) && peer.TryTakeRoom(request);
        if (isSent)
        {
            Write(question, peer, request);
        }

        return isSent;
    }

    private void RecordMiss(OpenQuestion question, Peer peer)
    {
        if (LinkTo(peer) is { } link)
        {
            link.Miss(question.Channel!.Value.Kind, question.Channel.Value.Name, clock.Micros);
        }
        else
        {
            question.SentTo(peer, isAwaited: false);
        }
    }

    private bool TrySend(OpenQuestion question, Peer peer, in Request request)
    {
        bool hasRoom = peer.HasRoomForMessage(request.EncodedBytes);
        if (hasRoom)
        {
            Write(question, peer, request);
        }

        return hasRoom;
    }

    private bool TryResend(Peer peer, byte[] encoded)
    {
        if (!peer.TakesMessages || !peer.HasRoomForMessage(encoded.Length) || FrameBuilder.NeedsPieces(encoded.Length + LinkMark.MaxBytes))
        {
            return false;
        }

        // The peer may have received later requests, and would drop this one under its old number.
        _ = Request.TryRead(encoded, out Request request, out _);
        request.Session = NextNumber();
        Send(peer, request);
        return true;
    }

    private void Write(OpenQuestion question, Peer peer, in Request request)
    {
        Send(peer, request);
        open.OnSent(question, peer, request);
    }

    private void Send(Peer peer, in Request request)
    {
        if (LinkTo(peer) is { } link)
        {
            link.Send(request, State, clock.Micros);
        }
        else
        {
            request.Write(peer.Messages.BeginItem(request.EncodedBytes));
            peer.Messages.EndItem();
        }
    }
}
