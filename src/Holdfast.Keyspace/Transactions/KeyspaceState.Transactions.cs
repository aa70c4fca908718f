using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>
/// Transactions over several partitions, as far as one of them goes (docs/adr/0033). All but the home partition prepare; then the home partition decides, and
/// the others finish.
/// </content>
public sealed partial class KeyspaceState
{
    /// <summary>How far the end of a transaction may be ahead of group time, in ms. Part of what the log means: never changes.</summary>
    internal const ulong MaxTransactionMs = 300_000;

    // The locked keys that have a deadline. Only these are looked up when their locks are released.
    private readonly HashSet<byte[]> _suspended = new(BytesComparer.Instance);

    private ArrayBufferWriter<byte> _step = new();

    /// <summary>The names that transactions hold which have prepared here. Who leads lets all others wait that are in their way.</summary>
    public NameLocks Locks { get; } = new();

    /// <summary>The transactions that somebody still has to finish: prepared here, or committed here and perhaps not carried out everywhere.</summary>
    public IReadOnlyCollection<TransactionId> OpenTransactions => _sessions.OpenTransactions.Keys;

    /// <summary>What is on record of a transaction, good until the next command; false when nothing is.</summary>
    public bool TryFind(TransactionId id, out TransactionNote note) => _sessions.TryFind(id, out note);

    /// <summary>Whether a key can be read now: nobody holds it who may have committed another value already.</summary>
    public bool IsReadable(ReadOnlySpan<byte> key)
    {
        if (Locks.IsEmpty || Locks.OldestInTheWay(key, writes: true) is null)
        {
            return true;
        }

        // A key that is read goes on living for the transaction, though its deadline may have passed.
        Record record = FindByName(key);
        return Locks.OldestInTheWay(key, writes: false) is null && (record.IsNone || !(IsPast(record) || record.HasDueFields(_actingMs)));
    }

    private static TransactionBody BodyOf(in Command command)
    {
        bool read = TransactionBody.TryRead(command.Value, out TransactionBody body);
        Invariant.Require(read, "a step of a transaction was read before");
        return body;
    }

    // Tries the operations out. If they can be done, the names are locked, and all stays as it is until the transaction is decided.
    private void Prepare(in Command command, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        TransactionBody body = BodyOf(command);
        bool isKnown = _sessions.TryFind(body.Id, out TransactionNote note);
        if (isKnown && note.Kind == TransactionNoteKind.Intent)
        {
            // A repeated prepare gives the same results, even if a leader with a lower limit has proposed it.
            _frame.ResultLimit = 0;
            Unlock(body.Id);
            Effects.IsPrepared = true;
            Run(body, note.TimeMs, BatchUse.Trial, ref result, output);
            Effects.IsPrepared = false;
            KeepMoment(body);
            Lock(body);
            return;
        }

        if (isKnown || IsOutOfTime(body.EndMs) || IsLocked(body))
        {
            result.Status = ApplyStatus.TransactionOver;
            return;
        }

        if (!_sessions.HasRoomForTransaction(command.Value.Length))
        {
            result.Status = ApplyStatus.SessionsFull;
            return;
        }

        Run(body, TimeMs, BatchUse.Trial, ref result, output);
        if (result.Status == ApplyStatus.Applied)
        {
            _sessions.Note(body.Id, TransactionNoteKind.Intent, TimeMs, command.Value, untilMs: 0);
            KeepMoment(body);
            Lock(body);
        }
    }

    // What was decided before, under this transaction or its request's number, is the answer. What is not committed here is over.
    private void ApplyDecision(in Command command, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        TransactionBody body = BodyOf(command);
        if (_sessions.TryFind(body.Id, out TransactionNote note) && note.Kind == TransactionNoteKind.Committed)
        {
            result.Revision = Revision;
            result.Found = true;
            return;
        }

        if (command.Origin.IsNone)
        {
            Execute(command, ref result, output);
        }
        else
        {
            ApplyOnce(command, ref result, output);
        }

        if (result.Status != ApplyStatus.Applied || result.Repeated || body.Is(TransactionFlags.Fails))
        {
            MarkOver(body);
        }
    }

