using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions.Merging;
using Holdfast.Runtime.Data.Transactions.Plans;

namespace Holdfast.Runtime.Data.Transactions;

/// <content>The steps of a transaction up to its commit: prepare and decide.</content>
internal sealed partial class Coordinator
{
    /// <summary>Listing this many keys may take longer than a first attempt.</summary>
    private const long ManyKeys = 1 << 20;

    private static Reply ScriptConflict => new() { Fault = FaultCode.ConditionFailed, Outcome = Outcome.NotApplied, Number = -1 };

    /// <summary>
    /// An older round will probably change the key, so scripts wait for their turn and don't repeat a stale commit.
    /// After a move they run again too, because only their round can split its commit.
    /// </summary>
    private static bool MustRerunScripts(Transaction transaction, in Reply reply) =>
        (PartitionLocks.IsReserved(reply) || reply.Fault == FaultCode.Moved) && RequestCheck.IsScriptRequest(transaction.Request.Decode());

    private void NameAttempt(Transaction transaction)
    {
        (transaction.Failure, transaction.SkipsPrepares, transaction.AwaitsLayout) = (default, false, false);
        transaction.Id = new TransactionId(_random.NextUInt64(), _random.NextUInt64());
        SetLifetime(transaction, isLarge: false);
    }

    /// <summary>
    /// Sets the end of an attempt that has sent no step yet. Partitions refuse its steps after that time, and keep its record until then.
    /// So only a large or overdue transaction gets all the time by which its deadline can move.
    /// </summary>
    private void SetLifetime(Transaction transaction, bool isLarge)
    {
        bool isLong = transaction.Round is null && (isLarge || transaction.Request.DeadlineMicros <= _nowMicros);
        long micros = Math.Clamp(isLong ? long.MaxValue : DeadlineOf(transaction) - _nowMicros, 0, Deadlines.MaxExtensionMicros);
        transaction.EndMs = _clock.UnixMs + (ulong)(micros / 1_000) + GraceMs;
        transaction.PreparesUntilMicros = _nowMicros + (isLong ? micros : 0);
    }

    private void BeginAttempt(Transaction transaction)
    {
        NameAttempt(transaction);
        if (transaction.Layout != _table.Layout && transaction.Round is null)
        {
            SplitAgain(transaction);
        }

        long leftMicros = transaction.Clients.Min(DeadlineOf) - _nowMicros;
        long firstMicros = _raftClock.Timing.Extend(FirstPatienceMicros, roundTrips: 6);
        transaction.AttemptMicros = firstMicros << Math.Min(transaction.Attempts++, 6);
        transaction.NextMicros = _nowMicros + Math.Min(transaction.AttemptMicros, leftMicros);
        bool isRetry = NeedsOnlyStoredReply(transaction);
        transaction.IsPlanned = !isRetry && transaction.Plan is { } plan
            && (plan.AllowsRound(transaction.Rounds, transaction.Attempts) || transaction.ExceededLimit is not null);
        if (isRetry)
        {
            // The home partition replaces this refusal with the stored reply.
            _queue.Leave(transaction);
            RefuseUnprepared(transaction, new Reply { Fault = FaultCode.SessionExpired, Outcome = Outcome.Unknown, Number = -1 });
        }
        else if (transaction.IsPlanned)
        {
            PrepareRound(transaction);
        }
        else if (transaction.IsPack)
        {
            RefuseUnprepared(transaction, MergeRules.PackRefusal);
        }
        else if (transaction.IsComputed)
        {
            transaction.Rounds = 0;
            Compute(transaction);
        }
        else
        {
            Prepare(transaction);
        }
    }

    /// <summary>Follows a new layout. The home stays, even if it has no key of the batch left, because it keeps the result.</summary>
    private void SplitAgain(Transaction transaction)
    {
        transaction.Layout = _table.Layout!;
        Request batch = transaction.Request.Decode();
        bool mayPlan = !transaction.IsComputed || transaction.Plan is not null;
        if (!transaction.IsComputed)
        {
            transaction.Split(SpreadBatch.TrySplit(batch, transaction.Home.Group.Partition, transaction.Layout, _table.PartitionBy));
        }

        transaction.Plan = transaction.IsComputed && mayPlan ? BatchPlan.TryCreate(batch, _drafts.Services) : null;
    }

