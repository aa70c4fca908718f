using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// What is said in channels: who listens at this node or proxy, and the way to those who listen elsewhere. Each message goes to all nodes and proxies, which answer how
/// many got it; nobody needs to know who listens where (docs/adr/0036). Nothing of it is stored.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="random">Names this run of the process.</param>
/// <param name="clock">The time.</param>
/// <param name="counts">What is counted.</param>
/// <param name="deadlines">Knows of large work in the cluster.</param>
/// <param name="patienceMicros">How long another node or proxy may make no progress.</param>
/// <param name="others">Who is told what is said here, as it is at each moment.</param>
internal sealed class MessageHub(
    NodeId self,
    SeededRandom random,
    RaftClock clock,
    RequestCounts counts,
    Deadlines deadlines,
    long patienceMicros,
    params IReadOnlyList<Peer>[] others)
{
    /// <summary>How long a node waits for a peer that makes no progress.</summary>
    public const long NodePatienceMicros = 500_000;

    /// <summary>How long a proxy waits, whose node waits too.</summary>
    public const long ProxyPatienceMicros = 2 * NodePatienceMicros;

    private readonly ListenerTable _listeners = new(counts.Messages);
    private readonly Deliveries _deliveries = new();
    private readonly MessageOrder _order = new();
    private readonly OpenQuestions _open = new(self, clock, deadlines, patienceMicros);
    private UserDirectory? _users;
    private ulong _name;
    private ulong _last;

    /// <summary>Serves the broadcasts of other nodes, which travel like messages (docs/adr/0064).</summary>
    public INodeService? Service { get; set; }

    /// <summary>Whether messages wait for <see cref="Deliver"/>.</summary>
    public bool HasUndelivered => !_deliveries.IsEmpty;

    /// <summary>A client of this node asks something about channels.</summary>
    public void Ask(EngineSession session, in Request request)
    {
        if (Refuse(session, request) is { } problem)
        {
            session.Refuse(self, request.Id, FaultCode.InvalidArgument, Outcome.NotApplied, problem);
            return;
        }

        switch (request.Operation)
        {
            case Operation.Subscribe:
                _listeners.Add((ChannelKind)request.Argument, request.Key, session);
                break;
            case Operation.Unsubscribe:
                _listeners.Remove((ChannelKind)request.Argument, request.Key, session);
                break;
            default:
                Carry(new Asker(session, null, request.Id), request, NextNumber(), toOthers: true);
                return;
        }

        session.Reply(new Reply { Id = request.Id, ServedBy = self, Outcome = Outcome.Done });
    }

    /// <summary>Messages and questions came from another node or proxy.</summary>
    /// <param name="from">Who sent them.</param>
    /// <param name="body">The frame.</param>
    /// <param name="passesOn">Whether that is a proxy, which tells one node alone.</param>
    public void Receive(Peer from, ReadOnlySpan<byte> body, bool passesOn)
    {
        while (Request.TryRead(body, out Request request, out int consumed) == OperationStatus.Done)
        {
            var asker = new Asker(null, from, request.Id);
            if (request.Operation == Operation.Listeners
                || (request.Operation is Operation.Publish or Operation.Broadcast or MessageOverflow.Notice
                    && _order.IsNew(request.Session, clock.Micros)))
            {
                Carry(asker, request, request.Session, passesOn);
            }
            else
            {
                asker.Answer(new Reply { ServedBy = self, Outcome = Outcome.NotApplied });
            }

            body = body[consumed..];
        }
    }

    /// <summary>Another node or proxy answered.</summary>
    public void HearReplies(Peer from, ReadOnlySpan<byte> body)
    {
        while (Reply.TryRead(body, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            _open.OnReply(from, reply);
            body = body[consumed..];
        }
    }

    /// <summary>Gives messages to those who listen here.</summary>
    public void Deliver() => _deliveries.Deliver();

    /// <summary>Time has passed: who has not answered by now is not waited for. And who listens is told when the users have changed.</summary>
    public void Tick(UserDirectory users, bool isIdle)
    {
        _open.Tick(others);
        _order.Tick(clock.Micros);
        Service?.Tick(isIdle);
        if (!ReferenceEquals(users, _users))
        {
            _users = users;
            foreach (EngineSession session in _listeners.Sessions.Distinct().ToArray())
            {
                session.TellOfUsers();
            }
        }
    }

    private static string? Refuse(EngineSession session, in Request request) =>
        request.Operation == Operation.Broadcast && !session.TakesMessages ? "only the Redis front end may broadcast"
        : request.Operation == Operation.Listeners ? ListenerQuestion.TryRead(request.Value, out _, out _) ? null
            : "the pub/sub request is malformed"
        : request.Argument is < 0 or > (long)ChannelKind.Shard || (request.Operation == Operation.Publish && request.Argument == (long)ChannelKind.Pattern)
            ? "unknown channel type"
        : request.Key.Length > Limits.MaxChannelBytes ? $"a channel name must have at most {Limits.MaxChannelBytes} bytes"
        : request.Value.Length > Limits.DefaultMaxValueBytes ? "a message must have at most 64 MiB"
        : request.Operation == Operation.Subscribe && !session.TakesMessages ? "this connection can't receive pub/sub messages"
        : null;

    /// <summary>Other nodes drop what is older than what they have.</summary>
    private SessionNumber NextNumber()
    {
        _name = _name == 0 ? random.NextUInt64() | 1 : _name;
        return new SessionNumber(_name, ++_last, 1);
    }

    private void Carry(in Asker asker, in Request request, in SessionNumber number, bool toOthers)
    {
        var question = new OpenQuestion(asker, request.Operation);
        try
        {
            toOthers &= ServeLocally(question, request, isOwn: asker.Session is not null);
        }
        catch (Exception failure) when (counts.Incidents.CanContain(failure))
        {
            // All nodes get the same request, so it must not stop any of them.
            counts.Incidents.InternalError("a pub/sub request", failure);
            asker.Answer(new Reply
            {
                Fault = FaultCode.InvalidArgument,
                Outcome = Outcome.NotApplied,
                ServedBy = self,
                Payload = "internal error; see the server's log"u8,
            });
            return;
        }

        if (toOthers)
        {
            Spread(question, asker.Peer, request, number);
        }

        if (question.Outstanding == 0)
        {
            question.Finish(self);
        }
    }

    // Returns whether the request is for the other nodes, too.
    private bool ServeLocally(OpenQuestion question, in Request request, bool isOwn)
    {
        if (question.Replies is { } replies)
        {
            if (!isOwn)
            {
                Service?.Handle(request.Value, replies);
            }
        }
        else if (request.Operation == MessageOverflow.Notice)
        {
            question.Add(DisconnectSubscribers((ChannelKind)request.Argument, request.Key));
        }
        else if (question.Names is null)
        {
            int receivers = _deliveries.Add((ChannelKind)request.Argument, request.Key, request.Value, _listeners);
            counts.Messages.Publish(isOwn, receivers);
            question.Add(receivers);
        }
        else if (ListenerQuestion.TryRead(request.Value, out ListenerQuestion asked, out ReadOnlySpan<byte> names))
        {
            if (!_listeners.TryAnswer(asked, names, question.Names))
            {
                question.RefuseNames();
            }

            return !asked.OnlyHere;
        }

        return true;
    }

    // Returns how many would have got the message.
    private int DisconnectSubscribers(ChannelKind kind, ReadOnlySpan<byte> channel)
    {
        List<(EngineSession Session, byte[]? Pattern)> receivers = [];
        if (kind != MessageOverflow.AllChannels)
        {
            _listeners.Find(kind, channel, receivers);
        }

        IEnumerable<EngineSession> sessions =
            kind == MessageOverflow.AllChannels ? _listeners.Sessions : receivers.Select(static receiver => receiver.Session);
        foreach (EngineSession session in sessions.Distinct().ToArray())
        {
            session.OnMessageLost();
        }

        return receivers.Count;
    }

    private void Spread(OpenQuestion question, Peer? except, Request request, in SessionNumber number)
    {
        // What a node passes on for a proxy keeps the proxy's number in its order, and gets one of this node to be answered by.
        request.Id = except is null ? number.Sequence : ++_last;
        request.Session = number;
        foreach (IReadOnlyList<Peer> peers in others)
        {
            for (int i = 0; i < peers.Count; i++)
            {
                Peer peer = peers[i];
                if (peer != except && (request.Operation == Operation.Broadcast ? peer.TakesBroadcasts : peer.TakesMessages))
                {
                    Send(question, peer, request);
                }
            }
        }

        if (question.Outstanding > 0)
        {
            _open.Add(request.Id, question);
        }
    }

    private void Send(OpenQuestion question, Peer peer, in Request request)
    {
        int bytes = request.EncodedBytes;
        if (peer.HasRoomForMessage(bytes) is not { } hasRoom)
        {
            return;
        }

        if (hasRoom || peer.MessageAcks.AcknowledgedId >= peer.MessageOverflow?.FirstId)
        {
            peer.MessageOverflow = null;
        }

        // A message that is too large for a frame also exceeds the backlog of any subscriber.
        if (hasRoom && !FrameBuilder.NeedsPieces(bytes))
        {
            Write(question, peer, request);
            return;
        }

        Request fitted = request;
        bool isSent = request.Operation is Operation.Publish or MessageOverflow.Notice
            && (peer.MessageOverflow ??= new MessageOverflow(request.Id, peer.MessageReserveBytes)).TryFit(ref fitted);
        if (isSent)
        {
            Write(question, peer, fitted);
        }

        if (!isSent || fitted.Operation != request.Operation)
        {
            counts.Messages.Drop();
        }
    }

    private void Write(OpenQuestion question, Peer peer, in Request request)
    {
        request.Write(peer.Messages.BeginItem(request.EncodedBytes));
        peer.Messages.EndItem();
        _open.OnSent(question, peer, request);
    }
}