    private void Decide(in Command command, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        TransactionBody body = BodyOf(command);
        bool isKnown = _sessions.TryFind(body.Id, out TransactionNote note);
        bool isOpen = body.Is(TransactionFlags.HomePrepared)
            ? (isKnown ? note.Kind == TransactionNoteKind.Intent : body.Is(TransactionFlags.Fails))
            : !isKnown;
        if (!isOpen || IsOutOfTime(body.EndMs) || IsLocked(body))
        {
            result.Status = ApplyStatus.TransactionOver;
            return;
        }

        if (!body.Is(TransactionFlags.Fails))
        {
            if (body.Is(TransactionFlags.HomePrepared))
            {
                // The decision's answer holds the results already.
                Unlock(body.Id);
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
                EndCut(body.Id);
                result.Status = body.Is(TransactionFlags.Computed) ? ApplyStatus.TransactionOver : result.Status;
                return;
            }

            var committed = new TransactionBody { Id = body.Id, EndMs = body.EndMs, Home = body.Home, Age = body.Age, Participants = body.Participants };
            NoteCommitted(committed, TimeMs, untilMs: 0);
        }

        _step.ResetWrittenCount();
        _step.Write(body.Answer);
        result.Payload = _step.WrittenSpan;
    }

    private void RunAtHome(scoped TransactionBody body, BatchUse use, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        KeepMoment(body);
        if (body.Is(TransactionFlags.Flushes))
        {
            // A flush can't be undone, so a trial must show first that all operations succeed.
            Run(body, TimeMs, BatchUse.Trial, ref result, output: null);
        }

        if (result.Status == ApplyStatus.Applied)
        {
            Run(body, TimeMs, use, ref result, output);
        }
    }

    private void RunRoundAtHome(scoped TransactionBody body, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        if (!RoundResults.Admits(_sessions, body.Members, TimeMs))
        {
            result.Status = ApplyStatus.SequenceClosed;
            return;
        }

        var results = new ArrayBufferWriter<byte>();
        Run(body, TimeMs, BatchUse.Kept, ref result, results);
        output?.Write(results.WrittenSpan);
        if (result.Status == ApplyStatus.Applied)
        {
            RoundResults.Keep(_sessions, body.Members, results.WrittenSpan, Revision, TimeMs);
        }
    }

    private void RunPrepared(scoped TransactionNote intent, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        Effects.IsPrepared = true;
        Run(intent.Body, intent.TimeMs, BatchUse.Prepared, ref result, output);
        Effects.IsPrepared = false;
        Invariant.Require(result.Status == ApplyStatus.Applied, "what was prepared can be done");
    }