    /// <summary>
    /// Whether it is a retry of a decided transaction. If those locked their keys again, they would keep the queue long, and so cause more
    /// retries. A pack has to prepare, because only that shows that all partitions have applied it.
    /// </summary>
    private static bool NeedsOnlyStoredReply(Transaction transaction) => !transaction.IsPack && transaction.IsRetry;

    /// <summary>Fails a transaction whose current attempt no partition has prepared.</summary>
    private void RefuseUnprepared(Transaction transaction, in Reply refusal)
    {
        if (transaction.IsComputed)
        {
            transaction.Compute(SpreadBatch.Empty(transaction.Home.Group.Partition), TransactionFlags.None, default);
        }

        (transaction.Phase, transaction.SkipsPrepares) = (TransactionPhase.Rests, true);
        SetLifetime(transaction, isLarge: false);
        Fail(transaction, FailureOf(transaction, transaction.Batch.Parts[0], refusal));
    }

    private void PrepareRound(Transaction transaction)
    {
        if (transaction.Plan!.NextRound(transaction.Home.Group.Partition) is not { } steps
            || !steps.Fits(Limits.MaxBatchOperations, Limits.MaxBatchBytes))
        {
            AbandonPlan(transaction, LimitErrors.ChangesTooLarge);
            return;
        }

        transaction.Compute(steps, steps.Cuts ? TransactionFlags.Cuts : TransactionFlags.None, reply: default);
        Prepare(transaction);
    }

    /// <summary>All partitions have prepared a round and hold its keys, so the results show one consistent state.</summary>
    private void EndRound(Transaction transaction, BatchPlan plan)
    {
        RoundOutcome outcome = plan.TakeResults(transaction.Batch.Merge(transaction.Id), _options.Bugs);
        Reply refusal = outcome == RoundOutcome.Confirmed ? RefuseReply(transaction, plan.Items.Length) : default;
        if (outcome == RoundOutcome.Confirmed && refusal.Fault == FaultCode.None)
        {
            transaction.Computed = _replies.SuccessOf(transaction, plan.Items);
            Decide(transaction);
            return;
        }

        Abort(transaction);
        if (outcome != RoundOutcome.Revised)
        {
            AbandonPlan(transaction, outcome == RoundOutcome.Confirmed ? Encoding.UTF8.GetString(refusal.Payload) : null);
            return;
        }

        // The next prepares travel with the aborts and keep the transaction's age, so they get the locks before later requests do.
        transaction.Rounds++;
        transaction.Attempts--;
        BeginAttempt(transaction);
    }

    /// <summary>
    /// Falls back to a draft. If the keys are too large for that, the client is told the limit that the plan exceeded.
    /// </summary>
    private void AbandonPlan(Transaction transaction, string? limit)
    {
        (transaction.Plan, transaction.ExceededLimit) = (null, limit);
        BeginAttempt(transaction);
    }

    private void Prepare(Transaction transaction)
    {
        transaction.Phase = TransactionPhase.Prepares;
        bool isLarge = transaction.Batch.OperationBytes >= Math.Min(WorkProgress.LargeBytes, _options.MaxEntryBytes);
        bool walksManyKeys = transaction.Batch.WalksKeys
            && transaction.Home.Machine.State.Count * transaction.Batch.Parts.Count >= ManyKeys;
        SetLifetime(transaction, isLarge || walksManyKeys);
        if (isLarge)
        {
            _table.Deadlines.Progress.Note();
        }

        if ((isLarge && transaction.IsComputed) || walksManyKeys || transaction.Flush is not null)
        {
            _queue.MarkLarge(transaction);
        }

        // A transaction on all keys locks whole partitions, so pacing would only make other clients wait longer.
        bool mayPace = transaction is { Round: null, Scope: TransactionFlags.None, Batch.HasListings: false };
        transaction.Pacer = mayPace ? StepPacer.For(transaction.Batch, _options.WaveKeys) : null;

        // The partitions wait for a scheduled time, and that doesn't count toward the attempt's timeout.
        long waitMicros = Math.Max(0, (long)transaction.TimeMs - (long)_clock.UnixMs) * 1_000;
        transaction.NextMicros += Math.Clamp(DeadlineOf(transaction) - transaction.NextMicros, 0, waitMicros);

        // The later rounds of a plan must lock all keys right behind the aborts (see EndRound). A later wave would miss a scheduled time.
        long paceUntilMicros =
            transaction.Rounds > 0 || transaction.TimeMs != 0 ? _nowMicros : EndOfPacing(transaction, transaction.StartedMicros);
        SendPrepares(transaction, BeginStep(transaction, transaction.Preparing, paceUntilMicros));
        ConfirmQuorum(transaction);
        DecideIfPrepared(transaction);
    }

