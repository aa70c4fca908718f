using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// The life of a transaction across partitions, at the leader of its home partition (docs/adr/0033). The methods follow in this order.
/// <code>
///   Queued -> (Computing) -> Preparing -> Deciding -> Finishing -> Ended
///                 ^              |           |
///                 +--------- BackingOff -----+
/// </code>
/// <list type="number">
/// <item>Queued: older transactions of this coordinator use its keys (<see cref="TransactionQueue"/>).</item>
/// <item>Computing, only with data flow across partitions: a draft turns the commands into conditional writes and a reply.</item>
/// <item>Preparing: each other partition logs its operations, tries them, locks their keys, and returns the results.</item>
/// <item>Deciding: the home applies its own operations, and stores the reply for retries. That one log entry is the commit.</item>
/// <item>Finishing: the others apply their operations and unlock. The client gets its reply before or after that.</item>
/// <item>BackingOff: a step was refused for a temporary reason. The attempt is aborted, and the next one has a new id.</item>
/// </list>
/// Transactions that wait together are Merged into a round (<see cref="MergedRound"/>), which takes these steps for all of them. A round
/// has one attempt: instead of backing off, it is dissolved, and its members are queued again.
/// <para>
/// Invariants: an attempt commits only after all its prepares have succeeded. A committed attempt is never aborted. An attempt whose
/// decision has an unknown outcome is neither aborted nor finished here, but by <see cref="TransactionRecovery"/>, as after a crash.
/// A failure that may be retried is stored by the home first, which alone knows whether an earlier copy has committed. Each client gets
/// exactly one reply.
/// </para>
/// </summary>
internal sealed class TwoPhaseCommit(
    RequestPathSetup setup,
    AttemptTimers timers,
    TransactionQueue queue,
    TransactionDrafts drafts,
    StepSender steps,
    ResultMemory memory,
    TransactionReplies replies,
    Action<PendingRequest> reroute)
{
    /// <summary>Listing this many keys may take longer than a first attempt.</summary>
    private const long ManyKeys = 1 << 20;

    private readonly EngineOptions _options = setup.Options;
    private readonly RoutingTable _table = setup.Table;
    private long _lastCohort;

    private static Reply ScriptConflict => new() { Fault = FaultCode.ConditionFailed, Outcome = Outcome.NotApplied, Number = -1 };

    /// <summary>Starts the first attempt of a transaction whose turn has come, or a further one.</summary>
    public void BeginAttempt(Transaction transaction)
    {
        Invariant.Require(
            transaction.Phase is not (TransactionPhase.Deciding or TransactionPhase.Finishing or TransactionPhase.Ended),
            "a transaction starts an attempt only if no earlier one can commit");
        NameAttempt(transaction);
        transaction.FollowLayout(_table);
        timers.StartAttempt(transaction);
        if (transaction.NeedsOnlyStoredReply)
        {
            // The home partition replaces this refusal with the stored reply.
            queue.Leave(transaction);
            RefuseUnprepared(transaction, new Reply { Fault = FaultCode.SessionExpired, Outcome = Outcome.Unknown, Number = -1 });
        }
        else if (transaction.IsPack)
        {
            RefuseUnprepared(transaction, MergeRules.PackRefusal);
        }
        else if (transaction.Request.Operation == Operation.Cut)
        {
            var everywhere = SpreadBatch.Empty(transaction.Home.Group.Partition);
            everywhere.ReachAll(transaction.Layout);
            transaction.Compute(everywhere, TransactionFlags.Cuts, replies.NameOf(transaction));
            Prepare(transaction);
        }
        else if (transaction.IsComputed)
        {
            // The draft repeats its own reads, so a new attempt would only repeat its work.
            (transaction.Phase, transaction.NextMicros) = (TransactionPhase.Computing, transaction.Request.DeadlineMicros);
            drafts.Run(transaction, fault => OnComputed(transaction, fault));
        }
        else if (transaction.Round is { HasComputed: true })
        {
            transaction.Phase = TransactionPhase.Computing;
            drafts.RunShared(transaction, left => OnRoundComputed(transaction, left));
        }
        else
        {
            Prepare(transaction);
        }
    }

    /// <summary>Takes the reply to a step of the current attempt.</summary>
    public void OnReply(in PendingStep step, in Reply reply)
    {
        Transaction transaction = step.Transaction;
        switch (transaction.Phase, step.Operation)
        {
            case (TransactionPhase.Preparing, Operation.ReadIndex) when reply.Fault == FaultCode.None:
                transaction.AwaitsQuorum = false;
                DecideIfPrepared(transaction);
                break;
            case (TransactionPhase.Preparing, Operation.Prepare) when reply.Fault == FaultCode.None:
                OnPrepared(transaction, step.Part, reply);
                break;
            case (TransactionPhase.Preparing, Operation.Prepare or Operation.ReadIndex):
                OnPrepareRefused(transaction, step.Part, reply);
                break;
            case (TransactionPhase.Deciding, Operation.Decide):
                OnDecided(transaction, DecisionMessages.TakeReceivers(transaction, reply));
                break;
            case (TransactionPhase.Finishing, Operation.Finish) when reply.Fault == FaultCode.None:
                OnFinished(transaction, step.Part, reply);
                break;
            default:
                break;
        }
    }

    /// <summary>Time has passed for a transaction.</summary>
    public void Tick(Transaction transaction)
    {
        if (transaction.Phase <= TransactionPhase.Preparing && !transaction.Home.Serves)
        {
            Reroute(transaction);
        }
        else if (timers.NowMicros >= transaction.NextMicros || (transaction.AwaitsLayout && transaction.Layout != _table.Layout))
        {
            OnTimer(transaction);
        }

        if (transaction.Phase == TransactionPhase.Deciding && !transaction.Home.Serves)
        {
            // Its outcome may stay unknown for long. The transactions behind it must get to its locks, to learn that they are stuck.
            foreach (Transaction client in transaction.Clients)
            {
                queue.Leave(client);
            }
        }

        if (transaction.HasUnsentSteps && transaction.Pacer!.TakeDue(timers.NowMicros) is { Count: > 0 } wave)
        {
            SendNextWave(transaction, wave);
        }
    }

    /// <summary>Releases the locks of the current attempt. A partition that the abort doesn't reach asks the home.</summary>
    public void Abort(Transaction transaction)
    {
        Invariant.Require(transaction.Phase != TransactionPhase.Finishing, "a committed transaction is never aborted");
        if (transaction is { Phase: TransactionPhase.Preparing or TransactionPhase.Deciding, SkipsPrepares: false })
        {
            foreach (SpreadBatch.Part part in transaction.Preparing)
            {
                steps.Abort(transaction, part);
            }
        }
    }

    /// <summary>Lets the scripts of a commit run again. The conflict is stored, so it is final even if the commit was resent.</summary>
    public void RefuseAsConflict(Transaction transaction)
    {
        Abort(transaction);
        NameAttempt(transaction);
        RefuseUnprepared(transaction, ScriptConflict);
    }

    /// <summary>
    /// An older round will probably change the key, so scripts wait for their turn and don't repeat a stale commit.
    /// After a move or behind a stuck lock they run again too, because only their round can split its commit.
    /// </summary>
    private static bool MustRerunScripts(Transaction transaction, in Reply reply) =>
        (LockRefusal.IsByDraft(reply) || LockRefusal.LostHomeOf(reply) is not null || reply.Fault == FaultCode.Moved)
        && RequestCheck.IsScriptRequest(transaction.Request.Decode());

    private void NameAttempt(Transaction transaction)
    {
        (transaction.Failure, transaction.SkipsPrepares, transaction.AwaitsLayout) = (default, false, false);
        transaction.Id = new TransactionId(setup.Random.NextUInt64(), setup.Random.NextUInt64());
        timers.SetLifetime(transaction, isLarge: false);
    }

    // Computing

    private void OnComputed(Transaction transaction, Fault? fault)
    {
        if (fault is not { } refusal)
        {
            timers.Restart(transaction);
            Prepare(transaction);
        }
        else if (refusal.Code == FaultCode.Timeout)
        {
            TimeOut(transaction);
        }
        else if (refusal.Code == FaultCode.Overloaded && transaction.LostHome is not null)
        {
            BackOff(transaction, LockRefusal.Create(isByDraft: false, transaction.LostHome));
        }
        else
        {
            var reply = new Reply { Fault = refusal.Code, Outcome = Outcome.NotApplied, Flags = ReplyFlags.AsWhole };
            RefuseUnprepared(transaction, reply with { Payload = Encoding.UTF8.GetBytes(refusal.Detail) });
        }
    }

    private void OnRoundComputed(Transaction round, List<Transaction> leftMembers)
    {
        leftMembers.ForEach(Requeue);
        if (round.Clients.Count == 0)
        {
            End(round);
            return;
        }

        timers.Restart(round);
        Prepare(round);
    }

    // Preparing

    private void Prepare(Transaction transaction)
    {
        transaction.Phase = TransactionPhase.Preparing;
        transaction.Round?.Combine();
        AllowForSize(transaction);
        long paceUntilMicros = timers.EndOfPacing(transaction, transaction.StartedMicros);
        SendPrepares(transaction, BeginStep(transaction, transaction.Preparing, paceUntilMicros));

        // A leader doesn't notice at once that it has lost its quorum. A decision that it proposes then can't be taken back, and the keys
        // in other partitions stay locked until the home returns. A prepare on the same nodes shows the quorum too.
        transaction.AwaitsQuorum = transaction.Others.Any()
            && !transaction.Preparing.Any(part => _table.AreOnSameNodes(part.Partition, transaction.HomePart.Partition));
        if (transaction.AwaitsQuorum)
        {
            steps.ConfirmQuorum(transaction);
        }

        DecideIfPrepared(transaction);
    }

    private void SendPrepares(Transaction transaction, IEnumerable<SpreadBatch.Part> parts)
    {
        foreach (SpreadBatch.Part part in parts)
        {
            steps.Prepare(transaction, part);
        }
    }

    private void OnPrepared(Transaction transaction, SpreadBatch.Part part, in Reply reply)
    {
        if (transaction.Batch.WouldExceed(_options.ResultLimit, part, reply.Payload.Length))
        {
            OnPrepareRefused(transaction, part, TransactionReplies.OverBudget(_options.ResultLimit));
        }
        else if (!memory.TryKeep(transaction, reply.Payload.Length))
        {
            // It starts again when it can have the overdraft. The members of a round first run alone.
            OnPrepareRefused(transaction, part, transaction.Round is null
                ? new Reply { Fault = FaultCode.Overloaded, Outcome = Outcome.NotApplied }
                : TransactionReplies.OverBudget(_options.ResultLimit));
        }
        else
        {
            part.IsDone = true;
            part.Items = TransactionReplies.WithoutRevisions(reply, isOfRound: transaction.Round is not null);
            transaction.Round?.Distribute(part, part.Items);
            DecideIfPrepared(transaction);
        }
    }

    private void OnPrepareRefused(Transaction transaction, SpreadBatch.Part part, Reply reply)
    {
        if (transaction.Round is not null)
        {
            OnRoundRefused(transaction, part, reply);
            return;
        }

        if (reply is { Fault: FaultCode.ValueTooLarge, Outcome: Outcome.Done })
        {
            // The partition's results are too long. It has only prepared, and the transaction will abort.
            reply.Outcome = Outcome.NotApplied;
            reply.Payload = Encoding.UTF8.GetBytes(LimitErrors.ReplyTooLong);
        }

        reply = MustRerunScripts(transaction, reply) ? ScriptConflict : reply;
        bool hasStaleDraft = reply.Fault == FaultCode.ConditionFailed && transaction.IsComputed;
        if ((reply.Fault.Row().IsPassing && reply.Fault != FaultCode.Stopping) || hasStaleDraft)
        {
            BackOff(transaction, reply);
        }
        else
        {
            Fail(transaction, part, reply, isResult: reply.Fault.Row().IsResult);
        }
    }

    // Deciding

    /// <summary>Checks the size of the reply before the decision, so that nothing can fail after the commit.</summary>
    private void DecideIfPrepared(Transaction transaction)
    {
        if (!transaction.IsPrepared)
        {
            return;
        }

        transaction.WasPrepared = true;
        transaction.Round?.Members.ForEach(static member => member.WasPrepared = true);
        if (transaction.Round?.FindOversized() is { } oversized)
        {
            Dissolve(transaction, oversized, retryMicros: null, isTooLarge: true);
        }
        else if (replies.PrepareReply(transaction, _options.MaxReplyBytes) is var refusal && refusal.Fault == FaultCode.None)
        {
            Decide(transaction);
        }
        else if (transaction.Round is not null)
        {
            Dissolve(transaction, suspects: [], retryMicros: null);
        }
        else
        {
            Fail(transaction, transaction.HomePart, refusal);
        }
    }

    private void Decide(Transaction transaction)
    {
        Invariant.Require(!transaction.Failure.IsEmpty || transaction.IsPrepared, "a transaction commits only after all its prepares");
        if (steps.TryDecide(transaction))
        {
            (transaction.Phase, transaction.NextMicros) = (TransactionPhase.Deciding, long.MaxValue);
        }
        else
        {
            // The decision keeps the other partitions' results for a retry, and they are too large for that.
            Fail(transaction, transaction.HomePart, TransactionReplies.ReplyTooLong);
        }
    }

    private void OnDecided(Transaction transaction, in Reply reply)
    {
        if (reply.Outcome == Outcome.Unknown || reply.Flags.HasFlag(ReplyFlags.Found))
        {
            // The partitions learn the outcome from the home.
            foreach (Transaction client in transaction.Clients)
            {
                replies.SendLate(client, mayBeApplied: true);
            }

            End(transaction);
        }
        else if (reply.Outcome == Outcome.Done && reply.Flags.HasFlag(ReplyFlags.Repeated))
        {
            Abort(transaction);
            replies.SendRepeated(transaction, reply);
            End(transaction);
        }
        else if (reply.Outcome == Outcome.Done && !transaction.Failure.IsEmpty)
        {
            EndWithFailure(transaction, transaction.Failure);
        }
        else if (reply.Outcome == Outcome.Done)
        {
            OnCommitted(transaction, reply);
        }
        else if (reply.Fault == FaultCode.NoLeader)
        {
            Reroute(transaction);
        }
        else if (transaction.Round is not null)
        {
            OnRoundRefused(transaction, transaction.HomePart, reply);
        }
        else if (transaction.Failure.IsEmpty && MustRerunScripts(transaction, reply))
        {
            Fail(transaction, transaction.HomePart, ScriptConflict);
        }
        else if (reply.Fault.Row().IsPassing && !reply.Flags.HasFlag(ReplyFlags.NotKept)
            && reply.Fault is not (FaultCode.Stopping or FaultCode.Timeout) && !transaction.HasLostHome)
        {
            BackOff(transaction, reply);
        }
        else
        {
            EndWithFailure(transaction, TransactionReplies.FailureOf(transaction, transaction.HomePart, reply, _options.Self));
        }
    }

    // Finishing

    private void OnCommitted(Transaction transaction, in Reply reply)
    {
        transaction.Phase = TransactionPhase.Finishing;
        SpreadBatch.Part home = transaction.HomePart;
        home.KeepItems(reply.Payload);
        transaction.Round?.Distribute(home, home.Items);
        transaction.Removed = Math.Max(0, reply.Number);
        transaction.Computed = transaction.Request.Operation == Operation.Cut ? replies.NameOf(transaction) : transaction.Computed;
        transaction.HasAllResults = transaction.Clients.All(static client => client.HasComputedReply || !client.NeedsRevisions);
        if (reply.Fault != FaultCode.None)
        {
            // It has committed, but its results are too long for a reply.
            replies.Send(transaction, TransactionReplies.FailureOf(transaction, home, reply, _options.Self));
        }

        foreach (Transaction client in transaction.Clients)
        {
            client.NextMicros = client.IsPack ? client.Request.DeadlineMicros : long.MaxValue;
        }

        BeginFinishes(transaction, BeginStep(transaction, transaction.Others, timers.EndOfPacing(transaction, timers.NowMicros)));
        EndIfFinished(transaction);
    }

    /// <summary>Sends finishes for the first time. After the last of them, the clients' next requests find the keys unlocked.</summary>
    private void BeginFinishes(Transaction transaction, IEnumerable<SpreadBatch.Part> parts)
    {
        if (transaction.Pacer is not { HasUnsent: true })
        {
            foreach (Transaction client in transaction.Clients)
            {
                queue.Leave(client);
                if (client.IsAnsweredAtCommit)
                {
                    replies.SendDone(client);
                }
            }

            queue.BeginGathering(transaction, timers.NowMicros);
        }

        SendFinishes(transaction, parts);
    }

    private void SendFinishes(Transaction transaction, IEnumerable<SpreadBatch.Part> parts)
    {
        Invariant.Require(transaction.Phase == TransactionPhase.Finishing, "only a committed transaction is applied");
        transaction.NextMicros = timers.NextFinishMicros;
        foreach (SpreadBatch.Part part in parts.Where(static part => !part.IsDone))
        {
            steps.Finish(transaction, part);
        }
    }

    private void OnFinished(Transaction transaction, SpreadBatch.Part part, in Reply reply)
    {
        part.IsDone = true;
        transaction.Removed += Math.Max(0, reply.Number);
        if (!reply.Payload.IsEmpty)
        {
            part.KeepItems(reply.Payload);
            transaction.Round?.Distribute(part, part.Items);
        }

        foreach (Transaction member in transaction.Round?.Finished(part) ?? [])
        {
            replies.SendDone(member);
        }

        EndIfFinished(transaction);
    }

    private void EndIfFinished(Transaction transaction)
    {
        if (transaction.Others.All(static other => other.IsDone))
        {
            replies.SendDone(transaction);
            queue.EndGathering(transaction);
            steps.RemoveRecord(transaction);
            End(transaction);
        }
    }

    private void End(Transaction transaction)
    {
        Invariant.Require(transaction.IsAnswered, "a transaction ends with a reply");
        transaction.Round?.Members.ForEach(End);
        transaction.Phase = TransactionPhase.Ended;
        queue.Leave(transaction);
        transaction.Request.Release();
    }

    // Timeouts, retries and failures

    private void OnTimer(Transaction transaction)
    {
        switch (transaction.Phase)
        {
            case TransactionPhase.Merged when timers.IsLate(transaction):
            case TransactionPhase.Finishing when transaction is { IsPack: true, IsAnswered: false } && timers.IsLate(transaction):
                replies.SendLate(transaction, mayBeApplied: true);
                break;
            case TransactionPhase.Computing or TransactionPhase.Preparing when transaction.Round is { } round:
                // If no member is the cause, they stay together.
                HashSet<Transaction> slow = transaction.Phase == TransactionPhase.Computing
                    ? [.. round.Members.Where(member => member.NeedsUnavailablePartition(drafts.Availability))]
                    : round.MembersIn(transaction.Others.Where(static part => !part.IsDone));
                Dissolve(transaction, slow, retryMicros: slow.Count == 0 ? timers.NowMicros : null);
                break;
            case <= TransactionPhase.Preparing when timers.IsLate(transaction):
                TimeOut(transaction);
                break;
            case TransactionPhase.Queued or TransactionPhase.Computing:
            case TransactionPhase.Preparing when timers.IsSlowedByLargeWork(transaction):
            case TransactionPhase.BackingOff when transaction.NeedsOverdraft && !memory.TryOverdraw(transaction):
                break;
            case TransactionPhase.BackingOff or TransactionPhase.Preparing:
                Abort(transaction);
                BeginAttempt(transaction);
                break;
            case TransactionPhase.Finishing:
                SendFinishes(transaction, transaction.Pacer?.Sent ?? transaction.Others);
                break;
            default:
                break;
        }
    }

    private void TimeOut(Transaction transaction)
    {
        Abort(transaction);
        replies.SendLate(transaction, mayBeApplied: false);
        End(transaction);
    }

    /// <summary>An older transaction is in the way, a key has changed since the draft read it, or a partition is not ready.</summary>
    private void BackOff(Transaction transaction, in Reply refusal)
    {
        Abort(transaction);
        (transaction.Phase, transaction.LostHome) = (TransactionPhase.BackingOff, LockRefusal.LostHomeOf(refusal));
        transaction.Conflicts += refusal.Fault == FaultCode.ConditionFailed ? 1 : 0;

        // The layout need not change if it was the partition's leader that was behind, so that wait has an end too.
        transaction.AwaitsLayout = refusal.Fault == FaultCode.Moved;
        transaction.NextMicros =
            transaction.AwaitsLayout ? timers.NowMicros + AttemptTimers.ResendMicros : timers.EndOfBackOff(refusal.RetryAfterMs);

        // The transactions on its other keys must not wait even for the next tick, or a stream of such refusals would delay them.
        if (transaction is { IsQueued: true, LostHome: { } lost } && drafts.Availability.IsInDoubt(lost))
        {
            queue.Stall(transaction);
        }
    }

    /// <summary>The home partition has another leader, which becomes the coordinator.</summary>
    private void Reroute(Transaction transaction)
    {
        Abort(transaction);
        foreach (Transaction client in transaction.Clients)
        {
            client.Phase = TransactionPhase.Ended;
            queue.Leave(client);
            if (replies.TryClose(client))
            {
                reroute(client.Request);
            }
        }

        transaction.Phase = TransactionPhase.Ended;
    }

    /// <summary>Fails a transaction whose current attempt no partition has prepared.</summary>
    private void RefuseUnprepared(Transaction transaction, in Reply refusal)
    {
        if (transaction.IsComputed)
        {
            transaction.Compute(SpreadBatch.Empty(transaction.Home.Group.Partition), TransactionFlags.None, default);
        }

        (transaction.Phase, transaction.SkipsPrepares) = (TransactionPhase.BackingOff, true);
        timers.SetLifetime(transaction, isLarge: false);
        Fail(transaction, transaction.HomePart, refusal);
    }

    private void Fail(Transaction transaction, SpreadBatch.Part part, in Reply refusal, bool isResult = true)
    {
        ReadOnlyMemory<byte> failure = TransactionReplies.FailureOf(transaction, part, refusal, _options.Self);
        if (!isResult || !transaction.IsKept)
        {
            EndWithFailure(transaction, failure);
            return;
        }

        if (!transaction.NeedsAllPrepares)
        {
            // This attempt can't commit, so its locks needn't wait for the home, which may never reply.
            Abort(transaction);
            transaction.SkipsPrepares = true;
        }

        // An earlier attempt with the same number or token may have been applied. Only the home partition knows.
        transaction.Failure = failure;
        Decide(transaction);
    }

    private void EndWithFailure(Transaction transaction, ReadOnlyMemory<byte> failure)
    {
        Abort(transaction);
        replies.Send(transaction, failure);
        End(transaction);
    }

    // Merged rounds

    /// <summary>A partition has refused a step of a merged round. The refusal is no member's result, except for a failed check.</summary>
    private void OnRoundRefused(Transaction transaction, SpreadBatch.Part part, Reply reply)
    {
        MergedRound round = transaction.Round!;
        bool hasStaleDraft = reply.Fault == FaultCode.ConditionFailed && round.HasComputed;
        List<(Transaction Member, SpreadBatch.Part Own, int Index)> failed =
            reply.Fault == FaultCode.ConditionFailed && !hasStaleDraft ? round.FindFailedChecks(part, reply.Number) : [];

        // After a move or at a stuck lock, the suspects run alone, so that only those on these keys have to wait.
        long? retryMicros = hasStaleDraft ? timers.NowMicros
            : reply.Fault.Row().IsPassing && reply.Fault != FaultCode.Moved && LockRefusal.LostHomeOf(reply) is null
                ? timers.EndOfBackOff(reply.RetryAfterMs)
            : null;
        Dissolve(transaction, round.SuspectsOf(part, reply.Fault), retryMicros, isTooLarge: reply.Fault == FaultCode.ValueTooLarge);
        foreach ((Transaction member, SpreadBatch.Part own, int index) in failed.Where(static check => !check.Member.IsAnswered))
        {
            reply.Number = index;
            NameAttempt(member);
            Fail(member, own, reply);
        }
    }

    /// <summary>Aborts a merged round, and lets its members wait for another or run alone (<see cref="MergedRound.Split"/>).</summary>
    private void Dissolve(Transaction transaction, HashSet<Transaction> suspects, long? retryMicros, bool isTooLarge = false)
    {
        Abort(transaction);
        transaction.Round!.Split(suspects, retryMicros, isTooLarge, ref _lastCohort);
        transaction.Round.Members.ForEach(Requeue);
        transaction.Phase = TransactionPhase.Ended;
        transaction.Request.Release();
    }

    private void Requeue(Transaction member)
    {
        if (member.IsAnswered)
        {
            End(member);
        }
        else
        {
            queue.Return(member);
        }
    }

    // Large transactions

    /// <summary>Gives a large transaction more time, and decides whether its steps are sent in waves.</summary>
    private void AllowForSize(Transaction transaction)
    {
        SpreadBatch batch = transaction.Batch;
        bool isLarge = batch.OperationBytes >= Math.Min(WorkProgress.LargeBytes, _options.MaxEntryBytes);
        bool walksManyKeys = batch.WalksKeys && transaction.Home.Machine.State.Count * batch.Parts.Count >= ManyKeys;
        timers.SetLifetime(transaction, isLarge || walksManyKeys);
        if (isLarge)
        {
            _table.Deadlines.Progress.Note();
        }

        // A transaction on all keys locks whole partitions, so pacing would only make other clients wait longer.
        bool mayPace = transaction is { Round: null, Scope: TransactionFlags.None, Batch.HasListings: false };
        transaction.Pacer = mayPace ? StepPacer.For(batch, _options.WaveKeys) : null;
    }

    /// <summary>Returns the parts that get the step immediately. The rest follow in <see cref="SendNextWave"/>.</summary>
    private IEnumerable<SpreadBatch.Part> BeginStep(Transaction transaction, IEnumerable<SpreadBatch.Part> parts, long paceUntilMicros)
    {
        foreach (SpreadBatch.Part part in parts)
        {
            part.IsDone = false;
        }

        transaction.Pacer?.Begin(parts, timers.NowMicros, paceUntilMicros);
        return transaction.Pacer?.TakeDue(timers.NowMicros) ?? parts;
    }

    private void SendNextWave(Transaction transaction, IReadOnlyList<SpreadBatch.Part> wave)
    {
        if (transaction.Pacer!.IsHuge)
        {
            _table.Deadlines.Progress.Note();
        }

        if (transaction.Phase == TransactionPhase.Finishing)
        {
            BeginFinishes(transaction, wave);
            return;
        }

        timers.Restart(transaction);
        SendPrepares(transaction, wave);
    }
}
