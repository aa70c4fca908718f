using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>What a leader does with a request whose names others may hold.</summary>
internal enum LockVerdict : byte
{
    /// <summary>Nobody is in its way.</summary>
    Passes,

    /// <summary>It waits until they are done.</summary>
    Waits,

    /// <summary>An older transaction is in the way of this one, which gives way everywhere and begins anew.</summary>
    GivesWay,
}

/// <summary>Which later requests on its keys wait behind a waiting request.</summary>
internal enum LockClaim : byte
{
    /// <summary>Those that would wait if it had locked the keys.</summary>
    Full,

    /// <summary>Only writes.</summary>
    Shared,

    /// <summary>Only those of its own client. It waits for a slow holder, or for a reservation whose holder must still commit.</summary>
    None,
}

/// <summary>The ages of the oldest lock holder and of the oldest waiting request that are in a request's way.</summary>
internal readonly record struct LockConflicts(TransactionAge? Holder, TransactionAge? Waiter);

/// <summary>
/// The locks of a partition as its leader sees them: a name counts as held from when the step is proposed that prepares it, so that no write gets between the
/// two in the log. Requests wait here in the order in which they came; of transactions the older one goes first, so that none waits for another in a circle
/// (wait-die: Rosenkrantz, Stearns and Lewis, 1978). A younger one waits for a moment all the same: most who are in the way are decided, and about to end.
/// </summary>
internal sealed class PartitionLocks(PartitionReplica replica)
{
    /// <summary>The error of a transaction that gives way to a reservation.</summary>
    public const string ReservedError = "a key is reserved by an older script";

    /// <summary>The error of a transaction or a commit of scripts that gives way to a lock.</summary>
    public const string LockedError = "a key is locked by an older transaction";

    private const long PatienceMicros = 20_000;

    private readonly ProposedLocks _proposed = new();
    private readonly NameLocks _waitedFor = new();
    private readonly List<Waiter> _waiters = [];

    // A client's later requests wait behind its first one, whatever their keys are.
    private readonly HashSet<ClientKey> _waitingClients = [];

    // Those whose last step is in the log: what is proposed now comes after it, but reads show the state as it is.
    private readonly HashSet<TransactionId> _ending = [];

    // Waiting prepares of attempts that a later one has replaced. If an abort was lost, each would lock its keys until its recovery.
    private readonly HashSet<TransactionId> _replaced = [];

    // Until when a transaction that is to give way may wait, in the engine's time.
    private readonly Dictionary<TransactionId, long> _patience = [];

    // Who was let go and has to wait again is as old as before: else it would be younger than each transaction of a steady stream, and wait for all.
    private readonly Dictionary<(EngineSession Session, ulong Id), TransactionAge> _ages = [];
    private Term _term;

    // An earlier leader's command in pieces may be a prepare. Its names are unknown until it is applied, so all names count as held.
    // So they do behind a flush outside a transaction, which may lock its keys when it is applied.
    private LogIndex? _unknownUntil;

    // Whether that entry, or an earlier one, may be a hand-over, which changes the slots that writes are checked against.
    private bool _awaitsHandOver;
    private ulong _lastWaiter;
    private bool _waitsForFlush;

    /// <summary>Whether the waiting requests are judged again in <see cref="TakeLate"/>, because their holders may become slow.</summary>
    public bool NeedsReview { get; set; }

    /// <summary>How many requests wait.</summary>
    public int Waiting => _waiters.Count;

    /// <summary>Whether something was unlocked since <see cref="TakeFreed"/>, and somebody waits.</summary>
    public bool HasFreed { get; private set; }

    /// <summary>Whether no name is held, and nobody waits: then nothing has to be looked up.</summary>
    public bool IsIdle
    {
        get
        {
            if (_term != replica.Raft.Term)
            {
                BeginTerm();
            }

            return _waiters.Count + _replaced.Count == 0 && _unknownUntil is null && _proposed.Names.IsEmpty
                && replica.Machine.State.Locks.IsEmpty;
        }
    }

    /// <summary>Whether a transaction holds locks here, or its prepare is in the log.</summary>
    public bool HasPrepared => !IsIdle && !(_unknownUntil is null && _proposed.Names.IsEmpty && State.IsEmpty);

    /// <summary>Whether the log may have a hand-over that is not applied yet. No write to a key may be proposed then.</summary>
    public bool AwaitsHandOver => !IsIdle && _awaitsHandOver;

    /// <summary>The ages of all requests that lock or claim keys.</summary>
    public IEnumerable<TransactionAge> Ages => IsIdle ? [] : State.Ages.Concat(_proposed.Names.Ages).Concat(_waitedFor.Ages);

