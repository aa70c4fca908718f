using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>Sends messages, broadcasts and queries to the other nodes and proxies, and reports to each what it has missed.</summary>
/// <param name="open">The requests that wait for replies.</param>
/// <param name="name">Identifies this run of the process; odd.</param>
/// <param name="clock">The time.</param>
/// <param name="counts">What is counted.</param>
/// <param name="targets">Live lists of the receivers.</param>
/// <param name="isProxy">Whether this is a proxy, whose only receiver is its relay.</param>
internal sealed class MessageSender(
    OpenQuestions open, ulong name, RaftClock clock, MessageCounts counts, IReadOnlyList<Peer>[] targets, bool isProxy)
{
    private ulong _lastId;
    private ulong _links;
    private long? _publishedMicros;

    /// <summary>What the node is doing. Its links close only when no request waits.</summary>
    public LinkState State { get; set; }

    /// <summary>Whether all peers that respond know the <see cref="State"/>, and what they have missed.</summary>
    public bool IsSettled => targets.All(peers => peers.All(
        peer => peer.Outgoing is not { } link || link.IsSettled(State) || !CanProbe(peer) || open.IsLate(peer, isOfCommit: true)));

    private LinkState StateToSend => State == LinkState.Closed && !open.IsEmpty ? LinkState.Stopping : State;

    /// <summary>Receivers drop a message that is older than one that they have.</summary>
    public SessionNumber NextNumber() => new(name, ++_lastId, 1);

    /// <summary>Sends a request to all but the peer that it came from, and finishes the question when they have replied.</summary>
    public void Spread(OpenQuestion question, Peer? except, Request request)
    {
        // What a node passes on for a proxy keeps the proxy's number for its order, and gets an id of this node.
        request.Id = except is null ? request.Session.Sequence : ++_lastId;
        bool isMessage = request.Operation is Operation.Publish or LossNotice.Operation;
        bool fits = !FrameBuilder.NeedsPieces(request.EncodedBytes + LinkMark.MaxBytes);
        if (isMessage && !fits)
        {
            // It also exceeds the backlog of any subscriber. As in Redis, those are counted and disconnected.
            request.Operation = LossNotice.Operation;
            request.Value = default;
        }

        request.TimeoutMs = isMessage ? 0 : request.TimeoutMs;
        foreach (IReadOnlyList<Peer> peers in targets)
        {
            for (int i = 0; i < peers.Count; i++)
            {
                Peer peer = peers[i];
                if (peer == except)
                {
                    continue;
                }

                bool isTaken = request.Operation == Operation.Broadcast ? peer.TakesBroadcasts : peer.TakesMessages;
                bool isSent = isMessage ? TrySendMessage(question, peer, request) : isTaken && fits && TrySend(question, peer, request);

                if (isTaken && !isSent)
                {
                    open.OnUnsent(question, peer);
                }

                // What can't reach a node that is down is no sign of overload.
                if (!(isSent && fits) && isTaken && peer.UnsentBulkBytes < long.MaxValue)
                {
                    counts.Drop();
                }
            }
        }

        _publishedMicros = isMessage ? clock.Micros : _publishedMicros;
        open.Add(request.Id, question);
    }

    /// <summary>Ends the waits that have timed out, and probes the peers that have not acknowledged everything.</summary>
    public void Tick()
    {
        open.Tick(targets);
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
                // The peer may have had subscribers before this node knew of it.
                peer.Outgoing.Miss(LossNotice.AllChannels, default, micros);
            }
        }

        return peer.Outgoing;
    }

    private bool TrySendMessage(OpenQuestion question, Peer peer, in Request request)
    {
        (ChannelKind kind, byte[] channel) = question.Channel ??= ((ChannelKind)request.Argument, request.Key.ToArray());
        OutgoingMessages? link = LinkTo(peer);
        bool isSent = peer.TakesMessages && !open.IsLate(peer, question.IsOfCommit && !isProxy) && peer.TryTakeRoom(request);
        if (isSent)
        {
            Write(question, peer, request);
        }
        else if (link is null)
        {
            question.SentTo(peer, isAwaited: false);
        }
        else
        {
            link.Miss(kind, channel, clock.Micros);
        }

        return isSent;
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

    private void Write(OpenQuestion question, Peer peer, in Request request)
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

        open.OnSent(question, peer, request);
    }
}
