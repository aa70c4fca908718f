using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing.Leader;

/// <summary>
/// Takes a write from its arrival at the leader to the log, the transaction coordinator or the script runner. <see cref="RunStages"/>
/// lists the stages. Each returns null to pass the write on.
/// </summary>
internal sealed class WritePath(
    RequestPathSetup setup,
    Deferrals deferrals,
    LockWaits locks,
    MemoryWaits memory,
    WriteProposer proposer,
    Coordinator transactions,
    ScriptRunner scripts)
{
    private readonly EngineOptions _options = setup.Options;

    private enum Disposition : byte
    {
        /// <summary>The write is proposed, queued at its replica, or has its final reply.</summary>
        Taken,

        /// <summary>The write will be routed again, so its sender's later writes must not be taken before it.</summary>
        Deferred,
    }

    /// <summary>Whether forwarded writes wait for postponed reads, and have to be resumed in the next turn.</summary>
    public bool HasWritesBehindReads { get; set; }

    public void Execute(in LeaderRequest write, long nowMicros)
    {
        int waiting = write.Replica.Locks.Waiting;
        ExecuteInTurn(write, nowMicros);

        // A write that is no longer queued here was refused or sent back. Its pieces would take the room of other large writes.
        if (proposer.NeedsPieces(write) && write.Replica.Locks.Waiting == waiting)
        {
            write.Replica.LongWork.Large.Abandon(write.Key);
        }
    }

    private void ExecuteInTurn(in LeaderRequest write, long nowMicros)
    {
        (EngineSession session, Term term) = (write.Session, write.Replica.Raft.Term);
        if (session.IsForwarder && session.HasReadsBefore(write.Request.Id, write.Replica))
        {
            // Applying the write would force those reads to run, and the other node has no room for their replies.
            DeferBehindReads(write);
        }
        else if (session.IsForwarder && !OrderOf(write).IsTurnOf(write.Request, term))
        {
            deferrals.RefuseNotLeader(session, write.Request.Id, write.Partition);
        }
        else if (RunOrRefuse(write, nowMicros) == Disposition.Taken && session.IsForwarder && write.Request.IsInOrder)
        {
            OrderOf(write).Took(write.Request.Session, term);
        }
    }

    private Disposition RunOrRefuse(in LeaderRequest write, long nowMicros)
    {
        try
        {
            return RunStages(write, nowMicros);
        }
        catch (WriteNotEncodedException failure)
        {
            // The usual cause is a lack of memory, so a retry may succeed.
            return Refuse(write, FaultCode.Overloaded, failure.Message, 100);
        }
    }

    private Disposition RunStages(in LeaderRequest write, long nowMicros)
    {
        if (memory.Counts(write.Request) && WaitForMemory(write, nowMicros) is { } disposition)
        {
            return disposition;
        }

        if (write.IsSpread || IsSpreadByState(write))
        {
            return Admit(write) ?? CheckHome(write) ?? BeginTransaction(write, nowMicros);
        }

        if (write.Request.Operation == Operation.Script)
        {
            return KeepClientOrder(write) ?? StartScript(write);
        }

        return KeepClientOrder(write)
            ?? Admit(write)
            ?? WaitForKeys(write, nowMicros)
            ?? CheckSlots(write)
            ?? CheckWork(write)
            ?? Precompute(write, nowMicros)
            ?? ProposePieces(write, nowMicros)
            ?? WaitForTime(write)
            ?? WaitForLog(write)
            ?? Propose(write, nowMicros);
    }

    private Disposition? Admit(in LeaderRequest write) =>
        DeclineGuardedPop(write) ?? WaitForLevel(write) ?? CheckToken(write) ?? CheckLimits(write) ?? WaitForCapacity(write);

    private Disposition? KeepClientOrder(in LeaderRequest write) => locks.TryQueueBehindClient(write) ? Disposition.Taken : null;

    private Disposition? WaitForMemory(in LeaderRequest write, long nowMicros)
    {
        AwaitedMemory missing = memory.FindMissing(write, nowMicros);
        if (missing == AwaitedMemory.None)
        {
            return null;
        }

        _options.Budget.Requests.CountWait();
        return memory.TryQueuePlaceholder(write, missing, nowMicros) ? Disposition.Taken : Defer(write);
    }

    private Disposition? DeclineGuardedPop(in LeaderRequest write)
    {
        if (!GuardedPop.IsGuarded(write.Request) || write.Replica.Elements.Admits(write.Request, setup.Table.PartitionBy))
        {
            return null;
        }

        write.Session.Reply(GuardedPop.Declined with { Id = write.Request.Id, ServedBy = _options.Self, Partition = write.Partition });
        return Disposition.Taken;
    }

    private Disposition? WaitForLevel(in LeaderRequest write)
    {
        Operation operation = write.Request.Operation;
        uint missing = LevelCheck.Missing(write.Request, write.Replica.Machine.State.FeatureLevel);

        // The leader raises the partition's limit for values right after its level.
        int maxValueBytes = write.Replica.Machine.State.MaxValueBytes;
        bool needsLimit = write.Request.Value.Length > maxValueBytes && maxValueBytes < setup.Table.MaxValueBytes;
        if (((missing > 0 || needsLimit) && operation.Row().IsStep)
            || (operation == Operation.Prepare && write.Replica.RefusesPrepares))
        {
            // The home partition has the level, and this one is about to.
            return Refuse(write, FaultCode.Overloaded, "the partition has not reached the required feature level yet; retry later", 50);
        }

        // A level that all nodes support is active soon, as in the first moments of a new cluster.
        return needsLimit || (missing > 0 && setup.SystemGroup.SupportedLevel >= missing) ? Defer(write) : null;
    }

    private Disposition? CheckToken(in LeaderRequest write)
    {
        if (setup.Admission.Tokens?.Refuse(write.Replica, write.Request) is not { } detail)
        {
            return null;
        }

        // The flag makes a coordinator abort its transaction, instead of retrying it with the locks held.
        write.Session.Refuse(_options.Self, write.Request.Id, FaultCode.Overloaded, Outcome.NotApplied, detail, 1_000, ReplyFlags.NotKept);
        return Disposition.Taken;
    }

    private Disposition? CheckLimits(in LeaderRequest write)
    {
        (EngineSession session, PartitionReplica replica) = (write.Session, write.Replica);
        bool mayWait = false;
        bool wasAdmitted = replica.LongWork.Early.Has(session, write.Request) || proposer.HasPieces(write);
        Fault? fault = LevelCheck.Refuse(write.Request, replica.Machine.State.FeatureLevel)
            ?? setup.Admission.Refuse(replica, write.Request, out mayWait, wasAdmitted);

        // The first copy of a retry may be what has filled the memory, and its client must learn that it was applied.
        bool canLog = !setup.Admission.IsLogHeld;
        if (fault is not { } refusal || (canLog && refusal.Code is FaultCode.MemoryFull or FaultCode.DiskFull or FaultCode.Overloaded
            && replica.Machine.IsRetry(write.Request)))
        {
            return null;
        }

        // A new leader recognizes a retry only after it has applied its predecessor's entries.
        mayWait |= canLog && write.Request.IsInOrder && replica.AppliedTerm != replica.Raft.Term;
        return mayWait && (!session.IsForwarder || write.Request.IsInOrder || MustWaitHere(write))
            ? Defer(write)
            : Refuse(write, refusal.Code, refusal.Detail, refusal.RetryAfterMs);
    }

    private Disposition? WaitForCapacity(in LeaderRequest write)
    {
        // A timestamp can't be taken back. Most nodes have just elected this one, so their clocks are about to be known.
        bool needsClock = !setup.WallClock.IsSettled && CommandTranslator.SpeaksOfTime(write.Request);
        return needsClock || !proposer.HasRoomFor(write) ? Defer(write) : null;
    }

    private Disposition? WaitForKeys(in LeaderRequest write, long nowMicros)
    {
        if (write.Request.Operation == Operation.Resolve && IsOutcomeWithheld(write.Request))
        {
            return Refuse(write, FaultCode.Overloaded, "the transaction is still in progress");
        }

        if (write.Request.Operation == Operation.GiveSlots && FindObstacleToGive(write) is { } obstacle)
        {
            return Refuse(write, FaultCode.Overloaded, obstacle, 100);
        }

        // An aborted prepare would block its keys until its last piece, or use up the result that its retry needs.
        if ((proposer.NeedsPieces(write) || write.Replica.LongWork.Early.HasResult(write.Session, write.Request))
            && write.Replica.Locks.IsAborted(write.Request))
        {
            return Refuse(write, FaultCode.Overloaded, "the transaction has already ended");
        }

        bool isFree = write.Replica.Locks.IsIdle && scripts.Reservations.IsEmpty;
        return !isFree && locks.TryQueueForLocks(write, nowMicros) ? Disposition.Taken : null;
    }

    /// <summary>These can last for minutes, and a Give that waited for them would stop the whole partition.</summary>
    private static string? FindObstacleToGive(in LeaderRequest give) =>
        !HandOverRequests.MovesKeys(give.Request) ? null
        : HandOverRequests.MoveOf(give.Request)?.Id <= give.Replica.Machine.State.SlotVersion ? null
        : give.Replica.Cuts.HasReaders ? "a snapshot of the partition is being read; retry later"
        : give.Replica.Machine.State.IsFlushing ? "the partition is being flushed; retry later"
        : null;

    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool IsOutcomeWithheld(in Request resolve) => transactions.WithholdsOutcome(StepRequest.BodyOf(resolve).Id);

    /// <summary>The write has waited for any hand-over in the log, so the state has the slots that it would find.</summary>
    private Disposition? CheckSlots(in LeaderRequest write) =>
        write.Replica.Machine.Serves(write.Request, write.Slot) ? null : Moved(write);

    /// <summary>The sender may have split a batch by a layout that this node doesn't know yet. A coordinator waits for that.</summary>
    private static bool IsSpreadByState(in LeaderRequest write) =>
        write.Request is { Operation: Operation.Batch, Binding: Binding.Home } && !write.Replica.Machine.Serves(write.Request, write.Slot);

    /// <summary>An idempotency key is stored with the slot of the batch's key. The transaction's steps check its other keys.</summary>
    private Disposition? CheckHome(in LeaderRequest batch) =>
        batch.Request.Token.IsEmpty || batch.Replica.Machine.Slots.Contains(batch.Slot) ? null
        : batch.Replica.AppliedTerm != batch.Replica.Raft.Term ? Defer(batch)
        : Moved(batch);

    /// <summary>A retry still gets its stored result.</summary>
    private Disposition? Moved(in LeaderRequest write)
    {
        // Before the first move, a deletion's steps have the same tokens in all partitions, and a parcel may have brought another's result.
        bool mayMeetCopy = write.Request is { Operation: Operation.Clear, SlotVersion: 0, Session.IsNone: true };
        if (!mayMeetCopy && write.Replica.Machine.IsRetry(write.Request) && !_options.Bugs.ChecksSlotsBeforeResults)
        {
            return null;
        }

        // Its sender knew that the keys are in several partitions, and sent it only in case it is a retry.
        if (write.Request is { Operation: Operation.Call, Binding: Binding.Home, Token.IsEmpty: false })
        {
            return Refuse(write, FaultCode.CrossSlot, RequestCheck.SpreadCallDetail);
        }

        write.Session.RefuseMoved(_options.Self, write.Request.Id);
        return Disposition.Taken;
    }

    private Disposition? CheckWork(in LeaderRequest write) =>
        write.Request.Operation is Operation.Prepare or Operation.Decide && IsSharedAndLong(write)
            ? Refuse(write, FaultCode.ValueTooLarge, "these requests take too long to be committed together")
            : null;

    /// <summary>
    /// The step of a merged round or a pack holds the keys of several requests, so it must be short. Its coordinator separates them.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool IsSharedAndLong(in LeaderRequest step) =>
        StepRequest.BodyOf(step.Request) is { Members.IsEmpty: false } body && !step.Replica.Machine.FitIntoSlice(body.Operations);

    private Disposition? Precompute(in LeaderRequest write, long nowMicros) => !EarlyRuns.MayBeLong(write.Request, write.Replica) ? null
        : proposer.IsApplied(write) ? Propose(write, nowMicros, isApplied: true)
        : proposer.TryPrecompute(write) ? Disposition.Taken
        : null;

    private Disposition? ProposePieces(in LeaderRequest write, long nowMicros) => !proposer.NeedsPieces(write) ? null
        : proposer.IsApplied(write) ? Propose(write, nowMicros, isApplied: true)
        : proposer.TryQueueForPieces(write) ? Disposition.Taken
        : null;

    private Disposition? WaitForTime(in LeaderRequest write) =>
        write.Request.TimeMs != 0 && locks.TryQueueForTime(write) ? Disposition.Taken : null;

    /// <summary>
    /// A forwarded write waits here for room in the log, if memory allows. Sending it back would stop all clients of its node until that
    /// node's other requests have their replies, and one of those may be a long script.
    /// </summary>
    private Disposition? WaitForLog(in LeaderRequest write) => !write.Session.IsForwarder || HasLogRoom(write) ? null : QueueForLog(write);

    private Disposition QueueForLog(in LeaderRequest write)
    {
        if (proposer.Room.IsLarge(write.Encoded.Length) && setup.Table.LocalReplicas.Sum(static replica => replica.Locks.BytesWaitingForLog)
            >= _options.Budget.Bytes / ForwardLane.BudgetDivisor / _options.PartitionEngines)
        {
            return Defer(write);
        }

        write.Replica.Locks.WaitForLog(write.Keep(), ClientKey.Of(write.Session, write.Request));
        return Disposition.Taken;
    }

    private bool HasLogRoom(in LeaderRequest write)
    {
        (PartitionReplica replica, LogRoom room) = (write.Replica, proposer.Room);
        if (!write.Request.IsInOrder)
        {
            // A WindowCheck must not pass the writes that wait for room, or its node would count them as blocked and send more.
            return replica.Locks.BytesWaitingForLog == 0 || !NoOpWrite.Is(write.Request);
        }

        if (room.AdmitsForwarded(replica, write.Encoded.Length, localsWait: deferrals.HasHeld(replica))
            || !write.KeepsOrderAtReplica || proposer.NeedsPieces(write))
        {
            return true;
        }

        // A write that waits for room claims no keys. These would lose their turn, their time or their computed result.
        return !room.IsFull(replica) && (replica.Locks.AgeOf(write.Session, write.Request) is not null || write.Request.TimeMs != 0
            || replica.LongWork.Early.Has(write.Session, write.Request));
    }

    private Disposition Propose(in LeaderRequest write, long nowMicros, bool isApplied = false) =>
        proposer.Propose(write, nowMicros, isApplied) is var result && result == ProposeResult.Accepted
            ? Disposition.Taken
            : OnNotProposed(write, result);

    private Disposition OnNotProposed(in LeaderRequest write, ProposeResult result) => result switch
    {
        // A retry would propose all pieces again, which may be what has used up the room.
        ProposeResult.TooMuchUncommitted when proposer.HasPieces(write) => WaitForRoom(write),

        // These steps free locks. Their retries would rarely find room between pieces and the writes that wait here.
        ProposeResult.TooMuchUncommitted when write.Request.Operation is Operation.Finish or Operation.Resolve => WaitForRoom(write),

        // A step's coordinator retries it. For any other write, its client's later requests could overtake a retry.
        ProposeResult.TooMuchUncommitted when write.Session.IsForwarder && !write.Request.IsInOrder && !MustWaitHere(write) =>
            Refuse(write, FaultCode.Overloaded, "the partition has too many writes in flight; retry later", 50),
        _ => Defer(write),
    };

    private static Disposition WaitForRoom(in LeaderRequest write)
    {
        write.Replica.Locks.WaitForRoom(write.Keep(), ClientKey.Of(write.Session, write.Request));
        return Disposition.Taken;
    }

    private Disposition StartScript(in LeaderRequest script)
    {
        scripts.Accept(script.Keep());
        return Disposition.Taken;
    }

    private Disposition BeginTransaction(in LeaderRequest batch, long nowMicros)
    {
        bool isCut = batch.Request.Operation == Operation.Cut;
        SpreadBatch? parts =
            isCut ? null : SpreadBatch.TrySplit(batch.Request, batch.Partition, setup.Table.Layout!, setup.Table.PartitionBy);
        batch.Session.BeginSteps(batch.Request.Id, nowMicros);

        // The runner counts scripts one by one.
        bool isOfScripts = batch.Session is { IsOfCluster: true, IsForwarder: false } || RequestCheck.IsScriptRequest(batch.Request);
        setup.Counts.AddSpanning(isCut || isOfScripts ? 0 : 1);
        transactions.Begin(batch.Keep(), batch.Replica, parts);
        return Disposition.Taken;
    }

    /// <summary>
    /// Refusing a forwarded write makes its node resend everything that has no reply yet. The copies of its reads would queue behind
    /// the old ones, and get the write refused again. So the write waits here.
    /// </summary>
    private void DeferBehindReads(in LeaderRequest write)
    {
        HasWritesBehindReads = true;
        Term term = write.Replica.Raft.Term;
        ClientKey? client = ClientKey.Of(write.Session, write.Request);
        if (!OrderOf(write).IsTurnOf(write.Request, term))
        {
            deferrals.RefuseNotLeader(write.Session, write.Request.Id, write.Partition);
            return;
        }

        // No write can overtake the first one of a session, because none is sent before its reply.
        if (client is null && !write.IsSpread && write.Request is not { IsInOrder: true, Session.Sequence: 1 })
        {
            Defer(write);
            return;
        }

        if (write.Request.IsInOrder)
        {
            OrderOf(write).Took(write.Request.Session, term);
        }

        write.Replica.Locks.WaitForRoom(write.Keep(), client);
    }

    private ref ForwarderOrder OrderOf(scoped in LeaderRequest write)
    {
        EngineSession session = write.Session;
        return ref session.OrderOf(write.Partition, setup.Table.Layout!.Partitions);
    }

    /// <summary>
    /// A forwarded write without a number waits here, or its client's later writes could overtake a retry. If an older node hasn't said
    /// what the write follows, waiting could let it overtake an earlier write instead.
    /// This node's deferred requests may be waiting for a transaction's step, a script's commit, or the room that pieces take.
    /// </summary>
    private bool MustWaitHere(in LeaderRequest write) => write.Session.IsForwarder
        ? write.Request is { IsInOrder: false, Follows: not null }
        : write.Session.IsOfCluster || proposer.HasPieces(write);

    private Disposition Defer(in LeaderRequest write)
    {
        if (MustWaitHere(write))
        {
            return WaitForRoom(write);
        }

        deferrals.Defer(write.Session, write.Encoded, write.Request, write.Partition, write.DeadlineMicros);
        return Disposition.Deferred;
    }

    private Disposition Refuse(in LeaderRequest write, FaultCode code, string detail, uint retryAfterMs = 0)
    {
        write.Session.Refuse(_options.Self, write.Request.Id, code, Outcome.NotApplied, detail, retryAfterMs);
        return Disposition.Taken;
    }
}
