using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing;

/// <content>Requests for partitions that are led here: reads take their place in the log's order, writes are proposed.</content>
internal sealed partial class Router
{
    private bool _wasUsed;

    /// <summary>Whether a request was routed since the last call.</summary>
    public bool TakeWasUsed()
    {
        bool wasUsed = _wasUsed;
        _wasUsed = false;
        return wasUsed;
    }

    private void CarryOut(
        EngineSession session, PartitionReplica replica, ReadOnlySpan<byte> encoded, in Request request, Slot slot, long deadlineMicros, bool isSpread)
    {
        if (!request.Operation.IsWrite())
        {
            if (WaitsBehindClient(session, replica, encoded, request, deadlineMicros))
            {
                return;
            }

            if (!replica.Locks.IsIdle && !_options.Bugs.ReadsPastLocks && WaitsForLocks(session, replica, encoded, request, deadlineMicros))
            {
                return;
            }

            LogIndex own = session.LastProposed(replica.Group.Partition, replica.Raft.Term);
            own = LogIndex.Max(own, replica.Expiry.AdvanceFor(request));
            var arrival = new EntryId(replica.Raft.Term, replica.Raft.LastIndex);
            bool isWitnessed = session.IsForwarder && ReadWitness.TryRead(encoded, out ReadWitness witness)
                && replica.Raft.IsQuorumWith(witness.Follower, witness.Term);
            own = own > replica.Raft.Applied ? own : LogIndex.Zero;
            PendingRequest read = PendingRequest.Keep(session, encoded, request, deadlineMicros) with { Slot = slot };
            replica.Reads.Add(read, arrival, own, isWitnessed);
            _table.MarkDirty(replica);
            return;
        }

        if (session.IsForwarder && PostponedReads.Has(session, replica))
        {
            // Applied now, the write would make this node gather what the other one has no room for.
            DeferBehindReads(session, replica, encoded, request, deadlineMicros, isSpread);
            return;
        }

        if (!session.IsForwarder || !request.IsInOrder)
        {
            TryWrite(session, replica, encoded, request, slot, deadlineMicros, isSpread);
            return;
        }

        ref ForwarderOrder order = ref session.OrderOf(replica.Group.Partition, _table.Ranges!.Partitions);
        if (!order.IsTurnOf(request.Session, replica.Raft.Term))
        {
            RefuseNotLeader(session, request.Id, replica.Group.Partition);
        }
        else if (TryWrite(session, replica, encoded, request, slot, deadlineMicros, isSpread))
        {
            order.Took(request.Session, replica.Raft.Term);
        }
    }

    /// <summary>
    /// A forwarded write is refused, and its node retries it together with all that has no reply yet. That would restart the node's long
    /// reads again and again, so while there are some the write waits here.
    /// </summary>
    private void DeferBehindReads(
        EngineSession session, PartitionReplica replica, ReadOnlySpan<byte> encoded, in Request write, long deadlineMicros, bool isSpread)
    {
        _hasWritesBehindReads = true;
        ClientKey? client = ClientKey.Of(session, write);
        ref ForwarderOrder order = ref session.OrderOf(replica.Group.Partition, _table.Ranges!.Partitions);
        bool isInTurn = !write.IsInOrder || order.IsTurnOf(write.Session, replica.Raft.Term);
        if (session.LongReads == 0 || !isInTurn || (client is null && !isSpread))
        {
            HoldOrRefuse(session, encoded, write, replica.Group.Partition, deadlineMicros);
            return;
        }

        if (write.IsInOrder)
        {
            order.Took(write.Session, replica.Raft.Term);
        }

        replica.Locks.WaitForRoom(PendingRequest.Keep(session, encoded, write, deadlineMicros), client);
    }