    /// <summary>Whether a transaction waits that is to give way soon.</summary>
    public bool HasImpatient => _patience.Count > 0;

    /// <summary>Whether a step was refused with <see cref="ReservedError"/>.</summary>
    public static bool IsReserved(in Reply reply) => reply.Fault == FaultCode.Overloaded && Ascii.Equals(reply.Payload, ReservedError);

    /// <summary>Whether a request was refused with that error, or with <see cref="LockedError"/>.</summary>
    public static bool HasGivenWay(in Reply reply) =>
        IsReserved(reply) || (reply.Fault == FaultCode.Overloaded && Ascii.Equals(reply.Payload, LockedError));

    /// <summary>Who is in the way of reading or writing a key.</summary>
    public LockConflicts FindConflicts(ReadOnlySpan<byte> key, bool writes)
    {
        var search = new Search(this, self: default, gone: null);
        if (!IsIdle)
        {
            search.Visit(key, writes);
        }

        return new(search.Holder, search.Waiter);
    }

    /// <summary>What becomes of a request that would be proposed, or take its place among the reads, now.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isReserved">Whether an older script or a blocked client has reserved a key. That counts like an older lock.</param>
    /// <param name="nowMicros">The engine's time.</param>
    /// <param name="conflicts">Who is in its way, as far as that is known.</param>
    public LockVerdict Judge(in Request request, bool isReserved, long nowMicros, out LockConflicts conflicts)
    {
        conflicts = default;
        if (request.IsOnSpace() && !_awaitsHandOver)
        {
            // No transaction reads or changes a space, not even one over all keys. Only earlier calls on the space can be in the way.
            return _waitedFor.OldestHolderOf(request.Key, request.Operation.IsWrite()) is null ? LockVerdict.Passes : LockVerdict.Waits;
        }

        if (_unknownUntil is not null)
        {
            return LockVerdict.Waits;
        }

        bool isStep = request.Operation.Row().IsStep;
        TransactionBody body = isStep ? StepRequest.BodyOf(request) : default;
        if (request.Operation == Operation.Prepare && _replaced.Remove(body.Id))
        {
            return GiveWay(body.Id);
        }

        HashSet<TransactionId>? gone = request.Operation.IsWrite() ? _ending : null;
        var search = new Search(this, body.Id, gone);
        if (!_waitedFor.IsEmpty || _proposed.Names.HasHolderBesides(body.Id, gone) || State.HasHolderBesides(body.Id, gone))
        {
            RequestNames.Visit(request, ref search);
        }

        conflicts = new(search.Holder, BlockedClients.RankOf(request) == 0 ? search.Waiter : null);
        if (!isStep)
        {
            return !isReserved && search.Holder is null && conflicts.Waiter is null ? LockVerdict.Passes : LockVerdict.Waits;
        }

        if (isReserved || search.Holder < body.Age || (conflicts.Waiter < body.Age && !PassesWaiters(request)))
        {
            _patience.TryAdd(body.Id, nowMicros + PatienceMicros);
            return _patience[body.Id] > nowMicros ? LockVerdict.Waits : GiveWay(body.Id);
        }

        _patience.Remove(body.Id);
        return search.Holder is null ? LockVerdict.Passes : LockVerdict.Waits;
    }

    // A decision holds no lock here, so passing delays nobody. But it could make a waiting write compute or replicate in vain.
    private bool PassesWaiters(in Request step) =>
        step.Operation != Operation.Prepare && replica.LongWork is { Early.IsEmpty: true, Large.IsEmpty: true };

    /// <summary>A step is refused, and no longer waits.</summary>
    public LockVerdict GiveWay(TransactionId id)
    {
        _patience.Remove(id);
        return LockVerdict.GivesWay;
    }

    /// <summary>Lets a request wait until something is unlocked.</summary>
    /// <param name="request">The request.</param>
    /// <param name="unixMs">The cluster's time: plain requests are as old as their arrival.</param>
    /// <param name="claim">Who waits behind it.</param>
    public void Wait(in PendingRequest request, ulong unixMs, LockClaim claim)
    {
        Request decoded = request.Decode();
        if (replica.Machine.State.IsFlushing)
        {
            // A read of a range, such as DBSIZE, waits until the flush ends. Writes to other databases must not wait behind it.
            claim = decoded.Operation.IsWrite() ? claim : LockClaim.None;
            _waitsForFlush = true;
        }

        var id = new TransactionId(0, ++_lastWaiter);

        // A write that meets a reservation is younger than its holder, even within the same millisecond.
        ulong tie = RequestAges.TieOf(claim == LockClaim.None ? ulong.MaxValue : _lastWaiter, isLarge: false);
        TransactionAge age = AgeOf(request.Session, decoded) ?? new(unixMs, tie);

        // A shared claim is for a write's pieces, its long calls, or its scheduled time.
        age = claim == LockClaim.Shared && RequestAges.Of(decoded) is null ? RequestAges.AsLarge(age) : age;
        NeedsReview |= claim == LockClaim.Full && request.Bytes.Length < WorkProgress.LargeBytes;
        if (claim != LockClaim.None)
        {
            var claimer = new RequestNameHolder(_waitedFor, id, age, claim == LockClaim.Shared);
            RequestNames.Visit(decoded, ref claimer);
        }

        Add(new Waiter(request, id, age));
    }

