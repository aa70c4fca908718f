using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>What the checks need clients to have done: a rule about what never occurred says nothing.</summary>
public enum WorkKind
{
    /// <summary>A write was sent again.</summary>
    SentAgain,

    /// <summary>A write that may have been applied at an earlier attempt was answered at a later one.</summary>
    Resolved,

    /// <summary>A write that may have been applied at an earlier attempt was given up.</summary>
    GivenUp,

    /// <summary>A write was done under an idempotency token.</summary>
    UnderToken,

    /// <summary>A write was done in a session.</summary>
    InSession,

    /// <summary>A session was forgotten, and a write in it refused.</summary>
    SessionLost,

    /// <summary>Something was appended to a list.</summary>
    ListAppend,

    /// <summary>A counter was incremented.</summary>
    Count,

    /// <summary>A batch changed keys.</summary>
    Batch,

    /// <summary>A batch changed keys in several partitions.</summary>
    SpreadBatch,

    /// <summary>A batch was refused for an operation that failed.</summary>
    BatchRefused,

    /// <summary>A batch changed keys on condition that nobody had come in between.</summary>
    BatchChecked,

    /// <summary>A batch read keys.</summary>
    BatchRead,

    /// <summary>A batch read keys of several partitions.</summary>
    SpreadRead,

    /// <summary>A page was read.</summary>
    Page,

    /// <summary>All partitions were read as they were at one moment.</summary>
    Moment,

    /// <summary>A replica answered a read that had to be linearizable.</summary>
    ReplicaRead,

    /// <summary>A replica answered a read with what had been the newest some ms before.</summary>
    StaleRead,

    /// <summary>A watch was told of a change.</summary>
    Change,

    /// <summary>A watch went on from an earlier place.</summary>
    WatchCutOff,

    /// <summary>A watch was told of a gap, where little history is kept.</summary>
    WatchGap,

    /// <summary>A collection was read that is a tree of several blocks.</summary>
    TreeRead,

    /// <summary>A collection was copied or renamed.</summary>
    CollectionMoved,

    /// <summary>A function worked with keys of several partitions.</summary>
    SpreadCall,

    /// <summary>All collections of a family were read as they were at one moment.</summary>
    CollectionMoment,

    /// <summary>A client that waited for an element was told that it may take one.</summary>
    Turn,

    /// <summary>A client waited for an element, and there was none for it.</summary>
    WaitInVain,

    /// <summary>A client had the lock that some fought for.</summary>
    LockTaken,

    /// <summary>A write was refused, since another client had the lock by then.</summary>
    LateWrite,

    /// <summary>A client asked something whose history is judged apart from that of the others.</summary>
    SideOperation,

    /// <summary>A key was evicted.</summary>
    Evicted,

    /// <summary>An entry was added to a stream.</summary>
    EntryAdded,

    /// <summary>A consumer got an entry that its group had not been delivered.</summary>
    EntryDelivered,

    /// <summary>It got it from a call that read streams of several partitions.</summary>
    SpreadDelivery,

    /// <summary>A consumer claimed an entry.</summary>
    EntryClaimed,

    /// <summary>Entries were trimmed.</summary>
    StreamTrimmed,

    /// <summary>A client that waited for entries was told that there are some.</summary>
    ReaderWoken,

    /// <summary>A command of a pipeline succeeded.</summary>
    Pipelined,

    /// <summary>Commands of a pipeline were decided together, as a pack.</summary>
    Packed,

    /// <summary>A script in a pipeline succeeded.</summary>
    PipelinedScript,

    /// <summary>A blocking pop in a pipeline succeeded.</summary>
    PipelinedPop,

    /// <summary>A subscriber read the key that a message announced.</summary>
    ReadAfterMessage,

    /// <summary>A pipelined command failed because a retry would have followed a later write of its connection.</summary>
    Overtaken,

    /// <summary>A transaction was decided in one round with others.</summary>
    Merged,

    /// <summary>A transaction that watched an absent key committed.</summary>
    WatchedCommit,

    /// <summary>Such a transaction aborted.</summary>
    WatchedAbort,

    /// <summary>A query of an index returned keys.</summary>
    SearchWithHits,

    /// <summary>A script wrote indexed keys.</summary>
    IndexedScript,

