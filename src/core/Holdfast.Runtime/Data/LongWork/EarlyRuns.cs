using System.Buffers;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// The long writes that a leader runs before it proposes them, so that the partition goes on meanwhile (docs/adr/0052). Their requests
/// wait in <see cref="PartitionReplica.Locks"/>. A run changes no key, and its result is checked before it is used, so dropping one or
/// letting a write pass it only costs time. Runs take turns, and wait for nothing but the log, so they can't be part of a deadlock.
/// </summary>
internal sealed class EarlyRuns(PartitionReplica replica)
{
    private const long NoticeIntervalMicros = 1_000_000;

    // A result is kept so long for a request that waits for a lock or for room. It may also have been refused.
    private const long KeepMicros = 10_000_000;

    // An advance without a stamp, which nothing else proposes. Like any advance, it only removes what has already expired.
    private static readonly byte[] Notice = EncodeNotice();

    private readonly List<Run> _runs = [];
    private Term _term;
    private long _nextNoticeMicros;

    /// <summary>Whether <see cref="RunSlice"/> has something to do. It has not while earlier entries are still to be applied.</summary>
    public bool NeedsSlices =>
        _runs.Count > 0 && Current is { } run && IsLeading && (run.After is not { } after || replica.StateIndex >= after);

    /// <summary>The working memory of the run that gets the next slice.</summary>
    public long WorkingBytes => NeedsSlices ? Current!.Calls?.WorkingBytes ?? 0 : 0;

    public bool IsEmpty => _runs.Count == 0;

    // A committed transaction goes first, because its keys are locked even for reads.
    private Run? Current => _runs.Find(static run => !run.IsDone && run.Key.IsFinish) ?? _runs.Find(static run => !run.IsDone);

    private bool IsLeading => replica.Serves && replica.Raft.Term == _term;

    /// <summary>Whether an entry tells followers that requests may be late because the leader runs a long write.</summary>
    public static bool IsNotice(ReadOnlySpan<byte> command) => command.SequenceEqual(Notice);

    /// <summary>A quick check that spares most writes from <see cref="TryAdd"/>.</summary>
    /// <param name="request">The write.</param>
    /// <param name="replica">Has the keys and the prepared transactions; null to judge only by the request's own calls.</param>
    public static bool MayBeLong(in Request request, PartitionReplica? replica) => request.Operation switch
    {
        Operation.Call => CallEstimates.MayBeLong(request.Value),
        Operation.Batch => MayAnyBeLong(request.Value, replica),
        Operation.Prepare or Operation.Decide or Operation.Finish => MayStepBeLong(request, replica),
        _ => false,
    };

    private static bool MayStepBeLong(in Request step, PartitionReplica? replica) =>
        StepRequest.BodyOf(step) is var body && body.Operations.IsEmpty
            ? replica is not null && replica.Machine.State.Estimates.MayCommitTakeLong(body)
            : MayAnyBeLong(body.Operations, replica);

    private static bool MayAnyBeLong(ReadOnlySpan<byte> operations, PartitionReplica? replica)
    {
        ReadOnlySpan<byte> rest = operations;
        while (Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done)
        {
            if ((operation.Operation is Operation.Call or Operation.Query && CallEstimates.MayBeLong(operation.Value))
                || (replica is not null && UsesMuchData(operation, replica)))
            {
                return true;
            }

            rest = rest[consumed..];
        }

        return false;
    }

    /// <summary>Whether a write that is not proposed yet has a run, finished or not.</summary>
    public bool Has(EngineSession session, in Request write) => _runs.Count > 0 && Find(RunKey.Of(session, write)) is not null;

    /// <summary>Whether such a write has a finished run.</summary>
    public bool HasResult(EngineSession session, in Request write) => Has(session, write) && !IsRunning(RunKey.Of(session, write));

    /// <summary>Adds a run for a write that has none, if the write is long.</summary>
    public bool TryAdd(RunKey key, ReadOnlySpan<byte> command, long deadlineMicros)
    {
        if (!IsLong(command))
        {
            return false;
        }

        Add(new Run(key, command.ToArray(), deadlineMicros));
        return true;
    }

    /// <summary>
    /// The start that a write needs to use the result of its run; null if it needs none. A client may reuse the id of a refused request,
    /// so the deadline must match too: no write may act before it was sent.
    /// </summary>
    public CommandStart? RequiredStart(RunKey key, long deadlineMicros) =>
        Find(key) is { } run && (key.Session is null || run.DeadlineMicros == deadlineMicros) ? run.Calls?.RequiredStart : null;

    /// <summary>Whether a command in pieces has to wait for its run, which is added if needed. Its bytes are not copied.</summary>
    public bool MustWaitInPlace(RunKey key, ReadOnlyMemory<byte> command, long deadlineMicros)
    {
        DropIfDeposed();
        if (Find(key) is { } known)
        {
            return !known.IsDone;
        }

        CommandLookahead trial = replica.Machine.State.NewLookahead();
        bool isLong = trial.PlanInPlace(command);
        trial.Clear();
        if (isLong)
        {
            Add(new Run(key, command, deadlineMicros));
        }

        return isLong;
    }

