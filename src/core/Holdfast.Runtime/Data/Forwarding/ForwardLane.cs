using System.Diagnostics.CodeAnalysis;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>
/// What is forwarded to one partition. It goes to one node at a time, in order. What comes back is sent again once nothing else is in
/// flight, in its old order and before anything that came later. Polls for changes go beside that order.
/// </summary>
internal sealed class ForwardLane(PartitionId partition, ForwarderSession session, RaftClock clock)
{
    /// <summary>
    /// How many bytes are in flight when more has to wait. It is far more than small requests need, and bounds what large ones put before the
    /// entries on the same connection, and what they make the leader refuse and them bring again.
    /// </summary>
    private const int LocalInFlightBytes = 1 << 20;

    /// <summary>How long what came back waits for the answers to the rest before that is sent again too: it may be lost.</summary>
    private const long LocalDrainMicros = 200_000;

    /// <summary>How much longer the lane waits for a reply that a retry can't replace, while the target is up.</summary>
    private const int SlowLeaderFactor = 10;

    /// <summary>The same after the leader has changed. A former leader may have a hung disk, and never reply.</summary>
    private const int FormerLeaderFactor = 5;

    /// <summary>A partition keeps an unused session for ten minutes.</summary>
    private const long MaxIdleMicros = 540_000_000;

    private readonly SortedDictionary<ulong, Forwarded> _returned = [];
    private readonly Dictionary<ulong, Forwarded> _writesAfterReads = [];
    private long? _leaderChangedMicros;
    private Wait _wait;
    private bool _mayGoAtOnce;
    private long _plainUntilMicros;
    private long _lastWriteMicros;
    private ulong _lastSentNumber;

    // Only requests to the current target count, so that a stalled node doesn't hold back those for its successor.
    private long _windowBytes;
    private bool _hasWindowWaiters;
    private int _turn;
    private bool _wasOpening;

    private enum Wait : byte
    {
        None,
        Room,
        Drained,
    }

    /// <summary>The partition.</summary>
    public PartitionId Partition => partition;

    /// <summary>The numbers of the writes.</summary>
    public ForwarderSession Session { get; } = session;

    /// <summary>How many requests are in flight that retries and requests to another leader wait for.</summary>
    public int InFlight { get; private set; }

    /// <summary>Where requests are sent, of late.</summary>
    public NodeId Target { get; private set; }

    /// <summary>How many polls were sent beside the rest and wait at <see cref="AsideTarget"/>.</summary>
    public int Asides { get; set; }

    /// <summary>Where polls were sent.</summary>
    public NodeId AsideTarget { get; set; }

    /// <summary>How many requests came back and wait to be sent again.</summary>
    public int ReturnedCount => _returned.Count;

    /// <summary>When the first of those requests came back.</summary>
    public long ReturnedSinceMicros { get; private set; }

    /// <summary>How many rounds of retries were sent.</summary>
    public int Retries { get; set; }

    /// <summary>Whether a write is in flight that was sent while a read of its client had no reply yet.</summary>
    public bool HasWritesAfterReads => _writesAfterReads.Count > 0;

    /// <summary>Whether the lane is on the list of those that may resume, or have results to release.</summary>
    public bool IsListed { get; set; }

    /// <summary>Whether held requests may be sent, or returned ones may be resent.</summary>
    public bool CanResume => _returned.Count > 0
        ? _mayGoAtOnce && InFlight == 0
        : _wait switch
        {
            Wait.Room => Session.CanTake,
            Wait.Drained => InFlight == 0,
            _ => _hasWindowWaiters && _windowBytes <= MaxInFlightBytes / 2,
        };

    private int MaxInFlightBytes => LocalInFlightBytes * clock.Timing.WindowScale;

    /// <summary>A forwarded write takes one round trip to the leader, and one from there to a follower.</summary>
    private long DrainMicros => clock.Timing.Extend(LocalDrainMicros, roundTrips: 2);