    /// <summary>A transaction on indexed keys aborted.</summary>
    IndexedAbort,

    /// <summary>An index was dropped.</summary>
    IndexDropped,

    /// <summary>An etcd keyspace got a revision.</summary>
    EtcdRevision,

    /// <summary>The compare of an etcd transaction failed.</summary>
    EtcdSwapFailed,

    /// <summary>An etcd lease expired.</summary>
    EtcdLeaseExpired,

    /// <summary>An etcd watcher got a part of a revision.</summary>
    EtcdFragment,

    /// <summary>An etcd watcher got the progress of its stream.</summary>
    EtcdProgress,

    /// <summary>An etcd watcher was canceled by a compaction.</summary>
    EtcdWatchCompacted,

    /// <summary>A transaction or script was applied under small limits.</summary>
    WithinLimits,

    /// <summary>A transaction or script was refused because it exceeded a limit.</summary>
    OverLimit,

    /// <summary>A reply was dropped, and its read waited for memory to run again.</summary>
    ReadRepeated,

    /// <summary>A write waited because the log had used up its budget.</summary>
    ProposalDelayed,

    /// <summary>A leader read entries for a follower from its disk.</summary>
    LogRead,

    /// <summary>Such a read found damage, or the disk failed it.</summary>
    LogReadFailed,

    /// <summary>A segment was to be freed or prepared while such a read waited.</summary>
    UpkeepDuringLogRead,

    /// <summary>Such a read got an entry that had replaced one of a deposed leader on the same disk.</summary>
    LogReadOfReplaced,

    /// <summary>A move of slots ended.</summary>
    SlotMove,

    /// <summary>A resize to more partitions ended.</summary>
    Split,

    /// <summary>A resize to fewer partitions ended.</summary>
    Merge,

    /// <summary>The operator changed the number of partitions before a resize had ended.</summary>
    ResizeReplaced,

    /// <summary>A watch of all partitions waited at a target's marker.</summary>
    MarkerAwaited,

    /// <summary>All keys of a database were counted, listed or scanned.</summary>
    Census,

    /// <summary>That database was flushed.</summary>
    CensusFlush,

    /// <summary>A standby received a full copy.</summary>
    FullCopy,

    /// <summary>A standby took over in a switchover.</summary>
    Switchover,

    /// <summary>A standby refused a write.</summary>
    ReadOnlyRefusal,

    /// <summary>A standby refused a read while it was loading.</summary>
    LoadingRefusal,

    /// <summary>A cluster with a standby was flushed.</summary>
    SiteFlush,

    /// <summary>A standby was promoted without its primary.</summary>
    Promotion,

    /// <summary>A former primary had diverged, and its data was replaced.</summary>
    ReplacingFailback,

    /// <summary>A standby was interrupted between the pieces of a step, and requested its keys whole.</summary>
    ResumedStep,
}

/// <summary>How often each kind of work occurred.</summary>
public sealed class WorkCounts
{
    // More than the largest block.
    private const int BytesOfTrees = 5_000;

    private readonly long[] _counts = new long[AllKinds.Length];

    private static WorkKind[] AllKinds { get; } = Enum.GetValues<WorkKind>();

    /// <summary>How often a kind occurred.</summary>
    public long this[WorkKind kind] => _counts[(int)kind];

    /// <summary>Every kind with its count, in the order of kinds.</summary>
    public IEnumerable<(WorkKind Kind, long Count)> All => AllKinds.Select(kind => (kind, this[kind]));

    /// <summary>The kinds from one to another that never occurred. Those of the same clients follow one another.</summary>
    public IEnumerable<WorkKind> Missing(WorkKind first, WorkKind last) => AllKinds.Where(kind => kind >= first && kind <= last && this[kind] == 0);

