using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Runs the operations of a batch in order, collects their results, and undoes them if the batch fails.</summary>
internal sealed class BatchRunner(
    RecordStore store, SessionTable sessions, CallScope scope, OperationRunner runner, EffectsRunner effects, ListingRunner listings)
{
    /// <summary>
    /// The bytes that a whole merged round may show and copy. It fails beyond that, so that one member can't make another exceed a
    /// limit. Part of what the log means: never changes.
    /// </summary>
    private const long MaxRoundBytes = 8 << 20;

    // After its first two slices, a read-only batch aborts each query that takes more than this fraction of a slice. Running a query
    // in slices costs about as much.
    private const int ShortQueryFraction = 64;

    private List<int>? _longQueries;
    private long _lastReadStep;
    private int _index;
    private long _budget;
    private long _replyRoom;
    private bool _abortsOnLimits;
    private bool _skipsChecks;

    /// <summary>The steps that operations have taken so far, apart from those that their functions count.</summary>
    public long Steps { get; private set; }

    /// <summary>The results of the last run, if it kept them.</summary>
    public BatchResultWriter Results { get; } = new();

    /// <inheritdoc cref="OperationRunner.IsPrepared"/>
    public bool IsPrepared { get => runner.IsPrepared; set => runner.IsPrepared = value; }

    /// <summary>
    /// The bytes of values that an operation shows or copies. Those of a call are known only afterwards, so the last one may exceed the
    /// budget.
    /// </summary>
    public static long ValueBytesOf(RecordStore store, in Command operation) => ValueBytesOf(LocateValue(store, operation));

    /// <summary>Lowers the budget of a batch that has a result limit, because some replica has little memory.</summary>
    public static long BudgetAt(long budget, int resultLimit) =>
        resultLimit > 0 ? Math.Min(budget, Math.Max(KeyspaceOptions.MaxSmallBatchWorkBytes, 2L * resultLimit)) : budget;

    /// <summary>Applies a batch, and undoes it if it fails or is a trial.</summary>
    public void Apply(
        in Command batch, BatchUse use, ref ApplyResult result, IBufferWriter<byte>? output, scoped TransactionBody step = default)
    {
        // A merged round is applied only after its trial has succeeded.
        bool atomic = batch.Mode == BatchMode.Atomic && step.Members.IsEmpty;

        // Even a sequential batch fails at a limit, or if its results don't fit among those that are kept for retries.
        bool mayBeUndone = atomic || use is not (BatchUse.Plain or BatchUse.Prepared) || AbortsOnLimits(use);
        if (mayBeUndone)
        {
            store.BeginUndoable();
        }

        if (use == BatchUse.Trial)
        {
            store.LastUses.Begin(batch.Value);
        }

        int failedAt = step.Members.IsEmpty
            ? Run(batch, use, step.OtherResultBytes, keepsItems: output is not null, ref result)
            : RunMembers(batch, step, use, keepsItems: output is not null, ref result);
        store.LastUses.End();
        bool fits = use != BatchUse.Kept || sessions.HasRoom(Results.Size);
        if (mayBeUndone && failedAt < 0 && fits && use != BatchUse.Trial)
        {
            store.Commit();
        }
        else if (mayBeUndone)
        {
            effects.DropReceipts();
            store.RollBack();
        }

        if (!fits)
        {
            Results.Reset();
            result = default;
            result.Status = ApplyStatus.SessionsFull;
            return;
        }

        Complete(failedAt, ref result, output);
    }

    /// <inheritdoc cref="BatchReader.Read"/>
    public ApplyResult Read(scoped Command batch, ulong nowMs, IBufferWriter<byte> output, List<int>? longQueries)
    {
        scoped ApplyResult result = default;
        Revision before = store.Clock.Revision;
        (_longQueries, _lastReadStep) = (longQueries, scope.Meter.Steps + (2L * store.Options.SliceSteps));
        scope.BeginQuery(nowMs);
        try
        {
            int failedAt = Run(batch, BatchUse.Trial, otherResultBytes: 0, keepsItems: true, ref result);
            Complete(failedAt, ref result, output);
            Invariant.Require(store.Clock.Revision == before, "a read-only batch changes nothing");
            return new ApplyResult { Status = result.Status, FailedAt = failedAt, Revision = before };
        }
        finally
        {
            // The node survives an exception in a read, so the next write must see nothing of it.
            _longQueries = null;
            Results.Reset();
            scope.EndQuery();
        }
    }

    /// <summary>Whether a limit fails the whole batch. A committed transaction was checked by its trial, and must not fail.</summary>
    private bool AbortsOnLimits(BatchUse use) =>
        store.Rules.HasAtomicLimits && use is not (BatchUse.Prepared or BatchUse.Flushed);

    /// <summary>Runs a batch. Returns the index of the operation that failed it, or -1.</summary>
    private int Run(in Command batch, BatchUse use, uint otherResultBytes, bool keepsItems, ref ApplyResult result)
    {
        var operations = new BatchOperations(batch.Value);
        Begin(use, store.MaxWorkBytes, otherResultBytes);
        listings.Begin(scope.MaxReplyBytes);
        for (int i = 0; i < batch.Limit; i++)
        {
            _index = i;
            operations.Read(out Command operation);
            if (operation.Kind == CommandKind.Listing)
            {
                AddListing(operation, use, keepsItems);
            }
            else if (!(_skipsChecks && IsCheck(operation)) && !TryRun(operation, batch.Mode == BatchMode.Atomic, keepsItems, ref result))
            {
                return i;
            }
        }

        return -1;
    }

    // Only the results of a trial are not stored, so that replicas needn't agree on them.
    private void AddListing(in Command listing, BatchUse use, bool keepsItems)
    {
        if (!keepsItems)
        {
            return;
        }

        ApplyResult item = default;
        if (use == BatchUse.Trial)
        {
            Steps += listings.Run(listing.Value, ref item);
        }

        Results.Add(item, hasPayload: true, scope.Frame.Result);
    }

    /// <summary>As <see cref="Run"/>, for a step of a merged round: each member has its own mode, and its own id in the history.</summary>
    private int RunMembers(in Command batch, scoped TransactionBody step, BatchUse use, bool keepsItems, ref ApplyResult result)
    {
        Begin(use, Math.Min(MaxRoundBytes, store.MaxWorkBytes), step.OtherResultBytes);

        // A replica that reports no results runs a commit only for its writes.
        bool skipsReads = !keepsItems && use == BatchUse.Prepared;
        var operations = new BatchOperations(batch.Value);
        int index = 0;
        for (ReadOnlySpan<byte> rest = step.Members; RoundMember.TryRead(ref rest, out RoundMember member);)
        {
            for (int end = index + member.Operations; index < end; index++)
            {
                if (index % KeyPrefetch.Capacity == 0 && batch.Limit > index + 1)
                {
                    Prefetch(operations, skipsReads);
                }

                operations.Read(out Command operation);
                if (skipsReads && IsRead(operation))
                {
                    continue;
                }

                store.BeginTransaction(member.StandsAlone ? default : member.IdIn(step.Id));
                bool hasRun = TryRun(operation, !member.IsSequential, keepsItems, ref result, isOfRound: true);
                store.History.EndTransaction(isWhole: member.StandsAlone);
                if (!hasRun)
                {
                    return index;
                }
            }
        }

        return -1;
    }

    /// <summary>Writes the results of the last run, if there is an output, and forgets them.</summary>
    private void Complete(int failedAt, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        store.History.Causes.EndBatch();
        result.FailedAt = failedAt;
        result.Revision = store.Clock.Revision;
        if (output is not null)
        {
            Results.WriteTo(output, result.Status, failedAt, store.Clock.Revision);
        }

        Results.Reset();
    }

    private bool IsRead(in Command operation) => operation.Kind is CommandKind.Get or CommandKind.Measure or CommandKind.Check
        || (operation.Kind == CommandKind.Call && !CallBody.FunctionOf(operation.Value).Row().IsWrite
            && !store.History.Causes.AwaitsOperations);

    public static bool IsCheck(in Command operation) => operation.Kind == CommandKind.Check
        || (operation.Kind == CommandKind.Call && CallBody.FunctionOf(operation.Value) == Function.Fence);

    // The key whose value an operation shows or copies; default if there is none.
    private static KeyTarget LocateValue(RecordStore store, scoped in Command operation) =>
        operation.Kind is CommandKind.Copy or CommandKind.Rename || operation.ReturnsOldValue
            ? store.LocateVisible(operation.Slot, operation.Key)
            : default;

    private static long ValueBytesOf(in KeyTarget target) =>
        target.Record is { IsNone: false, Type: KeyType.String } record ? record.Value.Length : 0;

    private static bool IsFailure(CommandKind kind, ApplyStatus status) => status switch
    {
        ApplyStatus.Applied => false,
        ApplyStatus.NotFound => kind is CommandKind.Copy or CommandKind.Rename,
        _ => true,
    };

    private static bool IsLimit(in ApplyResult item) => item.Status is ApplyStatus.ValueTooLarge or ApplyStatus.BatchTooLarge
        || (item.Status == ApplyStatus.InvalidArgument && StoredErrors.IsLimit(item.Payload));

    private void Begin(BatchUse use, long budget, uint otherResultBytes)
    {
        if (use is BatchUse.Prepared or BatchUse.Flushed)
        {
            // It must give what its trial gave, which may have had another leader's limit.
            scope.Frame.ResultLimit = 0;
        }

        budget = BudgetAt(budget, scope.Frame.ResultLimit);
        _skipsChecks = use == BatchUse.Flushed;
        (_abortsOnLimits, _budget, _replyRoom) = (AbortsOnLimits(use), budget, scope.MaxReplyBytes - otherResultBytes);
    }

    private void Prefetch(BatchOperations next, bool skipsReads)
    {
        var keys = new KeyPrefetch(store.Table);
        scoped ReadOnlySpan<byte> last = default;
        for (int i = 0; i < KeyPrefetch.Capacity && !next.IsAtEnd; i++)
        {
            next.Read(out Command operation);
            if (!(skipsReads && IsRead(operation)) && !operation.Key.SequenceEqual(last))
            {
                keys.AddForWrite(operation.Slot, operation.Key);
                last = operation.Key;
            }
        }

        keys.Run();
    }

    // False if the operation fails the batch.
    private bool TryRun(in Command operation, bool isAtomic, bool keepsItems, ref ApplyResult result, bool isOfRound = false)
    {
        ApplyResult item = default;
        RunOne(operation, ref item);
        if (isOfRound && (_budget == 0 || item.Status == ApplyStatus.BatchTooLarge))
        {
            Fail(ApplyStatus.BatchTooLarge, ref result);
            return false;
        }

        bool fails = (isAtomic || IsCheck(operation)) && IsFailure(operation.Kind, item.Status);
        _replyRoom -= BatchItem.HeaderBytes + item.Payload.Length;
        if (fails)
        {
            Fail(item.Status, ref result);
        }
        else if (_abortsOnLimits && IsLimit(item) && !store.Options.Bugs.ContinuesAfterLimits)
        {
            fails = true;
            Fail(ApplyStatus.LimitExceeded, ref result);
        }
        else if (_abortsOnLimits && _replyRoom < 0)
        {
            Fail(ApplyStatus.LimitExceeded, ref result);
            if (keepsItems && scope.Frame.ResultLimit is > 0 and int limit)
            {
                var cause = new ApplyResult { Status = ApplyStatus.InvalidArgument, Payload = StoredErrors.ResultOverBudget(limit) };
                Results.Add(cause, hasPayload: true, scope.Frame.Result);
            }

            return false;
        }

        if (keepsItems)
        {
            bool hasPayload = operation.Kind == CommandKind.Call || (operation.ReturnsOldValue && item.Found) || !item.Payload.IsEmpty;
            Results.Add(item, hasPayload, scope.Frame.Result);
        }

        return !fails;
    }

    private void Fail(ApplyStatus status, ref ApplyResult result)
    {
        result.Status = status;
        Results.Reset();
    }

    private void RunOne(in Command operation, ref ApplyResult item)
    {
        store.FreeShown();
        Steps += WorkMeter.KeySteps;
        bool isCall = operation.Kind == CommandKind.Call;
        if (isCall && _budget == 0)
        {
            item.Status = ApplyStatus.InvalidArgument;
            item.Payload = StoredErrors.BudgetUsed;
            return;
        }

        KeyTarget located = LocateValue(store, operation);
        long cost = ValueBytesOf(located);
        if (cost > _budget)
        {
            item.Status = ApplyStatus.BatchTooLarge;
            return;
        }

        Revision before = store.Clock.Revision;
        if (operation.Kind == CommandKind.Effects)
        {
            item.Status = effects.Apply(operation.Value, _skipsChecks);
        }
        else if (isCall && _longQueries is not null && !IsCheck(operation) && CallRunner.GainsFromSlices(operation.Value))
        {
            RunIfShort(operation, ref item, _longQueries);
        }
        else
        {
            runner.Apply(operation, ref item, located);
        }

        // Events without a change take a revision of the partition, but not of the key.
        item.Changed = (operation.Kind == CommandKind.Effects ? store.Clock.Revision : item.Revision) > before;
        _budget = Math.Max(0, _budget - (isCall ? scope.Frame.Work + item.Payload.Length : cost));
    }

    private void RunIfShort(in Command query, ref ApplyResult item, List<int> longQueries)
    {
        try
        {
            scope.Meter.Allow(Math.Max(_lastReadStep - scope.Meter.Steps, store.Options.SliceSteps / ShortQueryFraction));
            runner.Apply(query, ref item);
        }
        catch (CallAbortedException)
        {
            scope.EndEdits(ApplyStatus.InvalidArgument);
            longQueries.Add(_index);

            // The query will need at least what it has used, and copies of its strings. Counting that bounds the aborted attempts.
            _ = CallBody.TryRead(query.Value, out CallBody body);
            scope.Frame.Work = Math.Max(scope.Frame.Work, store.ValueBytesOf(body, query.Slots));
            _replyRoom -= scope.Frame.Result.WrittenCount;
        }
        finally
        {
            scope.Meter.RemoveLimit();
        }
    }
}