    /// <summary>The resource that a request must wait for, if <paramref name="leader"/> would execute it now.</summary>
    /// <param name="leader">The partition's leader.</param>
    /// <param name="isInternal">Whether it is the engine's own, such as a commit. The requests in the window may be waiting for it.</param>
    public Resource FindMissing(NodeId? leader, bool isInternal)
    {
        if (_returned.Count > 0 || (InFlight > 0 && Target != leader))
        {
            ResumeWhenDrained();
            return Resource.Leader;
        }

        // The first write of a session is answered before others go; reads after them wait with them.
        if (Session.Last == 1 && !Session.IsBegun)
        {
            _wait = Wait.Room;
            return Resource.Leader;
        }

        bool isFull = !isInternal && _windowBytes >= MaxInFlightBytes && Target == leader;
        _hasWindowWaiters |= isFull;
        return isFull ? Resource.Window : Resource.None;
    }

    /// <summary>A request waits until nothing is in flight.</summary>
    public void ResumeWhenDrained() => _wait = Wait.Drained;

    /// <summary>Whether the lane stops waiting for replies: another node leads now, or retries have waited too long.</summary>
    /// <param name="leader">Who leads the partition now.</param>
    /// <param name="needsReplies">Whether a request in flight could fail or get another result if it were retried.</param>
    /// <param name="isTargetUp">Whether the target may still reply.</param>
    /// <param name="nowMicros">The engine's time.</param>
    public bool IsToBeRecalled(NodeId leader, bool needsReplies, bool isTargetUp, long nowMicros)
    {
        _leaderChangedMicros = InFlight > 0 && leader != Target ? _leaderChangedMicros ?? nowMicros : null;
        long drainMicros = DrainMicros * (!needsReplies || !isTargetUp ? 1 : leader == Target ? SlowLeaderFactor : FormerLeaderFactor);
        bool hasLeftTarget = leader != Target && (!needsReplies || nowMicros - _leaderChangedMicros >= drainMicros);
        return InFlight > 0 && (hasLeftTarget || (_returned.Count > 0 && nowMicros - ReturnedSinceMicros >= drainMicros));
    }

    /// <summary>Notes a write in the lane's session that directly follows a read of its client.</summary>
    public void AddWriteAfterRead(Forwarded write) => _writesAfterReads[write.Sequence] = write;

    /// <summary>Forgets such a write; false if it is none.</summary>
    public bool RemoveWriteAfterRead(Forwarded write) =>
        HasWritesAfterReads && _writesAfterReads.GetValueOrDefault(write.Sequence) == write && _writesAfterReads.Remove(write.Sequence);

    /// <summary>The noted write with this number, or null.</summary>
    public Forwarded? FindWriteAfterRead(in SessionNumber number) =>
        _writesAfterReads.GetValueOrDefault(number.Sequence) is { } write && write.Session == number.Session ? write : null;

    /// <summary>
    /// Whether the next write starts a session. One that may have expired is replaced first. Otherwise a quick write could find that out
    /// while a slow one is in flight, and the retry of the slow one would have an unknown outcome.
    /// </summary>
    public bool StartsSession(long nowMicros)
    {
        if (nowMicros - _lastWriteMicros > MaxIdleMicros && Session.IsBegun && Session.LowestOpen > Session.Last)
        {
            Session.Renew();
            _wasOpening = false;
        }

        return Session.Last == 0;
    }

    /// <summary>
    /// Whether a long write needs a short one before it that opens the session. If that has just failed, the long one goes first.
    /// </summary>
    public bool TryOpenSession() => _wasOpening = !_wasOpening;

    /// <summary>A request that is not a poll is sent to <see cref="Forwarded.To"/>.</summary>
    public void Enter(Forwarded forwarded)
    {
        if (forwarded.To != Target)
        {
            Target = forwarded.To;
            _windowBytes = 0;
            _leaderChangedMicros = null;
            _turn++;
        }

        forwarded.Turn = _turn;
        forwarded.IsAwaited = forwarded.IsRepeatable || forwarded.Line is not null;
        InFlight += forwarded.IsAwaited ? 1 : 0;
        _windowBytes += WindowBytesOf(forwarded);
    }

    /// <summary>A request that is not a poll was answered, or is not waited for any more.</summary>
    public void Leave(Forwarded forwarded)
    {
        StopAwaiting(forwarded);
        _windowBytes -= forwarded.Turn == _turn ? WindowBytesOf(forwarded) : 0;
    }

    /// <summary>Stops waiting for a request's reply, which may still arrive.</summary>
    public void StopAwaiting(Forwarded forwarded)
    {
        InFlight -= forwarded.IsAwaited ? 1 : 0;
        forwarded.IsAwaited = false;
    }