    /// <summary>Counts the operations of a history, what watches were told, and what further clients did.</summary>
    internal static WorkCounts Of(
        IEnumerable<ClientOperation> history, IEnumerable<PartitionWatch> watches, IEnumerable<ISideWork> sides, MergedRounds rounds,
        LogReadFaults logReads)
    {
        WorkCounts counts = new();
        rounds.Count(counts);
        logReads.Count(counts);
        foreach (ClientOperation operation in history)
        {
            counts.CountAttempts(operation);
            if (CollectionKeys.Has(operation.Key))
            {
                counts.CountOfCollections(operation);
            }
            else
            {
                counts.CountAsked(operation);
            }
        }

        foreach (PartitionWatch watch in watches)
        {
            counts._counts[(int)WorkKind.Change] += watch.Told.Changes.Count;
            counts._counts[(int)WorkKind.WatchCutOff] += watch.CutOffs;
            counts._counts[(int)WorkKind.WatchGap] += watch.Gaps;
        }

        foreach (ISideWork side in sides)
        {
            side.Count(counts);
        }

        return counts;
    }

    /// <summary>Adds the counts of another history.</summary>
    public void Add(WorkCounts other)
    {
        for (int i = 0; i < _counts.Length; i++)
        {
            _counts[i] += other._counts[i];
        }
    }

    /// <summary>Counts a kind so many times more.</summary>
    internal void Add(WorkKind kind, long count) => _counts[(int)kind] += count;

    private void CountAttempts(ClientOperation operation)
    {
        bool isAnswered = operation.Outcome is OperationOutcome.Done or OperationOutcome.Refused;
        CountIf(operation.Attempts > 1, WorkKind.SentAgain);
        CountIf(operation.Doubts > 0 && isAnswered, WorkKind.Resolved);
        CountIf(operation.Doubts > 0 && !isAnswered, WorkKind.GivenUp);
        CountIf(operation.Repetition == Repetition.Token && isAnswered, WorkKind.UnderToken);
        CountIf(operation.Repetition == Repetition.Session && isAnswered, WorkKind.InSession);
        CountIf(operation.LostSession, WorkKind.SessionLost);
    }

    private void CountAsked(ClientOperation operation)
    {
        bool isDone = operation.Outcome == OperationOutcome.Done;
        bool isBatch = operation.Operation == Operation.Batch;
        bool changes = isBatch && operation.Parts.Any(part => part.IsWrite);
        CountIf(isDone && operation.Operation == Operation.Append && SharedKeys.IsList(operation.Key), WorkKind.ListAppend);
        CountIf(isDone && operation.Operation == Operation.Increment && SharedKeys.IsCounter(operation.Key), WorkKind.Count);
        CountIf(isDone && changes, WorkKind.Batch);
        CountIf(isDone && changes && SharedKeys.IsSpread(operation.Key), WorkKind.SpreadBatch);
        CountIf(isBatch && operation.Outcome == OperationOutcome.Refused, WorkKind.BatchRefused);
        CountIf(isDone && changes && operation.Parts.Any(part => part.Operation == Operation.Check), WorkKind.BatchChecked);
        CountIf(isDone && isBatch && !changes, WorkKind.BatchRead);
        CountIf(isDone && isBatch && !changes && SharedKeys.IsSpread(operation.Key), WorkKind.SpreadRead);
        CountIf(isDone && operation.Operation == Operation.List, WorkKind.Page);
        CountIf(isDone && operation.IsOfOneMoment, WorkKind.Moment);
        CountIf(isDone && operation.MaxStalenessMs == 0, WorkKind.ReplicaRead);
        CountIf(operation.StalenessMs > 0, WorkKind.StaleRead);
    }

    private void CountOfCollections(ClientOperation operation)
    {
        if (operation.Outcome == OperationOutcome.Done)
        {
            CountIf(operation is { Operation: Operation.Query, Read.Length: > BytesOfTrees }, WorkKind.TreeRead);
            CountIf(operation.Parts.Any(part => part.Operation is Operation.Copy or Operation.Rename), WorkKind.CollectionMoved);
            CountIf(operation.Parts.Any(part => part.Call is { Keys.Count: > 1 }), WorkKind.SpreadCall);
            CountIf(operation.IsOfOneMoment, WorkKind.CollectionMoment);
            CountIf(operation is { Operation: Operation.Await, Found: true }, WorkKind.Turn);
            CountIf(operation is { Operation: Operation.Await, Found: false, Argument: > 0 }, WorkKind.WaitInVain);
        }
    }

    private void CountIf(bool occurred, WorkKind kind) => Add(kind, occurred ? 1 : 0);
}