    /// <summary>Whether a write has a run that is not finished.</summary>
    public bool IsRunning(RunKey key) => Find(key) is { IsDone: false };

    /// <summary>A write was proposed. If it has a result, that is kept for its entry.</summary>
    public void Proposed(EngineSession session, in Request write, EntryId entry)
    {
        if (_runs.Count > 0 && Find(RunKey.Of(session, write)) is { IsDone: true } run)
        {
            run.Entry ??= entry;
        }
    }

    /// <summary>Takes the result for an entry that is about to be applied; null if there is none. The caller clears it.</summary>
    public CommandLookahead? Take(EntryId entry)
    {
        for (int i = 0; i < _runs.Count; i++)
        {
            if (_runs[i] is var run && run.Entry == entry)
            {
                _runs.RemoveAt(i);
                return run.Calls;
            }
        }

        return null;
    }

    /// <summary>Runs one slice of the current run; true if that has finished it. <see cref="NeedsSlices"/> must hold.</summary>
    public bool RunSlice(GroupSet groups, long nowMicros)
    {
        Run run = Current!;

        // Entries that are in the log by now may change its keys. Later writes to them wait behind its request.
        run.After ??= replica.Raft.LastIndex;
        if (nowMicros >= _nextNoticeMicros && replica.Locks.Drafts.StoppedMs is null
            && replica.Propose(Notice, out _) == ProposeResult.Accepted)
        {
            _nextNoticeMicros = nowMicros + NoticeIntervalMicros;
            groups.MarkDirty(replica);
        }

        if (replica.StateIndex < run.After.Value || !replica.LongWork.Scheduler.MayGrow(WorkingBytes))
        {
            return false;
        }

        if (run.Calls is null)
        {
            run.Calls = replica.Machine.State.NewLookahead();
            run.IsDone = !run.Calls.BeginEarly(run.Command);
        }
        else
        {
            run.IsDone = run.Calls.Step();
        }

        run.LastSliceMicros = nowMicros;
        return run.IsDone;
    }

    /// <summary>Drops the results whose writes were not proposed in time.</summary>
    public void DropUnused(long nowMicros)
    {
        for (int i = _runs.Count - 1; i >= 0; i--)
        {
            if (_runs[i] is { IsDone: true, Entry: null } run && nowMicros - run.LastSliceMicros >= KeepMicros)
            {
                run.Calls?.Clear();
                _runs.RemoveAt(i);
            }
        }
    }

    /// <summary>Drops all runs if the leadership in which they began is over.</summary>
    public void DropIfDeposed()
    {
        if (_runs.Count > 0 && !IsLeading)
        {
            DropAll();
        }
    }

    /// <summary>Drops all runs. Their requests are routed again.</summary>
    public void DropAll()
    {
        if (_runs.Count > 0)
        {
            _runs.ForEach(static run => run.Calls?.Clear());
            _runs.Clear();
            replica.Locks.Wake();
        }
    }

    private static bool UsesMuchData(in Request operation, PartitionReplica replica) => operation.Operation switch
    {
        Operation.Query => replica.Machine.State.Estimates.MayCombineCollections(operation.Value)
            || replica.Machine.State.Estimates.MayShowMuch(operation.Value, replica.SlotOf(operation), operation.Key),
        Operation.Effects => operation.Value.Length > replica.LongWork.Scheduler.SliceSteps || replica.Machine.MayTakeLong(operation),
        _ => false,
    };

    private void Add(Run run)
    {
        _term = replica.Raft.Term;
        _runs.Add(run);
        replica.LongWork.Scheduler.Add(replica.LongWork);
    }

    private static byte[] EncodeNotice()
    {
        var output = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(Command.Advance(stampMs: 0, limit: 1), output);
        return output.WrittenSpan.ToArray();
    }

    // An estimate can be far too high, as for a small set intersected with a large one. So the write is tried, if this turn has time.
    private bool IsLong(ReadOnlySpan<byte> command)
    {
        LongWorkScheduler scheduler = replica.LongWork.Scheduler;
        var trial = replica.Machine.State.NewLookahead();
        if (!trial.Plan(command))
        {
            return false;
        }

        bool isLong = scheduler.IsTurnUsedUp || !trial.Step();
        scheduler.Count(trial.Steps);
        trial.Clear();
        return isLong;
    }

    private Run? Find(RunKey key)
    {
        foreach (Run run in _runs)
        {
            // A finish that follows one in the log does nothing, and needs no run of its own.
            if (run.Key == key && (run.Entry is null || key.IsFinish))
            {
                return run;
            }
        }

        return null;
    }

    private sealed class Run(RunKey key, ReadOnlyMemory<byte> command, long deadlineMicros)
    {
        public RunKey Key => key;

        public ReadOnlyMemory<byte> Command => command;

        public long DeadlineMicros => deadlineMicros;

        /// <summary>The entry that must be applied before it starts; null until it is the current run.</summary>
        public LogIndex? After { get; set; }

        public CommandLookahead? Calls { get; set; }

        public bool IsDone { get; set; }

        public long LastSliceMicros { get; set; }

        /// <summary>Its entry, once it is proposed.</summary>
        public EntryId? Entry { get; set; }
    }
}