    /// <summary>What was held back is about to be tried again.</summary>
    public void GoOn()
    {
        _wait = Wait.None;
        _hasWindowWaiters = false;
        _mayGoAtOnce = false;
    }

    /// <summary>Gives a request the number under which it is sent; false when it has to wait for others' answers.</summary>
    public bool TryNumber(Forwarded forwarded, long nowMicros)
    {
        if (forwarded.Kind == ForwardKind.Read)
        {
            forwarded.Sequence = forwarded.Order == 0 ? Session.Last : forwarded.Sequence;
            return true;
        }

        bool isNumbered = forwarded.Sequence > 0 && (forwarded.MayBeApplied || forwarded.Session == Session.Id);
        if (forwarded.Kind is ForwardKind.Plain or ForwardKind.Aside or ForwardKind.Spread || isNumbered)
        {
            return true;
        }

        if (nowMicros < _plainUntilMicros)
        {
            forwarded.Kind = ForwardKind.Plain;
            return true;
        }

        if (!Session.CanTake)
        {
            _wait = Wait.Room;
            _mayGoAtOnce = true;
            return false;
        }

        RemoveWriteAfterRead(forwarded);
        (forwarded.Session, forwarded.Sequence) = (Session.Id, Session.Take());
        _lastWriteMicros = nowMicros;
        return true;
    }

    /// <summary>The <see cref="Request.Follows"/> of a request that is being sent (docs/adr/0009).</summary>
    public ulong? NumberToFollow(Forwarded request)
    {
        if (request.Kind == ForwardKind.InSession && request.Session == Session.Id)
        {
            // A new leader never sees the writes that its predecessor has answered, so it must not wait for their numbers.
            bool isNext = request.Sequence == _lastSentNumber + 1;
            _lastSentNumber = request.Sequence;
            return isNext ? null : Session.OpenBefore(request.Sequence);
        }

        if (request is not { Kind: ForwardKind.Plain, Line: not null })
        {
            return null;
        }

        // If the leader sends back the plain write before it, it must send back this one too.
        ulong inherited = request.EarlierWrite is { Kind: ForwardKind.Plain, IsInFlight: true } earlier ? earlier.Follows : 0;
        (ulong id, ulong sequence) = request.Predecessor;
        return request.Follows = id == Session.Id && Session.IsOpen(sequence) ? sequence : inherited;
    }

    /// <summary>A request is to be sent again: at once when nothing is in flight any more, or with the next look for a leader.</summary>
    public void Return(Forwarded forwarded, bool atOnce, long nowMicros)
    {
        ReturnedSinceMicros = _returned.Count == 0 ? nowMicros : ReturnedSinceMicros;
        _returned.Add(forwarded.Order, forwarded);
        _mayGoAtOnce |= atOnce;
    }

    /// <summary>Withdraws a request from those that wait for a retry; false if it is not one of them.</summary>
    public bool TryWithdraw(Forwarded forwarded) => _returned.Count > 0 && _returned.Remove(forwarded.Order);

    /// <summary>Takes the first that came back of those after a place in the order.</summary>
    public bool TryTakeReturned(ulong after, [NotNullWhen(true)] out Forwarded? forwarded)
    {
        foreach ((ulong order, Forwarded first) in _returned)
        {
            forwarded = first;
            return order > after && _returned.Remove(order);
        }

        forwarded = default;
        return false;
    }

    /// <summary>Takes those that came back and match, in order.</summary>
    public void TakeReturned(Predicate<Forwarded> match, List<Forwarded> taken)
    {
        int before = taken.Count;
        foreach (Forwarded forwarded in _returned.Values)
        {
            if (match(forwarded))
            {
                taken.Add(forwarded);
            }
        }

        for (int i = before; i < taken.Count; i++)
        {
            _returned.Remove(taken[i].Order);
        }
    }

    /// <summary>A write is answered for good.</summary>
    public void Close(Forwarded forwarded, bool wasApplied, int payloadBytes = 0)
    {
        if (forwarded is { Kind: ForwardKind.InSession, Sequence: > 0 })
        {
            Session.Close(forwarded.Session, forwarded.Sequence, wasApplied, payloadBytes);
        }
    }

    /// <summary>What follows from an answer, other than one that the node does not lead the partition.</summary>
    public ForwardVerdict Judge(Forwarded forwarded, in Reply reply, long nowMicros) =>
        forwarded.Kind == ForwardKind.InSession ? JudgeWrite(forwarded, reply, nowMicros) : ForwardVerdict.Answer;

