using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Scripting;

namespace Holdfast.Runtime.Data.Transactions;

/// <content>
/// Batches with data flow across partitions. Such a batch runs on a draft, like a script (docs/adr/0073). The coordinator commits the
/// draft's changes, and stores the reply under the request's token or session number.
/// </content>
internal sealed partial class Coordinator
{
    private void Compute(Transaction transaction)
    {
        transaction.Phase = TransactionPhase.Computes;
        if (transaction.Request.Operation == Operation.Cut)
        {
            var everywhere = SpreadBatch.Empty(transaction.Home.Group.Partition);
            everywhere.ReachAll(transaction.Layout);
            transaction.Compute(everywhere, TransactionFlags.Cuts, _replies.NameOf(transaction));
            Prepare(transaction);
            return;
        }

        TransactionId id = transaction.Id;
        ComputedBatch? job = null;
        job = new ComputedBatch(_options, transaction.Request.Bytes, (in Reply refusal) => OnDraftRefused(transaction, id, refusal))
        {
            Id = id,
            Age = transaction.Age,
            EarlierAttempts = transaction.Attempts - 1,
            Schedule = transaction.Schedule ??= new CommitSchedule(_drafts.Services),
            IsWanted = () => transaction.Id == id && transaction.Phase is >= TransactionPhase.Computes and <= TransactionPhase.Decides,
            TakeCommit = commit => Continue(transaction, id, () => PrepareComputed(transaction, job!, commit)),
        };
        if (job.Keys.Count > Limits.MaxCopiedKeys)
        {
            AbandonDraft(transaction, LimitErrors.TooManyKeysToCopy);
            return;
        }

        // The draft repeats its own reads, so a new attempt would only repeat its work.
        transaction.NextMicros = transaction.Request.DeadlineMicros;
        ScriptServices services = _drafts.Services;
        transaction.DraftPartitions = [.. job.Keys.Select(key => services.PartitionOf(services.SlotOf(key))).Distinct()];
        _drafts.Begin(job, transaction.Request.DeadlineMicros);
    }

    private void Continue(Transaction transaction, TransactionId id, Action step)
    {
        if (transaction.Id == id && transaction.Phase == TransactionPhase.Computes)
        {
            step();
            Send();
        }
    }

    private void OnDraftRefused(Transaction transaction, TransactionId id, in Reply refusal)
    {
        (FaultCode fault, string detail) = (refusal.Fault, Encoding.UTF8.GetString(refusal.Payload));
        Action end = fault == FaultCode.Timeout ? () => TimeOut(transaction) : () => AbandonDraft(transaction, detail, fault);
        _drafts.Services.Callbacks.Enqueue(() => Continue(transaction, id, end));
    }

    private void PrepareComputed(Transaction transaction, ComputedBatch job, RoundCommit commit)
    {
        PartitionId home = transaction.Home.Group.Partition;
        if (commit.MinOperationCount > Limits.MaxBatchOperations)
        {
            AbandonDraft(transaction, LimitErrors.ChangesTooLarge);
            return;
        }

        int maxOperations = Limits.MaxBatchOperations - job.Listings.Count;
        var operations = SpreadBatch.Of(home, job.Listings, commit.ToParts(maxOperations), commit.Layout, _table.PartitionBy);
        if (job.Scope != TransactionFlags.None)
        {
            operations.ReachAll(commit.Layout);
        }

        transaction.NextMicros = Math.Min(_nowMicros + transaction.AttemptMicros, DeadlineOf(transaction));
        transaction.Compute(operations, job.Scope, job.EncodedReply, job.Flush);
        transaction.TimeMs = commit.TimeMs;
        Prepare(transaction);
    }

    /// <summary>The draft exceeds a limit. A plan that copies nothing can still succeed; otherwise the request is refused.</summary>
    private void AbandonDraft(Transaction transaction, string limit, FaultCode fault = FaultCode.ValueTooLarge)
    {
        transaction.ExceededLimit ??= limit;
        if (transaction.Plan is { CopiesKeys: false })
        {
            BeginAttempt(transaction);
            return;
        }

        var refusal = new Reply { Fault = fault, Outcome = Outcome.NotApplied, Flags = ReplyFlags.AsWhole };
        refusal.Payload = Encoding.UTF8.GetBytes(transaction.ExceededLimit);
        RefuseUnprepared(transaction, refusal);
    }
}
