using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// The subscribers of this node or proxy, and the way to those elsewhere. Each message goes to all nodes and proxies, which reply how many
/// got it. A subscriber that may have missed a message is disconnected (docs/adr/0036).
/// </summary>
internal sealed class MessageHub
{
    private readonly NodeId _self;
    private readonly bool _isFirstEngine;
    private readonly RaftClock _clock;
    private readonly RequestCounts _counts;
    private readonly IReadOnlyList<Peer>? _relay;
    private readonly ListenerTable _listeners;
    private readonly Deliveries _deliveries = new();
    private readonly MessageOrder _order = new();
    private readonly OpenQuestions _open;
    private readonly MessageSender _sender;
    private readonly SilenceMonitor _silence;

    // A proxy's messages wait here until its former relay has replied, so that they don't overtake the earlier ones.
    // Those of a starting node wait for its connections, or the subscribers of the other nodes would miss them and be disconnected.
    private readonly Queue<(EngineSession Session, byte[] Request)> _held = new();
    private Peer? _usedRelay;
    private UserDirectory? _users;
    private bool _wasStandby;

    public MessageHub(RequestPathSetup setup)
    {
        (_self, _clock, _counts, _relay) = (setup.Options.Self, setup.Clock, setup.Counts, setup.MessageRelay);
        _isFirstEngine = setup.Peers.EngineIndex.IsFirst;
        bool isProxy = _relay is not null;
        _listeners = new ListenerTable(_counts.Messages);
        _open = new OpenQuestions(_self, _clock, setup.Table.Deadlines, isProxy);
        IReadOnlyList<Peer>[] targets = _relay is null ? [setup.Peers.All, setup.Proxies] : [_relay];
        _sender = new MessageSender(_open, setup.Random.Fingerprint | 1, _clock, _counts.Messages, targets, isProxy);
        _silence = new SilenceMonitor(setup.Peers, _clock, setup.Table.Deadlines, isProxy);
    }

    /// <summary>Serves the broadcasts of other nodes, which travel like messages (docs/adr/0064).</summary>
    public INodeService? Service { get; set; }

    /// <summary>Whether messages wait for <see cref="Deliver"/>.</summary>
    public bool HasUndelivered => !_deliveries.IsEmpty;

    /// <inheritdoc cref="MessageSender.IsSettled"/>
    public bool IsSettled => _sender.IsSettled;

    private bool IsChangingRelay => _relay is [var relay] && relay != _usedRelay && !_open.IsEmpty;

    private bool MustHold => IsChangingRelay || (_isFirstEngine && _sender.IsConnecting);

    /// <summary>Announces a step of a clean stop to the other nodes and the proxies.</summary>
    public void Announce(LinkState state) => _sender.State = state;

    /// <summary>A client of this node asks something about channels.</summary>
    public void Ask(EngineSession session, in Request request)
    {
        if (Refuse(session, request) is { } problem)
        {
            session.Refuse(_self, request.Id, FaultCode.InvalidArgument, Outcome.NotApplied, problem);
            return;
        }

        switch (request.Operation)
        {
            case Operation.Subscribe:
                _listeners.Add((ChannelKind)request.Argument, request.Key, session, _clock.Micros);
                break;
            case Operation.Unsubscribe:
                _listeners.Remove((ChannelKind)request.Argument, request.Key, session);
                break;
            case Operation.Publish when (_relay is not null || !session.PublishesCommits) && (_held.Count > 0 || MustHold):
                var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
                request.Write(encoded);
                _held.Enqueue((session, encoded.WrittenSpan.ToArray()));
                return;
            default:
                CarryOwn(session, request);
                return;
        }

        session.Reply(new Reply { Id = request.Id, ServedBy = _self, Outcome = Outcome.Done });
    }