    /// <summary>The age that a request carries, or that it got when it first had to wait; null if it has none yet.</summary>
    public TransactionAge? AgeOf(EngineSession session, in Request request) =>
        RequestAges.Of(request) ?? (_ages.TryGetValue((session, request.Id), out TransactionAge first) ? first : null);

    /// <summary>Whether a request is a prepare whose transaction has already been aborted here.</summary>
    public bool IsAborted(in Request request) => request.Operation == Operation.Prepare
        && replica.Machine.State.TryFind(StepRequest.BodyOf(request).Id, out TransactionNote note) && note.Kind == TransactionNoteKind.Over;

    /// <summary>Whether a request must wait because an earlier one of its client does.</summary>
    public bool IsBehindWaiter(EngineSession session, in Request request) =>
        _waitingClients.Count > 0 && ClientKey.Of(session, request) is { } client && _waitingClients.Contains(client);

    /// <summary>Queues a request behind its client's earlier ones. It claims no names before its turn, so it delays no other client.</summary>
    public void WaitBehind(in PendingRequest request) => _waiters.Add(new Waiter(request, default, null));

    /// <summary>Something other than a lock that a request waited for has happened.</summary>
    public void Wake() => HasFreed = _waiters.Count > 0;

    /// <summary>
    /// A command was proposed. A prepare holds its names from here on, and a finish frees them for later entries. A flush holds
    /// them until it is applied, because it may then keep them locked (<see cref="KeyspaceState.IsFlushing"/>).
    /// </summary>
    public void Proposed(ReadOnlySpan<byte> command)
    {
        if (!StoredNames.TryFindStep(command, out CommandKind kind, out TransactionBody body))
        {
            bool movesSlots = CommandCodec.MovesSlots(command);
            _unknownUntil = movesSlots || CommandCodec.IsFlush(command) ? replica.Raft.LastIndex : _unknownUntil;
            _awaitsHandOver |= movesSlots;
        }
        else if (kind == CommandKind.Prepare || (kind == CommandKind.Decide && body.Is(TransactionFlags.Flushes)))
        {
            _proposed.Hold(command, body);
        }
        else if (kind == CommandKind.Finish && !_proposed.Names.WritesRange(body.Id) && !State.WritesRange(body.Id))
        {
            _ending.Add(body.Id);
            HasFreed = _waiters.Count > 0;
        }
    }

    /// <summary>A step was applied: from here on the state says what it holds.</summary>
    public void Applied(TransactionId id)
    {
        _proposed.Release(id);
        _ending.Remove(id);
        _patience.Remove(id);
        _replaced.Clear();
        HasFreed = _waiters.Count > 0;
        if (!HasFreed)
        {
            _ages.Clear();
        }
    }

    /// <summary>The state has reached an entry.</summary>
    public void Reached(LogIndex index)
    {
        if (_unknownUntil is { } until && index >= until)
        {
            (_unknownUntil, _awaitsHandOver) = (null, false);
            Wake();
        }
    }

    /// <summary>Wakes the waiting requests if a flush has ended. Called after entries were applied.</summary>
    public void WakeAfterFlush()
    {
        if (_waitsForFlush && !replica.Machine.State.IsFlushing)
        {
            _waitsForFlush = false;
            Wake();
        }
    }

    /// <summary>Takes all that wait, in their order: some may go on now. Writes whose pieces are still needed stay.</summary>
    public PendingRequest[] TakeFreed()
    {
        List<Waiter> staying = _waiters.FindAll(IsInPieces);
        _waiters.RemoveAll(IsInPieces);
        FindReplaced();
        PendingRequest[] waiting = [.. _waiters.Select(waiter => waiter.Request)];
        _ages.Clear();
        foreach (Waiter waiter in _waiters)
        {
            if (waiter.Age is { } age)
            {
                _ages[(waiter.Request.Session, waiter.Request.Id)] = age;
            }
        }

        if (staying.Count == 0)
        {
            _waitedFor.Clear();
        }
        else
        {
            _waiters.ForEach(waiter => _waitedFor.Release(waiter.Id));
        }

        _waiters.Clear();
        _waitingClients.Clear();
        staying.ForEach(Add);
        (HasFreed, NeedsReview) = (false, false);
        return waiting;
    }

