using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// Runs computed transactions on drafts, like scripts (docs/adr/0073). A draft locks its keys before it reads them, and keeps them
/// until its steps take over or its attempt is aborted. Its effects are conditional on what it has read.
/// </summary>
/// <param name="runner">Runs the drafts.</param>
/// <param name="flush">Called after each callback, to submit the steps that it has written.</param>
internal sealed class TransactionDrafts(ScriptRunner runner, Action flush)
{
    private ScriptServices Services => runner.Services;

    /// <summary>Which partitions have no leader.</summary>
    public PartitionAvailability Availability => Services.Availability;

    /// <summary>The partitions of some keys.</summary>
    public PartitionId[] PartitionsOf(IEnumerable<byte[]> keys) =>
        [.. keys.Select(key => Services.PartitionOf(Services.SlotOf(key))).Distinct()];

    /// <summary>Gives a transaction its operations and its reply.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="onEnd">Takes null or the reason for a failure, unless the attempt has been aborted.</param>
    public void Run(Transaction transaction, Action<Fault?> onEnd)
    {
        TransactionId attempt = transaction.Id;
        ComputedBatch? job = null;
        job = new ComputedBatch(Services.Options, transaction.Request.Bytes, OnRefused)
        {
            Id = attempt,
            Age = transaction.Age,
            EarlierAttempts = transaction.Conflicts,
            IsWanted = () => NeedsDraft(transaction, attempt),
            TakeCommit = commit => Resume(transaction, attempt, () => onEnd(TakeEffects(transaction, job!, commit))),
        };
        if (job.Keys.Count > Limits.MaxCopiedKeys)
        {
            onEnd(new Fault(FaultCode.ValueTooLarge, Outcome.NotApplied, LimitErrors.TooManyKeysToCopy));
            return;
        }

        transaction.DraftPartitions = PartitionsOf(job.Keys);
        runner.Begin(job, transaction.Request.DeadlineMicros);

        void OnRefused(in Reply refusal)
        {
            transaction.LostHome = LockRefusal.LostHomeOf(refusal);
            var fault = new Fault(refusal.Fault, Outcome.NotApplied, Encoding.UTF8.GetString(refusal.Payload));
            Services.Callbacks.Enqueue(() => Resume(transaction, attempt, () => onEnd(fault)));
        }
    }

    /// <summary>Does the same for the computed members of a merged round, on one draft.</summary>
    /// <param name="transaction">The round.</param>
    /// <param name="onEnd">Takes the members that have left the round, unless the attempt has been aborted.</param>
    public void RunShared(Transaction transaction, Action<List<Transaction>> onEnd)
    {
        TransactionId attempt = transaction.Id;
        List<Transaction> members = transaction.Round!.Members;
        List<Transaction> computed = members.FindAll(static member => member.IsComputed);
        SharedDraft? job = null;
        job = new SharedDraft(Services, computed, OnRefused)
        {
            Age = transaction.Age,
            EarlierAttempts = computed[0].FailedRounds,
            IsWanted = () => NeedsDraft(transaction, attempt),

            // The members that didn't fit wait for the next round. One that can't even be first in a round runs alone.
            TakeCommit = _ => Resume(transaction, attempt, () => End(job!.Results.Count, alone: job.Results.Count == 0 ? 1 : 0)),
        };
        runner.Begin(job, transaction.Request.DeadlineMicros);

        // It is not known which member has exceeded a limit.
        void OnRefused(in Reply _) => Services.Callbacks.Enqueue(() => Resume(transaction, attempt, () => End(done: 0, computed.Count)));

        void End(int done, int alone)
        {
            for (int i = 0; i < done; i++)
            {
                computed[i].Compute(job!.Results[i].Effects, TransactionFlags.None, job.Results[i].Reply);
            }

            computed[..alone].ForEach(static member => member.Cohort = null);
            members.RemoveRange(done, computed.Count - done);
            onEnd(computed[done..]);
        }
    }

    private static bool NeedsDraft(Transaction transaction, TransactionId attempt) =>
        transaction.Id == attempt && transaction.Phase is >= TransactionPhase.Computing and <= TransactionPhase.Deciding;

    private void Resume(Transaction transaction, TransactionId attempt, Action step)
    {
        if (transaction.Id == attempt && transaction.Phase == TransactionPhase.Computing)
        {
            step();
            flush();
        }
    }

    private Fault? TakeEffects(Transaction transaction, ComputedBatch job, RoundCommit commit)
    {
        if (commit.MinOperationCount > Limits.MaxBatchOperations)
        {
            return new Fault(FaultCode.ValueTooLarge, Outcome.NotApplied, LimitErrors.ChangesTooLarge);
        }

        int maxOperations = Limits.MaxBatchOperations - job.Listings.Count;
        PartitionId home = transaction.Home.Group.Partition;
        var operations = SpreadBatch.Of(home, job.Listings, commit.ToParts(maxOperations), commit.Layout, Services.Table.PartitionBy);
        if (job.Scope != TransactionFlags.None)
        {
            operations.ReachAll(commit.Layout);
        }

        transaction.Compute(operations, job.Scope, job.EncodedReply, job.Flush);
        transaction.TimeMs = commit.TimeMs;
        return null;
    }
}