    /// <summary>
    /// A leader doesn't notice at once that it has lost its quorum. A decision that it proposes then can't be taken back, and the keys in
    /// other partitions stay locked until the home returns. A prepare on the same nodes shows the quorum too.
    /// </summary>
    private void ConfirmQuorum(Transaction transaction)
    {
        SpreadBatch.Part home = transaction.Batch.Parts[0];
        transaction.AwaitsQuorum = transaction.Others.Any()
            && !transaction.Preparing.Any(part => _table.AreOnSameNodes(part.Partition, home.Partition));
        if (transaction.AwaitsQuorum)
        {
            var read = new Request { Operation = Operation.ReadIndex, Partition = home.Partition, Id = ++_lastNumber };
            read.TimeoutMs = (uint)Math.Max(1, (DeadlineOf(transaction) - _nowMicros) / 1_000);
            _asked.Add(read.Id, new Asked(Operation.ReadIndex, transaction, home, transaction.Id));
            read.Write(_steps);
        }
    }

    /// <summary>Pacing ends halfway to the deadline, so that it causes no timeout. Huge waves move the deadline.</summary>
    private long EndOfPacing(Transaction transaction, long startMicros) =>
        transaction.Pacer is { IsHuge: true } ? long.MaxValue : startMicros + ((DeadlineOf(transaction) - startMicros) / 2);

    /// <summary>Returns the parts that get the step immediately. The rest follow in <see cref="SendNextWave"/>.</summary>
    private IEnumerable<SpreadBatch.Part> BeginStep(Transaction transaction, IEnumerable<SpreadBatch.Part> parts, long paceUntilMicros)
    {
        foreach (SpreadBatch.Part part in parts)
        {
            part.IsDone = false;
        }

        transaction.Pacer?.Begin(parts, _nowMicros, paceUntilMicros);
        return transaction.Pacer?.TakeDue(_nowMicros) ?? parts;
    }

    private void SendNextWave(Transaction transaction, IReadOnlyList<SpreadBatch.Part> wave)
    {
        if (transaction.Pacer!.IsHuge)
        {
            _table.Deadlines.Progress.Note();
        }

        if (transaction.Phase == TransactionPhase.Finishes)
        {
            SendFinishes(transaction, wave);
            return;
        }

        // The attempt's timeout is for slow partitions, and the time of earlier waves doesn't count toward it.
        transaction.NextMicros = Math.Min(_nowMicros + transaction.AttemptMicros, DeadlineOf(transaction));
        SendPrepares(transaction, wave);
    }

    private void SendPrepares(Transaction transaction, IEnumerable<SpreadBatch.Part> parts)
    {
        uint timeoutMs = (uint)Math.Max(1, (transaction.NextMicros - _nowMicros) / 1_000);
        TransactionFlags flags = transaction.Batch.IsSequential ? TransactionFlags.Sequential : TransactionFlags.None;
        TransactionBody body = transaction.Describe(flags | transaction.Scope);
        foreach (SpreadBatch.Part part in parts)
        {
            body.Members = transaction.Round is { } round ? round.Describe(part)
                : transaction.IsPack ? PackMembers.Of(part.Operations.Join())
                : default;
            Ask(Operation.Prepare, transaction, part, part.Partition, body, timeoutMs, part.Operations);
        }
    }