    /// <summary>Proposes a write, or refuses it; false when the leader can't take it, now or any more.</summary>
    private bool TryWrite(
        EngineSession session, PartitionReplica replica, ReadOnlySpan<byte> encoded, in Request request, Slot slot, long deadlineMicros, bool isSpread)
    {
        if (!isSpread && WaitsBehindClient(session, replica, encoded, request, deadlineMicros))
        {
            return true;
        }

        if ((isSpread || request.Operation == Operation.Script) && LacksMemoryForForwarded(request))
        {
            _options.Budget.Requests.CountWait();
            HoldOrRefuse(session, encoded, request, replica.Group.Partition, deadlineMicros);
            return false;
        }

        if (request.Operation == Operation.Script)
        {
            Scripts.Accept(PendingRequest.Keep(session, encoded, request, deadlineMicros));
            return true;
        }

        if (GuardedPop.IsGuarded(request) && !replica.Elements.Admits(request, _table.PartitionBy))
        {
            session.Reply(GuardedPop.Declined with { Id = request.Id, ServedBy = _options.Self, Partition = replica.Group.Partition });
            return true;
        }

        uint missing = LevelCheck.Missing(request, isSpread, replica.Machine.State.FeatureLevel);
        if ((request.Operation.Row().IsStep && missing > 0) || (request.Operation == Operation.Prepare && replica.RefusesPrepares))
        {
            // The home partition has the level, and this one is about to.
            RefuseOverloaded(session, request.Id, "the partition has not reached the required feature level yet; retry later", 50);
            return true;
        }

        // A level that all nodes support is active soon, as in the first moments of a new cluster.
        if (missing > 0 && (isSpread || request.Operation == Operation.MarkAbsent) && _systemGroup.SupportedLevel >= missing)
        {
            HoldOrRefuse(session, encoded, request, replica.Group.Partition, deadlineMicros);
            return false;
        }

        bool mayWait = false;
        Fault? fault = LevelCheck.Refuse(request, replica.Machine.State.FeatureLevel)
            ?? _admission.Refuse(replica, request, out mayWait, replica.LongWork.Early.Has(session, request.Id));
        if (fault is { } refusal)
        {
            if (mayWait && (!session.IsForwarder || request.IsInOrder))
            {
                HoldOrRefuse(session, encoded, request, replica.Group.Partition, deadlineMicros);
                return false;
            }

            session.Refuse(_options.Self, request.Id, refusal.Code, Outcome.NotApplied, refusal.Detail, refusal.RetryAfterMs);
            return true;
        }

        if (!_clock.IsSettled && CommandTranslator.SpeaksOfTime(request))
        {
            // A stamp can't be taken back, and most clocks are about to be heard, since this node has just been elected by most nodes.
            HoldOrRefuse(session, encoded, request, replica.Group.Partition, deadlineMicros);
            return false;
        }

        if (session.IsForwarder ? IsTooSoon(replica, request) : !HasRoom(replica))
        {
            HoldOrRefuse(session, encoded, request, replica.Group.Partition, deadlineMicros);
            return false;
        }

        if (isSpread)
        {
            BeginTransaction(session, replica, encoded, request, deadlineMicros);
            return true;
        }

        if (request.Operation == Operation.Resolve && Transactions.WithholdsOutcome(StepRequest.BodyOf(request).Id))
        {
            session.Refuse(_options.Self, request.Id, FaultCode.Overloaded, Outcome.NotApplied, "the transaction is still in progress");
            return true;
        }

        if ((!replica.Locks.IsIdle && WaitsForLocks(session, replica, encoded, request, deadlineMicros))
            || (!Scripts.Reservations.IsEmpty && Scripts.Reservations.TryDelay(session, replica, encoded, request, deadlineMicros)))
        {
            return true;
        }

        if (replica.Machine.ShowsTooMuch(request))
        {
            session.Refuse(_options.Self, request.Id, FaultCode.ValueTooLarge, Outcome.NotApplied, LimitErrors.ReplyTooLong);
            return true;
        }

        if (EarlyRuns.MayBeLong(request) && WaitsForEarlyRun(session, replica, encoded, request, slot, deadlineMicros))
        {
            return true;
        }

        switch (ProposeIfRoom(session, replica, request, slot, out EntryId id))
        {
            case ProposeResult.Accepted:
                session.Proposed(replica.Group.Partition, id, _table.Ranges!.Partitions);
                replica.LongWork.Early.Proposed(session, request.Id, id);
                replica.Writes.Add(new PendingWrite(id, session, request.Id, request.Operation, request.Flags, deadlineMicros, _nowMicros));
                _table.MarkDirty(replica);
                return true;
            case ProposeResult.TooMuchUncommitted when session.IsForwarder && !request.IsInOrder:
                // Brought again, it could be overtaken by what its client asked later.
                RefuseOverloaded(session, request.Id, "the partition has too many writes in flight; retry later", 50);
                return true;
            default:
                HoldOrRefuse(session, encoded, request, replica.Group.Partition, deadlineMicros);
                return false;
        }
    }

    /// <summary>Whether a write is long, and waits while the leader computes its result (docs/adr/0052).</summary>
    private bool WaitsForEarlyRun(
        EngineSession session, PartitionReplica replica, ReadOnlySpan<byte> encoded, in Request request, Slot slot, long deadlineMicros)
    {
        if (session.IsOfTransactions || replica.Machine.State.FeatureLevel < FeatureLevels.EarlyRuns)
        {
            return false;
        }

        _command.Clear();
        ulong stampMs = CommandTranslator.SpeaksOfTime(request) ? _clock.UnixMs : 0;
        _translator.ReplicaResultLimit = _admission.Buffers.ResultLimitOf(replica);
        _translator.Translate(request, slot, _table.PartitionBy, stampMs, replica.Machine.State, _command);
        bool waits = replica.LongWork.Early.MustWait(session, request.Id, _command.Written);
        _command.Clear();
        if (waits)
        {
            replica.Locks.Wait(PendingRequest.Keep(session, encoded, request, deadlineMicros), _clock.UnixMs, letsReadsPass: true);
        }

        return waits;
    }

    private ProposeResult Propose(PartitionReplica replica, in Request request, Slot slot, out EntryId id)
    {
        _command.Clear();
        bool isStamped = CommandTranslator.SpeaksOfTime(request) || _clock.IsStampDue(replica.Machine.State.TimeMs)
            || replica.Expiry.MayBeOverdue;
        ulong stampMs = isStamped ? _clock.UnixMs : 0;
        _translator.AheadMs = replica.AheadMs;
        _translator.ReplicaResultLimit = _admission.Buffers.ResultLimitOf(replica);
        _translator.Translate(request, slot, _table.PartitionBy, stampMs, replica.Machine.State, _command);
        ProposeResult result = replica.Raft.Propose(_command.Written, out id);
        if (request.Operation is Operation.Prepare or Operation.Finish && result == ProposeResult.Accepted)
        {
            replica.Locks.Proposed(_command.Written);
        }

        _command.Clear();
        return result;
    }
}
