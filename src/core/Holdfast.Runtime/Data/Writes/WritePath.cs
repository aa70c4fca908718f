using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Forwarding;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>
/// Takes a write from its arrival at the leader to the log, the transaction coordinator or the script runner. <see cref="RunStages"/>
/// lists the stages. Each returns null to pass the write on.
/// </summary>
internal sealed class WritePath(
    RequestPathSetup setup,
    PartitionQueues queues,
    WriteRoom room,
    PartitionAvailability availability,
    Placeholders placeholders,
    WriteProposer proposer,
    Coordinator transactions,
    ScriptRunner scripts)
{
    private readonly EngineOptions _options = setup.Options;

    private enum Disposition : byte
    {
        /// <summary>The write is proposed, waits here, or has its final reply.</summary>
        Taken,

        /// <summary>The write was not queued. If its sender retries it, that node's later writes must not be taken before it.</summary>
        SentBack,
    }

    public void Execute(in LeaderRequest write, long nowMicros)
    {
        int waiting = write.Replica.Locks.Waiting + queues.Count;
        ExecuteInTurn(write, nowMicros);

        // A write that is no longer queued here was refused or sent back. Its pieces would take the room of other large writes.
        if (proposer.NeedsPieces(write) && write.Replica.Locks.Waiting + queues.Count == waiting)
        {
            write.Replica.LongWork.Large.Abandon(write.Key);
        }
    }

    private void ExecuteInTurn(in LeaderRequest write, long nowMicros)
    {
        (EngineSession session, Term term) = (write.Session, write.Replica.Raft.Term);
        if (session.IsForwarder && !OrderOf(write).IsTurnOf(write.Request, term))
        {
            queues.SendBack(session, write.Request, write.Partition);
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
        bool isSpread = write.IsSpread || IsSpreadByState(write);
        if ((WaitForMemory(write, nowMicros) ?? KeepClientOrder(write, isSpread)) is { } disposition)
        {
            return disposition;
        }

        if (isSpread)
        {
            return Admit(write) ?? CheckHome(write) ?? WaitForEarlierTurns(write) ?? BeginTransaction(write, nowMicros);
        }

        if (write.Request.Operation == Operation.Script)
        {
            return StartScript(write);
        }

        return Admit(write)
            ?? WaitForKeys(write, nowMicros)
            ?? CheckSlots(write)
            ?? CheckWork(write)
            ?? Precompute(write, nowMicros)
            ?? ProposePieces(write, nowMicros)
            ?? Propose(write, nowMicros);
    }

    private Disposition? Admit(in LeaderRequest write) =>
        DeclineGuardedPop(write) ?? WaitForLevel(write) ?? CheckToken(write) ?? WaitInLine(write) ?? CheckLimits(write)
        ?? WaitForClock(write) ?? WaitForLog(write);

    private Disposition? WaitForMemory(in LeaderRequest write, long nowMicros)
    {
        Resource missing = placeholders.Counts(write.Request) ? placeholders.FindMissing(write, nowMicros) : Resource.None;
        return missing == Resource.None ? null : placeholders.TryAdd(write, missing, nowMicros) ? Disposition.Taken : Disposition.SentBack;
    }

    /// <summary>A write joins its client's latest waiting request. Those in the partition's queue are later than those at a lock.</summary>
    private Disposition? KeepClientOrder(in LeaderRequest write, bool isSpread)
    {
        bool followsReads = write.Session.IsForwarder && write.Session.HasReadsBefore(write.Request.Id, write.Replica);
        bool isBehindClient = queues.HasClient(write.Partition, write.Session, write.Request);
        return !isBehindClient && !isSpread && write.Replica.Locks.TryQueueBehindClient(write) ? Disposition.Taken
            : followsReads ? Wait(write, Resource.EarlierReads)
            : isBehindClient ? Wait(write, Resource.Turn)
            : null;
    }

    private Disposition? DeclineGuardedPop(in LeaderRequest write)
    {
        if (!GuardedPop.IsGuarded(write.Request) || write.Replica.Blocked.Admits(write.Request))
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
        return needsLimit || (missing > 0 && setup.SystemGroup.SupportedLevel >= missing) ? Wait(write, Resource.Readiness) : null;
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

    /// <summary>Comes before <see cref="CheckLimits"/>, which counts a write toward the memory limit.</summary>
    private Disposition? WaitInLine(in LeaderRequest write) =>
        room.IsBehindOthers(write, WriteRoom.LogOf(write)) ? Wait(write, WriteRoom.LogOf(write)) : null;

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
        return mayWait ? Wait(write, Resource.Space) : Refuse(write, refusal.Code, refusal.Detail, refusal.RetryAfterMs);
    }

    /// <summary>
    /// A timestamp can't be taken back. Most nodes have just elected this one, so their clocks are about to be known. And a commit's own
    /// time comes from another node's clock, which may be ahead.
    /// </summary>
    private Disposition? WaitForClock(in LeaderRequest write) =>
        (setup.WallClock.IsSettled ? write.Request.TimeMs > setup.WallClock.UnixMs : CommandTranslator.SpeaksOfTime(write.Request))
            ? Wait(write, Resource.Readiness)
            : null;

    private Disposition? WaitForLog(in LeaderRequest write) =>
        room.HasLogRoom(write, proposer.EntryBytesOf(write)) ? null : Wait(write, WriteRoom.LogOf(write));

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
            && write.Replica.Locks.Logged.IsAborted(write.Request))
        {
            return Refuse(write, FaultCode.Overloaded, "the transaction has already ended");
        }

        return !write.Replica.Locks.IsIdle && write.Replica.Locks.TryQueue(write, availability, nowMicros) ? Disposition.Taken : null;
    }

    /// <summary>A woken client's transaction has its home at the key that it was woken for.</summary>
    private static Disposition? WaitForEarlierTurns(in LeaderRequest batch)
    {
        if (BlockedClients.RankOf(batch.Request) == 0 || !batch.Replica.Blocked.MustWait(batch.Request, isSpread: true))
        {
            return null;
        }

        batch.Replica.Locks.Queue(batch.Keep(), QueuesBehind.OwnClient);
        return Disposition.Taken;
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
        : batch.Replica.AppliedTerm != batch.Replica.Raft.Term ? Wait(batch, Resource.Readiness)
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
        : !write.Replica.Blocked.IsEmpty && HidesElement(write)
            ? Refuse(write, FaultCode.ValueTooLarge, "a blocked client must be served between these requests")
        : null;

    /// <summary>A forwarded commit may be a retry, which only the log can refuse.</summary>
    private static bool HidesElement(in LeaderRequest write) => write.Request.Operation is Operation.Prepare or Operation.Decide
        ? write.Replica.Blocked.HidesElement(write.Request, isShared: !StepRequest.BodyOf(write.Request).Members.IsEmpty)
        : !write.Session.IsForwarder && write.Replica.Blocked.HidesElement(write.Request, isShared: false);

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

    private Disposition Propose(in LeaderRequest write, long nowMicros, bool isApplied = false) =>
        proposer.Propose(write, nowMicros, isApplied) switch
        {
            Resource.None => Disposition.Taken,
            Resource.Leader when write.CannotBeSentBack => Wait(write, Resource.Readiness),
            Resource missing => Wait(write, missing),
        };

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
        batch.Replica.Blocked.OnCoordinated(batch.Request);
        transactions.Begin(batch.Keep(), batch.Replica, parts);
        return Disposition.Taken;
    }

    private ref ForwarderOrder OrderOf(scoped in LeaderRequest write)
    {
        EngineSession session = write.Session;
        return ref session.OrderOf(write.Partition, setup.Table.Layout!.Partitions);
    }

    private Disposition Wait(in LeaderRequest write, Resource missing) =>
        queues.TryAdd(write, write.Partition, missing, WriteRoom.HasPriority(write)) ? Disposition.Taken : Disposition.SentBack;

    private Disposition Refuse(in LeaderRequest write, FaultCode code, string detail, uint retryAfterMs = 0)
    {
        write.Session.Refuse(_options.Self, write.Request.Id, code, Outcome.NotApplied, detail, retryAfterMs);
        return Disposition.Taken;
    }
}