    /// <summary>Takes all whose deadline passed.</summary>
    public void TakeLate(long nowMicros, List<PendingRequest> late)
    {
        HasFreed |= NeedsReview && _waiters.Count > 0;
        int before = late.Count;
        foreach (Waiter waiter in _waiters)
        {
            if (waiter.Request.DeadlineMicros <= nowMicros)
            {
                late.Add(waiter.Request);
                _waitedFor.Release(waiter.Id);
            }
        }

        if (late.Count > before)
        {
            _waiters.RemoveAll(waiter => waiter.Request.DeadlineMicros <= nowMicros);
            HasFreed = _waiters.Count > 0;
            if (!HasFreed)
            {
                _waitingClients.Clear();
            }
        }
    }

    // All attempts of a transaction have its age. The latest takes the place of the first, so that no write gets between them.
    private void FindReplaced()
    {
        _replaced.Clear();
        Dictionary<TransactionAge, (TransactionId Id, int Index)>? latest = null;
        for (int i = _waiters.Count - 1; i >= 0; i--)
        {
            if (_waiters[i].Request.Operation == Operation.Prepare && StepRequest.BodyOf(_waiters[i].Request.Decode()) is var body
                && !(latest ??= []).TryAdd(body.Age, (body.Id, i)) && latest[body.Age] is var (id, index) && id != body.Id)
            {
                _replaced.Add(body.Id);
                (_waiters[i], _waiters[index], latest[body.Age]) = (_waiters[index], _waiters[i], (id, i));
            }
        }
    }

    private void Add(Waiter waiter)
    {
        _waiters.Add(waiter);
        if (ClientKey.Of(waiter.Request.Session, waiter.Request.Decode()) is { } client)
        {
            _waitingClients.Add(client);
        }
    }

    private bool IsInPieces(Waiter waiter) =>
        replica.LongWork.Large.IsSending(new WriteKey(waiter.Request.Session, waiter.Request.Id, waiter.Request.DeadlineMicros))
        && !IsAborted(waiter.Request.Decode());

    // What an earlier leader proposed may still come into effect: it is in the log that this one goes on from.
    private void BeginTerm()
    {
        // A candidate has the term already, but only its log as a leader counts.
        _term = replica.IsLeader ? replica.Raft.Term : default;
        (_unknownUntil, _awaitsHandOver) = (null, false);
        _proposed.Clear();
        _ending.Clear();
        _patience.Clear();
        _replaced.Clear();
        if (!replica.IsLeader || replica.StateIndex >= replica.Raft.LastIndex)
        {
            return;
        }

        foreach (ref readonly Entry entry in replica.Raft.EntriesFrom(replica.StateIndex.Next).Span)
        {
            if (entry.Kind == EntryKind.Command)
            {
                Proposed(replica.Machine.State.Resolve(entry).Data.Span);
            }
            else if (entry.CompletesCommand())
            {
                (_unknownUntil, _awaitsHandOver) = (entry.Id.Index, true);
            }
        }
    }

    private readonly record struct Waiter(PendingRequest Request, TransactionId Id, TransactionAge? Age);

    private struct Search(PartitionLocks locks, TransactionId self, IReadOnlySet<TransactionId>? gone) : INameVisitor
    {
        public TransactionAge? Holder { get; private set; }

        public TransactionAge? Waiter { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            Holder = Older(Holder, locks._proposed.Names.OldestInTheWay(name, isWritten, self, gone));
            Holder = Older(Holder, locks.State.OldestInTheWay(name, isWritten, self, gone));
            Waiter = Older(Waiter, locks._waitedFor.OldestInTheWay(name, isWritten));
        }

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            Holder = Older(Holder, locks._proposed.Names.OldestInTheWay(start, end, isWritten, self, gone));
            Holder = Older(Holder, locks.State.OldestInTheWay(start, end, isWritten, self, gone));
            Waiter = Older(Waiter, locks._waitedFor.OldestInTheWay(start, end, isWritten));
        }

        private static TransactionAge? Older(TransactionAge? one, TransactionAge? other) => one is null || other < one ? other : one;
    }

    private NameLocks State => replica.Machine.State.Locks;
}