    // Carries out what was prepared, as it was then, or drops it. What comes for a transaction that is over, or was never prepared, does nothing.
    private void Finish(in Command command, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        TransactionBody body = BodyOf(command);
        result.Revision = Revision;
        if (!_sessions.TryFind(body.Id, out TransactionNote note))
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
            Unlock(body.Id);
            if (body.Is(TransactionFlags.Commits))
            {
                RunPrepared(note, ref result, output);
                result.Found = true;
                if (_options.Bugs.FinishesAgain)
                {
                    return;
                }
            }

            MarkOver(body);
        }
    }

    private void Resolve(in Command command, ref ApplyResult result)
    {
        TransactionBody body = BodyOf(command);
        result.Revision = Revision;
        result.Found = _sessions.TryFind(body.Id, out TransactionNote note) && note.Kind == TransactionNoteKind.Committed;
        if (!result.Found)
        {
            MarkOver(body);
        }
    }

    private void NoteCommitted(in TransactionBody body, ulong timeMs, ulong untilMs)
    {
        _step.ResetWrittenCount();
        body.Write(_step);
        _sessions.Note(body.Id, TransactionNoteKind.Committed, timeMs, _step.WrittenSpan, untilMs);
    }

    private void Run(scoped TransactionBody body, ulong asOfMs, BatchUse use, ref ApplyResult result, IBufferWriter<byte>? output)
    {
        result.FailedAt = -1;
        BeginTransaction(body.Id);
        if (body.Is(TransactionFlags.Flushes) && use != BatchUse.Trial)
        {
            Flush(body.Is(TransactionFlags.OfDatabase) ? body.Database : null, body.Id, ref result);
            (use, output) = (BatchUse.Flushed, null);
        }

        result.Revision = Revision;
        if (!body.Operations.IsEmpty)
        {
            CommandCodec.TryDecodeOuter(body.Operations, out Command batch);
            scoped ApplyResult done = default;
            _actingMs = asOfMs;
            ApplyBatch(batch, use, ref done, output, body);
            _actingMs = TimeMs;
            (result.Status, result.Revision, result.FailedAt) = (done.Status, done.Revision, done.FailedAt);
        }

        _history.EndTransaction(isWhole: false);
    }

    // A late copy of a step finds the mark until the transaction's end, and later is refused for being late.
    private void MarkOver(in TransactionBody body)
    {
        // A home partition that has prepared still holds its locks.
        Unlock(body.Id);
        bool isKnown = _sessions.TryFind(body.Id, out _);
        if (isKnown || body.EndMs > TimeMs)
        {
            _sessions.Note(body.Id, TransactionNoteKind.Over, TimeMs, default, untilMs: _options.Bugs.ForgetsEndedTransactions ? 1 : body.EndMs);
        }
    }

    private bool IsOutOfTime(ulong endMs) => endMs <= TimeMs || endMs - TimeMs > MaxTransactionMs;

    private bool IsLocked(in TransactionBody body)
    {
        if (Locks.IsEmpty)
        {
            return false;
        }

        var search = new LockSearch(Locks, body.Id);
        StoredNames.Visit(body, ref search);
        return search.IsLocked;
    }

    private void Lock(in TransactionBody body)
    {
        var taker = new LockTaker(this, body.Id, body.Age);
        StoredNames.Visit(body, ref taker);
    }

    private void Unlock(TransactionId id)
    {
        IReadOnlyList<byte[]> names = Locks.NamesOf(id);
        Locks.Release(id);
        foreach (byte[] name in names)
        {
            if (_suspended.Count > 0 && !Locks.IsHeld(name, out _) && _suspended.Remove(name)
                && FindByName(name) is { IsNone: false } record)
            {
                _state.Resume(record);
            }
        }
    }

    private void LockIntents()
    {
        foreach ((TransactionId id, TransactionNoteKind kind) in _sessions.OpenTransactions)
        {
            if (kind == TransactionNoteKind.Intent && !_options.Bugs.LosesLocksInSnapshots && _sessions.TryFind(id, out TransactionNote note))
            {
                Lock(note.Body);
            }
        }
    }

    internal Record FindByName(ReadOnlySpan<byte> name)
    {
        Record record = _state.Seek(name, exclusive: false).Current;
        return !record.IsNone && record.Key.SequenceEqual(name) ? record : Record.None;
    }

    private readonly struct LockTaker(KeyspaceState keyspace, TransactionId id, TransactionAge age) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            // A locked key doesn't expire: it leaves the order of deadlines.
            if ((keyspace._state.CountWithDeadline > 0 || !keyspace._state.Fields.IsEmpty) && !keyspace.Locks.IsHeld(name, out _)
                && keyspace.FindByName(name) is { IsNone: false } record && (record.HasDeadline || record.HasFieldDeadlines))
            {
                keyspace._suspended.Add(name.ToArray());
                keyspace._state.Suspend(record);
            }

            keyspace.Locks.Hold(id, age, name, isWritten);
        }

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => keyspace.Locks.HoldRange(id, age, start, end, isWritten);
    }

    private struct LockSearch(NameLocks locks, TransactionId id) : INameVisitor
    {
        public bool IsLocked { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsLocked |= locks.OldestInTheWay(name, isWritten, id) is not null;

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            IsLocked |= locks.OldestInTheWay(start, end, isWritten, id) is not null;
    }
}