    private void Prepared(Transaction transaction, SpreadBatch.Part part, Reply reply)
    {
        if (reply.Fault == FaultCode.None && transaction.Batch.WouldExceed(_options.ResultLimit, part, reply.Payload.Length))
        {
            reply = TransactionReplies.OverBudget(_options.ResultLimit);
        }

        if (reply.Fault == FaultCode.None && !HasMemoryFor(transaction, reply.Payload.Length))
        {
            // It starts again when it can have the overdraft. The members of a round first run alone.
            _options.Budget.Replies.CountWait();
            transaction.Batch.DropItems();
            transaction.NeedsOverdraft = true;
            reply = transaction.Round is null
                ? new Reply { Fault = FaultCode.Overloaded, Outcome = Outcome.NotApplied }
                : TransactionReplies.OverBudget(_options.ResultLimit);
        }

        if (reply.Fault == FaultCode.None)
        {
            part.IsDone = true;
            part.Items = TransactionReplies.WithoutRevisions(reply, isOfRound: transaction.Round is not null);
            transaction.Round?.Distribute(part, part.Items);
            DecideIfPrepared(transaction);
            return;
        }

        if (transaction.Round is not null)
        {
            RoundRefused(transaction, part, reply);
            return;
        }

        if (reply is { Fault: FaultCode.ValueTooLarge, Outcome: Outcome.Done })
        {
            // The partition's results are too long. It has only prepared, and the transaction will abort.
            reply.Outcome = Outcome.NotApplied;
            reply.Payload = Encoding.UTF8.GetBytes(LimitErrors.ReplyTooLong);
        }

        reply = MustRerunScripts(transaction, reply) ? ScriptConflict : reply;
        bool hasStaleCopies = reply.Fault == FaultCode.ConditionFailed && transaction is { IsComputed: true, IsPlanned: false };
        if ((reply.Fault.Row().IsPassing && reply.Fault != FaultCode.Stopping) || hasStaleCopies)
        {
            Rest(transaction, reply);
        }
        else if (reply.Fault == FaultCode.ValueTooLarge && transaction.IsPlanned)
        {
            Abort(transaction);
            AbandonPlan(transaction, Encoding.UTF8.GetString(reply.Payload));
        }
        else
        {
            Fail(transaction, FailureOf(transaction, part, reply), isResult: reply.Fault.Row().IsResult);
        }
    }

    private bool HasMemoryFor(Transaction transaction, int partBytes) => PartResults.IsSmall(_options, partBytes)
        || PartResults.Fit(_options, _all.Sum(static other => other.IsRunning ? other.Batch.ItemBytes : 0) + partBytes)
        || TryOverdraw(transaction);

    /// <summary>One transaction at a time may hold results that don't fit, so that it can finish. Those that wait go in order.</summary>
    private bool TryOverdraw(Transaction transaction)
    {
        if (_overdrawn is not { IsRunning: true })
        {
            _overdrawn = _all.Find(other => other == transaction || other is { NeedsOverdraft: true, Phase: TransactionPhase.Rests });
        }

        return _overdrawn == transaction;
    }

    /// <summary>A partition has refused a step of a merged round. The refusal is no member's result, except for a failed check.</summary>
    private void RoundRefused(Transaction transaction, SpreadBatch.Part part, Reply reply)
    {
        MergedRound round = transaction.Round!;
        List<(Transaction Member, SpreadBatch.Part Own, int Index)> failed =
            reply.Fault == FaultCode.ConditionFailed ? round.FindFailedChecks(part, reply.Number) : [];

        // After a move, the suspects run alone. That splits them again, and only those on the moving slots have to wait.
        long? retryMicros = reply.Fault.Row().IsPassing && reply.Fault != FaultCode.Moved ? EndOfRest(reply.RetryAfterMs) : null;
        Dissolve(transaction, round.SuspectsOf(part, reply.Fault), retryMicros, isTooLarge: reply.Fault == FaultCode.ValueTooLarge);
        foreach ((Transaction member, SpreadBatch.Part own, int index) in failed.Where(static check => !check.Member.IsAnswered))
        {
            reply.Number = index;
            NameAttempt(member);
            Fail(member, FailureOf(member, own, reply));
        }
    }

    private ReadOnlyMemory<byte> FailureOf(Transaction transaction, SpreadBatch.Part part, in Reply reply) =>
        TransactionReplies.FailureOf(transaction, part, reply, _options.Self);

