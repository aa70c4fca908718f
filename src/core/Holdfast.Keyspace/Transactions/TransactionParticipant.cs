using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Applies one partition's steps of transactions across partitions (docs/adr/0033). The other partitions prepare, the home partition
/// decides, and then the others finish.
/// </summary>
internal sealed class TransactionParticipant(
    RecordStore store, SessionTable sessions, TransactionLocks locks, BatchRunner batches, EffectsRunner effects, BulkDeleter deleter)
{
    // How far a transaction's deadline may be ahead of group time. Part of what the log means: never changes.
    private const ulong MaxTransactionMs = 300_000;

    private readonly KeyspaceClock _clock = store.Clock;

    /// <summary>Holds the payload of the last decision's result.</summary>
    public ArrayBufferWriter<byte> Buffer { get; set; } = new();

    public static TransactionBody BodyOf(in Command command)
    {
        bool read = TransactionBody.TryRead(command.Value, out TransactionBody body);
        Invariant.Require(read, "a step of a transaction was read before");
        return body;
    }

    /// <summary>Takes the locks of the prepared transactions that a snapshot has restored.</summary>
    public void LockPrepared()
    {
        foreach ((TransactionId id, TransactionNoteKind kind) in sessions.OpenTransactions)
        {
            if (kind == TransactionNoteKind.Intent && !store.Options.Bugs.LosesLocksInSnapshots
                && sessions.TryFind(id, out TransactionNote note))
            {
                locks.Lock(note.Body);
            }
        }
    }

    /// <summary>
    /// Records a transaction's operations, and locks their keys until its finish. Only the replica that replies, and so has an output,
    /// runs them as a trial. If they fail there, the coordinator aborts the transaction.
    /// </summary>
    public void Prepare(in Command command, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        TransactionBody body = BodyOf(command);
        bool isKnown = sessions.TryFind(body.Id, out TransactionNote note);
        if (isKnown && note.Kind == TransactionNoteKind.Intent)
        {
            if (output is not null)
            {
                // The first trial may have failed or never run, so this one makes all checks again.
                locks.Unlock(body.Id);
                RunLocalTrial(body, note.ActingMs, ref result, output);
                KeepCut(body, result);
                locks.Lock(body);
            }

            return;
        }

        if (isKnown || IsOutOfTime(body.EndMs) || locks.Conflicts(body))
        {
            result.Status = ApplyStatus.TransactionOver;
            return;
        }

        if (!sessions.HasRoomForTransaction(command.Value.Length))
        {
            result.Status = ApplyStatus.SessionsFull;
            return;
        }

        if (!store.Rules.HasLocalTrials)
        {
            Run(body, _clock.ActingMs, BatchUse.Trial, ref result, output);
            if (result.Status != ApplyStatus.Applied)
            {
                return;
            }
        }
        else if (output is not null)
        {
            RunLocalTrial(body, _clock.ActingMs, ref result, output);
        }

        ulong notedMs = _clock.IsReplaying ? _clock.TimeMs | TransactionNote.ReplayBit : _clock.ActingMs;
        sessions.Note(body.Id, TransactionNoteKind.Intent, notedMs, command.Value, untilMs: 0);
        store.StoredBytes += command.Value.Length;
        KeepCut(body, result);
        locks.Lock(body);
    }

    /// <summary>Whether a decision repeats one that has committed. It then has no further effect.</summary>
    public bool IsRepeatedCommit(in Command decision, ref ApplyResult result)
    {
        if (!sessions.TryFind(BodyOf(decision).Id, out TransactionNote note) || note.Kind != TransactionNoteKind.Committed)
        {
            return false;
        }

        (result.Revision, result.Found) = (_clock.Revision, true);
        return true;
    }

    /// <summary>Called after a decision, even one that was not executed because its request had a stored result.</summary>
    public void AbortUnlessCommitted(in Command decision, in ApplyResult result)
    {
        TransactionBody body = BodyOf(decision);
        if (result.Status != ApplyStatus.Applied || result.Repeated || body.Is(TransactionFlags.Fails))
        {
            MarkOver(body);
        }
    }

    /// <summary>Commits or aborts a transaction in its home partition.</summary>
    public void Decide(in Command command, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        TransactionBody body = BodyOf(command);
        bool isKnown = sessions.TryFind(body.Id, out TransactionNote note);
        bool isOpen = body.Is(TransactionFlags.HomePrepared)
            ? (isKnown ? note.Kind == TransactionNoteKind.Intent : body.Is(TransactionFlags.Fails))
            : !isKnown;
        if (!isOpen || IsOutOfTime(body.EndMs) || locks.Conflicts(body))
        {
            result.Status = ApplyStatus.TransactionOver;
            return;
        }

        if (!body.Is(TransactionFlags.Fails))
        {
            if (body.Is(TransactionFlags.HomePrepared))
            {
                // The decision's answer holds the results already.
                locks.Unlock(body.Id);
                RunPrepared(note, ref result, output: null);
            }
            else if (!body.Members.IsEmpty)
            {
                RunRoundAtHome(body, ref result, output);
            }
            else
            {
                RunAtHome(body, command.Origin.IsNone ? BatchUse.Plain : BatchUse.Kept, ref result, output);
            }

            if (result.Status != ApplyStatus.Applied)
            {
                store.Cuts.End(body.Id);
                result.Status = body.Is(TransactionFlags.Computed) ? ApplyStatus.TransactionOver : result.Status;
                SetAnswer(store.Rules.KeepsAnswersOfFailures ? body.Answer : default, ref result);
                return;
            }

            var committed = new TransactionBody
            {
                Id = body.Id,
                EndMs = body.EndMs,
                Home = body.Home,
                Age = body.Age,
                Participants = body.Participants,
            };
            NoteCommitted(committed, _clock.TimeMs, untilMs: 0);
        }

        SetAnswer(body.Answer, ref result);
    }

    /// <summary>Applies or drops what was prepared. It changes no key if the transaction is over or was never prepared.</summary>
    public void Finish(in Command command, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        TransactionBody body = BodyOf(command);
        result.Revision = _clock.Revision;
        if (!sessions.TryFind(body.Id, out TransactionNote note))
        {
            MarkOver(body);
            return;
        }

        if (note.Kind == TransactionNoteKind.Committed)
        {
            NoteCommitted(note.Body, note.TimeMs, untilMs: body.EndMs);
        }
        else if (note.Kind == TransactionNoteKind.Intent)
        {
            locks.Unlock(body.Id);
            if (body.Is(TransactionFlags.Commits))
            {
                RunPrepared(note, ref result, output);
                result.Found = true;
                if (store.Options.Bugs.FinishesAgain)
                {
                    return;
                }
            }

            MarkOver(body);
        }
    }

    /// <summary>Reports whether a transaction has committed, and aborts it if not.</summary>
    public void Resolve(in Command command, ref ApplyResult result)
    {
        TransactionBody body = BodyOf(command);
        result.Revision = _clock.Revision;
        result.Found = sessions.TryFind(body.Id, out TransactionNote note) && note.Kind == TransactionNoteKind.Committed;
        if (!result.Found)
        {
            MarkOver(body);
        }
    }

    private void SetAnswer(scoped ReadOnlySpan<byte> answer, ref ApplyResult result)
    {
        Buffer.ResetWrittenCount();
        Buffer.Append(answer);
        result.Payload = Buffer.WrittenSpan;
    }

    private void RunAtHome(scoped TransactionBody body, BatchUse use, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        KeepCut(body, result);
        if (body.Is(TransactionFlags.Flushes))
        {
            // A flush can't be undone, so a trial must show first that all operations succeed.
            Run(body, _clock.ActingMs, BatchUse.Trial, ref result, output: null);
        }

        if (result.Status == ApplyStatus.Applied)
        {
            Run(body, _clock.ActingMs, use, ref result, output);
        }
    }

    private void RunRoundAtHome(scoped TransactionBody body, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        if (!RoundResults.Admits(sessions, body.Members, _clock.TimeMs))
        {
            result.Status = ApplyStatus.SequenceClosed;
            return;
        }

        var results = new ArrayBufferWriter<byte>();
        Run(body, _clock.ActingMs, BatchUse.Kept, ref result, results);
        output?.Write(results.WrittenSpan);
        if (result.Status == ApplyStatus.Applied)
        {
            RoundResults.Keep(sessions, body.Members, results.WrittenSpan, _clock.Revision, _clock.TimeMs);
        }
    }

    // The other replicas skip this, so it must leave no trace in the state.
    private void RunLocalTrial(scoped TransactionBody body, ulong asOfMs, ref ApplyResult result, IBufferWriter<byte> output)
    {
        effects.IsLocalTrial = true;
        Run(body, asOfMs, BatchUse.Trial, ref result, output);
        effects.IsLocalTrial = false;
    }

    private void RunPrepared(scoped TransactionNote intent, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        batches.IsPrepared = store.Catalog.IsPrepared = store.Site.IsPrepared = true;
        Run(intent.Body, intent.ActingMs, BatchUse.Prepared, ref result, output);
        batches.IsPrepared = store.Catalog.IsPrepared = store.Site.IsPrepared = false;
        Invariant.Require(result.Status == ApplyStatus.Applied, "what was prepared can be done");
    }

    private void NoteCommitted(in TransactionBody body, ulong timeMs, ulong untilMs)
    {
        Buffer.ResetWrittenCount();
        body.Write(Buffer);
        sessions.Note(body.Id, TransactionNoteKind.Committed, timeMs, Buffer.WrittenSpan, untilMs);
    }

    private void Run(scoped TransactionBody body, ulong asOfMs, BatchUse use, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        result.FailedAt = -1;
        store.BeginTransaction(body.Id);
        if (body.Is(TransactionFlags.Flushes) && use != BatchUse.Trial)
        {
            deleter.Flush(DatabaseSet.Of(body), body, ref result);
            (use, output) = (BatchUse.Flushed, null);
        }

        result.Revision = _clock.Revision;
        if (!body.Operations.IsEmpty)
        {
            CommandCodec.TryDecodeOuter(body.Operations, out Command batch);
            scoped ApplyResult done = default;
            (ulong actingMs, _clock.ActingMs) = (_clock.ActingMs, asOfMs);
            batches.Apply(batch, use, ref done, output, body);
            _clock.ActingMs = actingMs;
            (result.Status, result.Revision, result.FailedAt) = (done.Status, done.Revision, done.FailedAt);
        }

        store.History.EndTransaction(isWhole: false);
    }

    // A delayed copy of a step finds this note until the transaction's deadline, and is refused as too late after that.
    private void MarkOver(in TransactionBody body)
    {
        // A home partition that has prepared still holds its locks.
        locks.Unlock(body.Id);
        bool isKnown = sessions.TryFind(body.Id, out _);
        if (isKnown || body.EndMs > _clock.TimeMs)
        {
            ulong untilMs = store.Options.Bugs.ForgetsEndedTransactions ? 1 : body.EndMs;
            sessions.Note(body.Id, TransactionNoteKind.Over, _clock.TimeMs, default, untilMs);
        }
    }

    private bool IsOutOfTime(ulong endMs) => endMs <= _clock.TimeMs || endMs - _clock.TimeMs > MaxTransactionMs;

    private void KeepCut(in TransactionBody step, in ApplyResult result)
    {
        if (store.Cuts.KeepsRequested && step.Is(TransactionFlags.Cuts) && result.Status == ApplyStatus.Applied)
        {
            store.Cuts.Begin(step.Id);
        }
    }
}
