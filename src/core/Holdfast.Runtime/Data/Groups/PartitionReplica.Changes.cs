using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Groups;

/// <content>Telling those who watch of what was applied.</content>
internal sealed partial class PartitionReplica
{
    /// <summary>What is left of a request's time for its answer to travel, so that it is there before the asker gives up.</summary>
    public const long WayBackMicros = 100_000;

    /// <summary>Whether it is a member of its group and knows a leader, from which it hears what is committed.</summary>
    public bool FollowsItsGroup =>
        Raft.Leader is not null && (Raft.Configuration.IsVoter(Raft.Id) || Raft.Configuration.IsLearner(Raft.Id));

    private readonly ChangeWaiters _changeWaiters = new();
    private ChangeJudge? _tellNew;
    private Revision _told;

    /// <summary>
    /// Answers a request for changes from what this replica has applied, or lets it wait until there are some; who would wait beyond the
    /// number that may is told of none.
    /// </summary>
    public void TellChanges(EngineSession session, ReadOnlySpan<byte> encoded, in Request request, long nowMicros, long deadlineMicros)
    {
        long until = Math.Min(nowMicros + (Math.Clamp(request.Argument, 0, uint.MaxValue) * 1_000), deadlineMicros - WayBackMicros);
        if (request.Operation == Operation.Query)
        {
            PollSpace(PendingRequest.Keep(session, encoded, request, deadlineMicros) with { Slot = SlotOf(request) }, nowMicros, until);
            return;
        }

        Reply reply = Machine.ReadChanges(request, request.Revision);
        bool waits = (request.Flags & RequestFlags.FromNow) == RequestFlags.None && IsNothing(reply) && until > nowMicros;
        if (!waits || _changeWaiters.IsFull)
        {
            reply.RetryAfterMs = waits ? 1_000U : 0;
            session.Reply(reply);
            return;
        }

        // From here on, what the waiters have seen is what there is.
        TellNewChanges();
        var pending = PendingRequest.Keep(session, encoded, request, deadlineMicros);
        _changeWaiters.Add(new ChangeWaiter(pending, new Revision((ulong)reply.Number), until));
    }

    /// <summary>The clients that are blocked on its keys.</summary>
    public BlockedClients Blocked { get; }

    /// <summary>Whether blocked clients or watches wait here.</summary>
    public bool HasWaiters => !Blocked.IsEmpty || _changeWaiters.Count > 0;

    /// <summary>Answers those who wait for what was applied since the last call.</summary>
    public void TellNewChanges(long nowMicros)
    {
        Blocked.Serve(nowMicros);
        TellNewChanges();
    }

    private void TellNewChanges()
    {
        if (_told == Machine.State.Revision)
        {
            return;
        }

        _told = Machine.State.Revision;
        if (_changeWaiters.Count > 0)
        {
            _changeWaiters.Serve(_tellNew ??= TellNew);
        }
    }

    /// <summary>Answers those who have waited long enough: there was nothing.</summary>
    public void TellLate(long nowMicros)
    {
        Blocked.Expire(nowMicros);
        if (_changeWaiters.Count > 0)
        {
            _changeWaiters.Serve((ref ChangeWaiter waiter) => nowMicros >= waiter.UntilMicros && Tell(ref waiter, evenOfNothing: true));
        }
    }

    private static bool IsNothing(in Reply reply) => reply.Payload.IsEmpty && (reply.Flags & (ReplyFlags.More | ReplyFlags.Gap)) == ReplyFlags.None;

    private bool TellNew(ref ChangeWaiter waiter) => Tell(ref waiter, evenOfNothing: false);

    /// <summary>Replies with the events of a space, or waits until the space reaches the first revision that the request names.</summary>
    private void PollSpace(in PendingRequest poll, long nowMicros, long untilMicros)
    {
        var waiter = new ChangeWaiter(poll, default, untilMicros) { Space = SpaceHeaderFor(poll) };
        if (TryReplyToSpacePoll(waiter, isLate: untilMicros <= nowMicros))
        {
            poll.Release();
        }
        else if (_changeWaiters.IsFull)
        {
            poll.Session.Refuse(_self, poll.Id, FaultCode.Overloaded, Outcome.NotApplied, "too many watches wait here; retry later", 1_000);
            poll.Release();
        }
        else
        {
            TellNewChanges();
            _changeWaiters.Add(waiter);
        }
    }

    private bool TryReplyToSpacePoll(in ChangeWaiter waiter, bool isLate)
    {
        Request request = waiter.Request.Decode();
        SpaceHeader now = SpaceHeaderFor(waiter.Request);
        bool wasReplaced = now.Restores != waiter.Space.Restores || now.Revision < waiter.Space.Revision;
        bool isDue = isLate || wasReplaced || !Machine.Slots.Contains(waiter.Request.Slot.GetValueOrDefault())
            || now.Revision >= SpaceCalls.FirstRevisionOf(request.Value);
        if (isDue)
        {
            Answer(waiter.Request.Session, request, waiter.Request.Slot.GetValueOrDefault());
        }

        return isDue;
    }

    private SpaceHeader SpaceHeaderFor(in PendingRequest poll) =>
        Machine.State.SpaceHeaderOf(poll.Slot.GetValueOrDefault(), Request.KeyOf(poll.Bytes));

    private bool Tell(ref ChangeWaiter waiter, bool evenOfNothing)
    {
        if (waiter.Request.Operation == Operation.Query)
        {
            return TryReplyToSpacePoll(waiter, isLate: evenOfNothing);
        }

        Revision after = Machine.Bugs.TellsLastChangeAlone && !evenOfNothing ? new Revision(Machine.State.Revision.Value - 1) : waiter.Seen;
        Reply reply = Machine.ReadChanges(waiter.Request.Decode(), after);
        if (IsNothing(reply) && !evenOfNothing)
        {
            waiter = waiter with { Seen = new Revision((ulong)reply.Number) };
            return false;
        }

        waiter.Request.Session.Reply(reply);
        return true;
    }
}