    private void Fail(Transaction transaction, ReadOnlyMemory<byte> failure, bool isResult = true)
    {
        if (isResult && transaction.IsKept)
        {
            if (!transaction.PreparesHome)
            {
                // This attempt can't commit, so its locks needn't wait for the home, which may never reply.
                Abort(transaction);
                transaction.SkipsPrepares = true;
            }

            // An earlier attempt with the same number or token may have been applied. Only the home partition knows.
            transaction.Failure = failure;
            Decide(transaction);
            return;
        }

        Abort(transaction);
        _replies.Send(transaction, failure);
        End(transaction);
    }

    private void DecideIfPrepared(Transaction transaction)
    {
        if (transaction.AwaitsQuorum || !transaction.Preparing.All(part => part.IsDone))
        {
            return;
        }

        transaction.WasPrepared = true;
        transaction.Round?.Members.ForEach(static member => member.WasPrepared = true);
        if (transaction.Batch.MergeListings() is { } limit)
        {
            Fail(transaction, FailureOf(transaction, transaction.Batch.Parts[0], TransactionReplies.ReplyTooLong with { Payload = limit }));
        }
        else if (transaction.IsPlanned)
        {
            EndRound(transaction, transaction.Plan!);
        }
        else if (transaction.IsComputed ? transaction.Batch.NeedsAllPrepares : transaction.NeedsAllPrepares)
        {
            // A computed reply lacks only the results of listings. Without those it is final, and may be a failure.
            DecideWithReply(transaction);
        }
        else if (transaction.Round?.FindOversized() is { } oversized)
        {
            Dissolve(transaction, oversized, retryMicros: null, isTooLarge: true);
        }
        else if (RefuseReply(transaction, transaction.OtherResultBytes) is var refusal && refusal.Fault == FaultCode.None)
        {
            Decide(transaction);
        }
        else if (transaction.Round is not null)
        {
            Dissolve(transaction, suspects: [], retryMicros: null);
        }
        else
        {
            Fail(transaction, FailureOf(transaction, transaction.Batch.Parts[0], refusal));
        }
    }

    /// <summary>Completes the reply before the decision, so that nothing can fail after the commit.</summary>
    private void DecideWithReply(Transaction transaction)
    {
        ReadOnlyMemory<byte> items = transaction.IsComputed
            ? transaction.Batch.WithListings(transaction.Computed[Reply.HeaderBytes..])
            : transaction.Batch.Merge(transaction.Id);
        if (RefuseReply(transaction, items.Length) is { Fault: not FaultCode.None } refusal)
        {
            Fail(transaction, FailureOf(transaction, transaction.Batch.Parts[0], refusal));
            return;
        }

        transaction.Computed = _replies.SuccessOf(transaction, items.Span);
        Decide(transaction);
    }

    /// <summary>The refusal of a transaction whose reply would be too long; a reply without a fault if it fits.</summary>
    private Reply RefuseReply(Transaction transaction, long replyBytes) =>
        ReplyLimits.Exceeds(replyBytes, transaction.ReplyLimit) ? TransactionReplies.OverBudget(transaction.ReplyLimit)
        : replyBytes > _options.MaxReplyBytes ? TransactionReplies.ReplyTooLong
        : default;

    private void Decide(Transaction transaction)
    {
        ReadOnlyMemory<byte> failure = transaction.Failure;
        TransactionFlags flags = (failure.IsEmpty ? TransactionFlags.None : TransactionFlags.Fails)
            | (transaction.Batch.IsSequential ? TransactionFlags.Sequential : TransactionFlags.None)
            | (transaction.IsComputed ? TransactionFlags.Computed : TransactionFlags.None)
            | (transaction.PreparesHome ? TransactionFlags.HomePrepared : transaction.Scope);
        TransactionBody body = transaction.Describe(flags);
        byte[] participants = new byte[transaction.Batch.Parts.Count * sizeof(uint)];
        int written = 0;
        foreach (SpreadBatch.Part part in transaction.Others)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(participants.AsSpan(written), part.Partition.Value);
            written += sizeof(uint);
        }