    /// <summary>Messages and questions came from another node or proxy.</summary>
    /// <param name="from">Who sent them.</param>
    /// <param name="body">The frame.</param>
    /// <param name="passesOn">Whether that is a proxy, which tells one node alone.</param>
    public void Receive(Peer from, ReadOnlySpan<byte> body, bool passesOn)
    {
        for (; Request.TryRead(body, out Request request, out int consumed) == OperationStatus.Done; body = body[consumed..])
        {
            var asker = new Asker(null, from, request.Id);
            if (LinkMark.From(request) is not { } mark)
            {
                ReceiveOne(asker, request, passesOn);
                continue;
            }

            if (mark.Receiver != _self || from.Incoming.IsOvertaken(mark))
            {
                return;
            }

            // A node that has left the cluster counts as a proxy, but still sends to all.
            passesOn = false;
            if (from.Incoming.Take(mark, _clock.Micros) is { } lostMicros)
            {
                AddLoss(LossNotice.AllChannels, default, lostMicros);
            }

            if (request.Id != 0)
            {
                asker.Answer(new Reply { ServedBy = _self, Outcome = Outcome.Done });
            }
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

        ReleaseHeld();
    }

    /// <summary>Gives messages to those who listen here.</summary>
    public void Deliver() => _deliveries.Deliver();

    /// <summary>Ends overdue waits for other nodes, and notifies subscribers of a change of the users or of the cluster's role.</summary>
    public void Tick(UserDirectory users, bool isStandby, bool isIdle)
    {
        if (!_isFirstEngine)
        {
            return;
        }

        if (_silence.Tick())
        {
            AddLoss(LossNotice.AllChannels, default, _clock.Micros);
        }

        if (isStandby && !_wasStandby)
        {
            // Messages are published at the other site from now on.
            _deliveries.AddLoss(LossNotice.AllChannels, default, _clock.Micros, _listeners);
        }

        _wasStandby = isStandby;
        _sender.Tick();
        ReleaseHeld();
        _order.Tick(_clock.Micros);
        Service?.Tick(isIdle);
        if (!ReferenceEquals(users, _users))
        {
            _users = users;
            foreach (EngineSession session in _listeners.SubscribedBy(long.MaxValue).Distinct().ToArray())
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

    // The empty message is SCRIPT FLUSH. A node that misses SCRIPT LOAD replies NOSCRIPT, which clients handle.
    private static bool RequiresAll(in Request request) => request.Operation == Operation.Publish
        ? request.Value.IsEmpty && request.Key.SequenceEqual(ScriptChannel.Name)
        : request is { Operation: Operation.Broadcast or Operation.Listeners, Argument: INodeService.RequiresAll };

    private int AddLoss(ChannelKind kind, ReadOnlySpan<byte> channel, long lostMicros)
    {
        if (kind == LossNotice.AllChannels || (kind == LossNotice.Broadcasts && !channel.IsEmpty))
        {
            Service?.OnLost(channel);
        }

        return _deliveries.AddLoss(kind, channel, lostMicros, _listeners);
    }

    private void ReceiveOne(in Asker asker, in Request request, bool passesOn)
    {
        if (request.Operation is Operation.Publish or LossNotice.Operation)
        {
            asker.Peer!.Incoming.Count();
        }

        if (request.Operation is Operation.Listeners or LossNotice.Operation
            || (request.Operation is Operation.Publish or Operation.Broadcast && _order.IsNew(request.Session, _clock.Micros)))
        {
            Carry(asker, request, passesOn);
        }
        else
        {
            // The sender of a message treats an error as a loss.
            bool isMissed = LossNotice.Covers(request) || RequiresAll(request);
            asker.Refuse(_self, isMissed ? FaultCode.Timeout : FaultCode.None, Outcome.NotApplied, default);
        }
    }

    private void ReleaseHeld()
    {
        while (_held.Count > 0 && !MustHold)
        {
            (EngineSession session, byte[] encoded) = _held.Dequeue();
            _ = Request.TryRead(encoded, out Request request, out _);
            CarryOwn(session, request);
        }
    }

    private void CarryOwn(EngineSession session, Request request)
    {
        var asker = new Asker(session, null, request.Id);
        MessageOrigin origin = session.PublishesCommits ? MessageOrigin.Of(request) : default;
        if (session.PublishesCommits && (request.Flags & LossNotice.Flag) != RequestFlags.None)
        {
            request = LossNotice.For((ChannelKind)request.Argument, request.Key);
        }

        origin.Stamp(ref request);
        _usedRelay = _relay is [var relay] && _open.IsEmpty ? relay : _usedRelay;
        request.Session = _sender.NextNumber();
        Carry(asker, request, toOthers: true);
    }

    // A commit can't be refused any more, and the nodes' own messages tolerate losses.
    private bool IsCutOff(OpenQuestion question, in Request request) =>
        LossNotice.Covers(request) && request.Operation != LossNotice.Operation
        && (_relay is null ? (_silence.IsIsolated || _sender.State == LinkState.Closed) && !question.IsOfCommit : _relay.Count == 0)
        && !request.Key.SequenceEqual(ScriptChannel.Name);

    private void Carry(in Asker asker, in Request request, bool toOthers)
    {
        var question = new OpenQuestion(asker, request.Operation) { RequiresAll = RequiresAll(request) };
        if (toOthers && IsCutOff(question, request))
        {
            asker.Refuse(_self, FaultCode.NoLeader, Outcome.NotApplied, "most nodes can't be reached, so the message was not published"u8);
            return;
        }

        try
        {
            toOthers &= ServeLocally(question, request, isOwn: asker.Session is not null);
        }
        catch (Exception failure) when (_counts.Incidents.CanContain(failure))
        {
            // All nodes get the same request, so it must not stop any of them.
            _counts.Incidents.InternalError("a pub/sub request", failure);
            asker.Refuse(_self, FaultCode.InvalidArgument, Outcome.NotApplied, "internal error; see the server's log"u8);
            return;
        }

        if (toOthers)
        {
            _sender.Spread(question, asker.Peer, request);
        }
        else
        {
            question.Finish(_self, _clock.Micros);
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
        else if (_order.IsOvertaken(MessageOrigin.Of(request), _clock.Micros) || request.Operation == LossNotice.Operation)
        {
            // A leader that hung may still publish its last commits. They count as lost, since they would arrive out of order.
            long lostMicros = LossNotice.LatestMicros(request.TimeoutMs, _clock.Micros);
            question.Add(AddLoss((ChannelKind)request.Argument, request.Key, lostMicros));
        }
        else if (question.Names is null)
        {
            int receivers = _deliveries.Add((ChannelKind)request.Argument, request.Key, request.Value, _listeners);
            _counts.Messages.Publish(isOwn, receivers);
            question.Add(receivers);
        }
        else if (ListenerQuestion.TryRead(request.Value, out ListenerQuestion asked, out ReadOnlySpan<byte> names))
        {
            if (asked.CountsOnly)
            {
                question.Add(ListenerQuestion.NumberFor(_listeners.CountOf(asked.Kind)));
            }
            else if (!_listeners.TryAnswer(asked, names, question.Names))
            {
                question.RefuseNames();
            }

            return !asked.OnlyHere;
        }

        return true;
    }
}