    /// <summary>
    /// Whether a reply is the result of executing the request. A refusal before the log says nothing of earlier attempts, nor that the
    /// partition knows the session. Malformed requests are refused on this node, so from the leader those faults are results.
    /// </summary>
    public static bool IsResult(in Reply reply) =>
        reply.Outcome == Outcome.Done || (reply.Fault.Row().IsResult && !GuardedPop.IsDeclined(reply));

    // The reply to a large request can take seconds, and the partition serves others meanwhile. So it must not fill the window alone.
    private static long WindowBytesOf(Forwarded forwarded) =>
        forwarded.Request.Length > ITransport.MaxFrameBytes || forwarded.Request.Session.IsInternal(forwarded.Request.Operation)
            ? 0
            : Math.Min(forwarded.Request.Length, LocalInFlightBytes / 2);

    private ForwardVerdict JudgeWrite(Forwarded forwarded, in Reply reply, long nowMicros)
    {
        if (reply.Outcome == Outcome.Unknown)
        {
            forwarded.MayBeApplied = true;
            return ForwardVerdict.Again;
        }

        if (forwarded.Refusal is not null && IsResult(reply))
        {
            return JudgeFence(forwarded, reply);
        }

        if (IsResult(reply))
        {
            // Also a fault: had an earlier attempt been applied, its result would have been repeated.
            Close(forwarded, wasApplied: true, reply.Payload.Length);
            return ForwardVerdict.Answer;
        }

        if (!forwarded.MayBeApplied && reply.Fault == FaultCode.SessionExpired)
        {
            if (forwarded.Session == Session.Id)
            {
                Session.Renew();
                _wasOpening = false;
            }

            RemoveWriteAfterRead(forwarded);
            forwarded.Sequence = 0;
            return ForwardVerdict.AgainAtOnce;
        }

        if (forwarded is { MayBeApplied: true, RefusedRetry: null } && reply.Fault != FaultCode.SessionExpired)
        {
            (forwarded.RefusedRetry, forwarded.Refusal) = (forwarded.Retry, Replies.Encode(reply).ToArray());
            return ForwardVerdict.AgainAtOnce;
        }

        Close(forwarded, wasApplied: false);
        if (forwarded.MayBeApplied)
        {
            return ForwardVerdict.AnswerUnknown;
        }

        return (reply.Flags & ReplyFlags.NotKept) != ReplyFlags.None ? SendPlainly(forwarded, reply, nowMicros) : ForwardVerdict.Answer;
    }

    private ForwardVerdict JudgeFence(Forwarded write, in Reply reply)
    {
        if (reply.Fault == FaultCode.ConditionFailed)
        {
            // This is the result of a fence, or of an attempt that changed nothing either.
            Close(write, wasApplied: true);
            return ForwardVerdict.AnswerRefusal;
        }

        // A retry gets the stored result in the write's own format. But a late copy may have been applied after later writes.
        write.Refusal = null;
        write.IsOvertaken |= write.LastRetryInOrder is not null || write.Line?.RetryOfFreshWrite >= write.RefusedRetry
            || write.Line?.IsLastInSession(write) == false;
        return ForwardVerdict.AgainAtOnce;
    }

    private ForwardVerdict SendPlainly(Forwarded forwarded, in Reply reply, long nowMicros)
    {
        // The results of a batch may be too long to be kept by themselves; with others it is the table that is full.
        if (forwarded.Request.Operation != Operation.Batch)
        {
            _plainUntilMicros = nowMicros + (reply.RetryAfterMs * 1000L);
        }

        forwarded.Kind = ForwardKind.Plain;
        return ForwardVerdict.AgainAtOnce;
    }
}

/// <summary>What follows from an answer to a forwarded request.</summary>
internal enum ForwardVerdict
{
    /// <summary>It is the answer.</summary>
    Answer,

    /// <summary>No attempt has changed anything or ever will, so <see cref="Forwarded.Refusal"/> is the answer.</summary>
    AnswerRefusal,

    /// <summary>Whether the write was applied can't be told any more.</summary>
    AnswerUnknown,

    /// <summary>The request is sent again with the next look for a leader.</summary>
    Again,

    /// <summary>The request is sent again as soon as nothing else is in flight.</summary>
    AgainAtOnce,
}
