using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Runs the operations of a batch in order and collects their results. Undoing a failed batch is up to the caller.</summary>
internal sealed class BatchRunner(KeyspaceState keyspace, ChangeHistory history)
{
    /// <summary>
    /// The bytes that a whole merged round may show and copy. It fails beyond that, so that one member can't make another exceed a
    /// limit. Part of what the log means: never changes.
    /// </summary>
    private const long MaxRoundBytes = 8 << 20;

    private long _budget;
    private long _replyRoom;
    private bool _abortsOnLimits;

    /// <summary>The steps that operations have taken so far, apart from those that their functions count.</summary>
    public long Steps { get; private set; }

    /// <summary>The results of the last run, if it kept them.</summary>
    public BatchResultWriter Results { get; } = new();

    /// <summary>Whether a limit fails the whole batch. A committed transaction was checked by its trial, and must not fail.</summary>
    public bool AbortsOnLimits(BatchUse use) =>
        keyspace.FeatureLevel >= FeatureLevels.AtomicLimits && use is not (BatchUse.Prepared or BatchUse.Flushed);

    /// <summary>Runs a batch. Returns the index of the operation that failed it, or -1.</summary>
    public int Run(in Command batch, BatchUse use, uint otherResultBytes, bool keepsItems, ref ApplyResult result)
    {
        var operations = new BatchOperations(batch.Value);
        bool skipsChecks = use == BatchUse.Flushed;
        Begin(use, keyspace.MaxBatchWorkBytes, otherResultBytes);
        for (int i = 0; i < batch.Limit; i++)
        {
            operations.Read(out Command operation);
            if (!(skipsChecks && IsCheck(operation)) && !TryRun(operation, batch.Mode == BatchMode.Atomic, keepsItems, ref result))
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>As <see cref="Run"/>, for a step of a merged round: each member has its own mode, and its own id in the history.</summary>
    public int RunMembers(in Command batch, scoped TransactionBody step, BatchUse use, bool keepsItems, ref ApplyResult result)
    {
        Begin(use, Math.Min(MaxRoundBytes, keyspace.MaxBatchWorkBytes), step.OtherResultBytes);

        // A follower runs a trial only to learn whether it fails, and a commit only for its writes.
        if (!keepsItems && use == BatchUse.Trial && batch.Limit * BatchItem.HeaderBytes <= _replyRoom && CannotFail(batch))
        {
            return -1;
        }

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

                keyspace.BeginTransaction(member.StandsAlone ? default : member.IdIn(step.Id));
                bool hasRun = TryRun(operation, !member.IsSequential, keepsItems, ref result, isOfRound: true);
                history.EndTransaction(isWhole: member.StandsAlone);
                if (!hasRun)
                {
                    return index;
                }
            }
        }

        return -1;
    }

    /// <summary>Writes the results of the last run, if there is an output, and forgets them.</summary>
    public void Complete(int failedAt, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        history.Causes.EndBatch();
        result.FailedAt = failedAt;
        result.Revision = keyspace.Revision;
        if (output is not null)
        {
            Results.WriteTo(output, result.Status, failedAt, keyspace.Revision);
        }

        Results.Reset();
    }

    /// <summary>
    /// The bytes of values that an operation shows or copies. Those of a call are known only afterwards, so the last one may exceed the
    /// budget.
    /// </summary>
    public long ValueBytesOf(in Command operation)
    {
        bool counts = operation.Kind is CommandKind.Copy or CommandKind.Rename || operation.ReturnsOldValue;
        return counts && keyspace.TryGet(operation.Slot, operation.Key, out ValueView value) ? value.Value.Length : 0;
    }

    private static bool IsRead(in Command operation) => operation.Kind is CommandKind.Get or CommandKind.Measure or CommandKind.Check;

    private static bool IsCheck(in Command operation) => operation.Kind == CommandKind.Check
        || (operation.Kind == CommandKind.Call && CallBody.FunctionOf(operation.Value) == Function.Fence);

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
            keyspace.Frame.ResultLimit = 0;
        }

        (_abortsOnLimits, _budget, _replyRoom) = (AbortsOnLimits(use), budget, keyspace.MaxReplyBytes - otherResultBytes);
    }

    // Whether all operations are unconditional writes that use none of the budget, as those of MSET are.
    private bool CannotFail(in Command batch)
    {
        for (var operations = new BatchOperations(batch.Value); !operations.IsAtEnd;)
        {
            operations.Read(out Command operation);
            if (operation.Kind != CommandKind.Put || operation.Condition != default || operation.ReturnsOldValue
                || !keyspace.IsValidKey(operation.Key) || SpaceName.IsReserved(operation.Key)
                || operation.Value.Length > keyspace.MaxValueBytes)
            {
                return false;
            }
        }

        return true;
    }

    private void Prefetch(BatchOperations next, bool skipsReads)
    {
        var keys = new KeyPrefetch(keyspace);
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
        else if (_abortsOnLimits && IsLimit(item) && !keyspace.Bugs.ContinuesAfterLimits)
        {
            fails = true;
            Fail(ApplyStatus.LimitExceeded, ref result);
        }
        else if (_abortsOnLimits && _replyRoom < 0)
        {
            Fail(ApplyStatus.LimitExceeded, ref result);
            if (keepsItems && keyspace.Frame.ResultLimit is > 0 and int limit)
            {
                var cause = new ApplyResult { Status = ApplyStatus.InvalidArgument, Payload = StoredErrors.ResultOverBudget(limit) };
                Results.Add(cause, hasPayload: true);
            }

            return false;
        }

        if (keepsItems)
        {
            Results.Add(item, operation.Kind == CommandKind.Call || (operation.ReturnsOldValue && item.Found) || !item.Payload.IsEmpty);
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
        keyspace.FreeShown();
        Steps += WorkMeter.KeySteps;
        bool isCall = operation.Kind == CommandKind.Call;
        if (isCall && _budget == 0)
        {
            item.Status = ApplyStatus.InvalidArgument;
            item.Payload = StoredErrors.BudgetUsed;
            return;
        }

        long cost = ValueBytesOf(operation);
        if (cost > _budget)
        {
            item.Status = ApplyStatus.BatchTooLarge;
            return;
        }

        Revision before = keyspace.Revision;
        keyspace.ApplyToKey(operation, ref item);

        // Events without a change take a revision of the partition, but not of the key.
        item.Changed = (operation.Kind == CommandKind.Effects ? keyspace.Revision : item.Revision) > before;
        _budget = Math.Max(0, _budget - (isCall ? keyspace.CallWork + item.Payload.Length : cost));
    }
}