        var answer = new ArrayBufferWriter<byte>();
        KeptAnswer.Write(transaction, answer);
        body.Participants = participants.AsSpan(0, written);
        body.Answer = answer.WrittenSpan;
        body.Members = transaction.Round is { } round ? round.Describe(transaction.Batch.Parts[0]) : default;
        ChunkedBuffer? operations = failure.IsEmpty && !transaction.PreparesHome ? transaction.Batch.Parts[0].Operations : null;
        long operationBytes = operations?.Length ?? 0;

        // The home partition's results are known only when it applies the decision, so it checks the size of the whole reply.
        body.OtherResultBytes = operationBytes > 0 ? (uint)transaction.OtherResultBytes : 0;
        if (!StepRequest.Fits(body, operationBytes + DecisionMessages.Of(transaction).Length))
        {
            // The decision keeps the other partitions' results for a retry, and they are too large for that.
            Fail(transaction, FailureOf(transaction, transaction.Batch.Parts[0], TransactionReplies.ReplyTooLong));
            return;
        }

        transaction.Phase = TransactionPhase.Decides;
        transaction.NextMicros = long.MaxValue;
        uint timeoutMs = (uint)Math.Max(1, (DeadlineOf(transaction) - _nowMicros) / 1_000);
        Ask(Operation.Decide, transaction, part: null, transaction.Home.Group.Partition, body, timeoutMs, operations);
    }

    private void Decided(Transaction transaction, in Reply reply)
    {
        if (reply.Outcome == Outcome.Unknown || (reply.Flags & ReplyFlags.Found) != ReplyFlags.None)
        {
            // Whatever became of it, the partitions find out.
            foreach (Transaction client in transaction.Clients)
            {
                _replies.SendLate(client, mayBeApplied: true);
            }

            End(transaction);
        }
        else if (reply.Outcome == Outcome.Done && (reply.Flags & ReplyFlags.Repeated) != ReplyFlags.None)
        {
            Abort(transaction);
            _replies.SendRepeated(transaction, reply);
            End(transaction);
        }
        else if (reply.Outcome == Outcome.Done && !transaction.Failure.IsEmpty)
        {
            Abort(transaction);
            _replies.Send(transaction, transaction.Failure);
            End(transaction);
        }
        else if (reply.Outcome == Outcome.Done)
        {
            Committed(transaction, reply);
        }
        else if (reply.Fault == FaultCode.NoLeader)
        {
            GiveBack(transaction);
        }
        else if (transaction.Round is not null)
        {
            RoundRefused(transaction, transaction.Batch.Parts[0], reply);
        }
        else if (transaction.Failure.IsEmpty && MustRerunScripts(transaction, reply))
        {
            Fail(transaction, FailureOf(transaction, transaction.Batch.Parts[0], ScriptConflict));
        }
        else if (reply.Fault.Row().IsPassing && (reply.Flags & ReplyFlags.NotKept) == ReplyFlags.None
            && reply.Fault is not (FaultCode.Stopping or FaultCode.Timeout) && !transaction.HasLostHome)
        {
            Rest(transaction, reply);
        }
        else
        {
            Abort(transaction);
            _replies.Send(transaction, FailureOf(transaction, transaction.Batch.Parts[0], reply));
            End(transaction);
        }
    }

    private void Committed(Transaction transaction, in Reply reply)
    {
        transaction.Phase = TransactionPhase.Finishes;
        SpreadBatch.Part home = transaction.Batch.Parts[0];
        home.KeepItems(reply.Payload);
        transaction.Round?.Distribute(home, home.Items);
        transaction.Removed = Math.Max(0, reply.Number);
        transaction.HasAllResults = transaction.Clients.All(static client => client.HasComputedReply || !client.NeedsRevisions);
        if (reply.Fault != FaultCode.None)
        {
            // It was done, but what it shows is too long for an answer.
            _replies.Send(transaction, FailureOf(transaction, home, reply));
        }

        foreach (Transaction client in transaction.Clients)
        {
            client.NextMicros = client.IsPack ? client.Request.DeadlineMicros : long.MaxValue;
        }

        SendFinishes(transaction, BeginStep(transaction, transaction.Others, EndOfPacing(transaction, _nowMicros)));
        EndIfCarriedOut(transaction);
    }
}
