using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>Which later requests on its keys queue behind a waiting request.</summary>
internal enum QueuesBehind : byte
{
    /// <summary>Those that would wait if it had locked the keys.</summary>
    Conflicting,

    /// <summary>Only writes.</summary>
    Writes,

    /// <summary>Only those of its own client.</summary>
    OwnClient,
}

/// <summary>
/// The locks of a partition at its leader, and the requests that wait for them (docs/adr/0033). A key can be held by a prepared
/// transaction (<see cref="Logged"/>), by a draft that has not committed yet (<see cref="Drafts"/>), or for the clients that a push has
/// woken (<see cref="BlockedClients"/>). The life of a request:
/// <list type="number">
/// <item>If an earlier request of its client waits here, <see cref="TryQueueBehindClient"/> queues it too.</item>
/// <item>Otherwise <see cref="TryQueue"/> looks up its keys. It waits for a prepared transaction, an older draft or a woken client, and
/// behind a request that already waits for one of those keys. A woken client's own pop counts as the oldest request.</item>
/// <item>When a lock is released, <see cref="TakeWaiting"/> hands out all waiting requests in order, and they are routed again. Those that
/// have to wait again keep their age (<see cref="RequestAges"/>), so a stream of younger holders can't starve them.</item>
/// <item>At its deadline, <see cref="TakeLate"/> hands it out to be failed.</item>
/// </list>
/// Invariants:
/// <list type="bullet">
/// <item>No write to a prepared key enters the log between the prepare and its finish. Nothing else here is needed for safety.</item>
/// <item>There is no deadlock. A draft waits for older drafts, transactions and woken clients. A transaction's step waits for younger
/// holders, but is refused after 20 ms behind an older one. Its transaction then releases all locks and restarts (wait-die).</item>
/// <item>A lock whose home partition has no leader delays only the requests that need its key. A step or commit is refused, because it
/// holds other keys or other clients' scripts. Any other request waits, and nothing but its own client queues behind it.</item>
/// </list>
/// </summary>
internal sealed class LockTable
{
    /// <summary>Most holders are decided and about to finish, so a step waits this long even for an older one.</summary>
    private const long MaxYoungerWaitMicros = 20_000;

    private readonly PartitionReplica _replica;
    private readonly ClusterClock _clock;
    private readonly List<Waiter> _waiters = [];
    private readonly NameLocks _awaitedKeys = new();
    private readonly HashSet<ClientKey> _waitingClients = [];

    // The requests that were last handed out to be routed again.
    private readonly Dictionary<(EngineSession Session, ulong Id), Seniority> _resumed = [];
    private ulong _lastWaiter;
    private bool _waitsForFlush;
    private bool _hasYoungerStep;
    private bool _hasWaiterAtPrepared;

    public LockTable(PartitionReplica replica, ClusterClock clock)
    {
        (_replica, _clock) = (replica, clock);
        Logged = new LoggedLocks(replica, Wake);
        Drafts = new DraftLocks(replica, Logged, clock, Wake);
    }

    public LoggedLocks Logged { get; }

    public DraftLocks Drafts { get; }

    /// <summary>How many requests wait.</summary>
    public int Waiting => _waiters.Count;

    /// <summary>Whether requests wait, and something was released since <see cref="TakeWaiting"/>.</summary>
    public bool HasReleased { get; private set; }

    /// <summary>Whether no key is locked and no request waits, so that nothing has to be looked up.</summary>
    public bool IsIdle => Logged.IsEmpty && _waiters.Count == 0 && Drafts.IsEmpty && _replica.Blocked.IsEmpty;

    /// <summary>Whether the next <see cref="Tick"/> matters.</summary>
    public bool NeedsTick => _hasYoungerStep || !Drafts.IsEmpty;

    /// <summary>Whether an earlier request of the same client waits here.</summary>
    public bool HasClient(EngineSession session, in Request request) =>
        _waitingClients.Count > 0 && ClientKey.Of(session, request) is { } client && _waitingClients.Contains(client);

    /// <summary>Whether a request carries an age, or has just left this table. It would lose its turn if it waited elsewhere.</summary>
    public bool HasAge(EngineSession session, in Request request) =>
        RequestAges.Of(request) is not null || _resumed.ContainsKey((session, request.Id));

    /// <summary>Queues a request if an earlier one of its client waits.</summary>
    public bool TryQueueBehindClient(in LeaderRequest call)
    {
        bool waits = HasClient(call.Session, call.Request) && !_replica.Machine.Bugs.OvertakesLockWaiters;
        if (waits)
        {
            QueueBehindClient(call.Keep());
        }

        return waits;
    }

    /// <summary>Queues a request whose turn has not come. Until then it delays no other client.</summary>
    public void QueueBehindClient(in PendingRequest request) => _waiters.Add(new Waiter(request, default, null));

    /// <summary>Queues or refuses a request if one of its keys is locked. False if it can be executed now.</summary>
    public bool TryQueue(in LeaderRequest call, PartitionAvailability availability, long nowMicros)
    {
        ref readonly Request request = ref call.Request;
        TransactionAge? carried = RequestAges.Of(request);
        Seniority? earlier = _resumed.TryGetValue((call.Session, request.Id), out Seniority known) ? known : null;
        TransactionAge age = carried ?? earlier?.Age ?? RequestAges.Youngest;
        bool isWoken = BlockedClients.RankOf(request) != 0;
        TransactionAge? draft = isWoken ? null : Drafts.FindConflict(call, age);
        (TransactionAge? holder, TransactionAge? waiter) = FindConflicts(request);
        waiter = isWoken ? null : waiter;
        bool isStep = request.Row().IsStep;
        bool isUnknown = Logged.HasUnknownKeys && (!request.IsOnSpace() || Logged.AwaitsHandOver);
        bool isBehindOlder = draft is not null || holder < age || (waiter < age && !PassesWaiters(request))
            || _replica.Blocked.MustWait(request);
        if (!isUnknown && holder is null && !isBehindOlder && (isStep || waiter is null))
        {
            return false;
        }

        long? refuseMicros = isStep && isBehindOlder && !isUnknown ? earlier?.RefuseMicros ?? nowMicros + MaxYoungerWaitMicros : null;
        PartitionId? lostHome = Logged.FindLostHome(holder, availability);
        if (refuseMicros <= nowMicros || (lostHome is not null && carried is not null && (isStep || !_replica.Machine.IsRetry(request))))
        {
            call.Session.Reply(LockRefusal.Create(isByDraft: draft is not null, lostHome) with { Id = request.Id, ServedBy = Self });
            return true;
        }

        // The draft's own reads and its commit must not queue behind the requests that wait for it.
        QueuesBehind others = draft is null && lostHome is null ? QueuesBehind.Conflicting : QueuesBehind.OwnClient;

        // The draft's age comes from another node's clock, which may be ahead.
        age = carried ?? earlier?.Age ?? RequestAges.OfArrival(Math.Max(_clock.UnixMs, draft?.Ms ?? 0));
        _hasYoungerStep |= refuseMicros is not null;
        _hasWaiterAtPrepared |= holder is not null && lostHome is null;
        Queue(call.Keep(), request, others, new Seniority(age, refuseMicros));
        return true;
    }

    /// <summary>Queues a request until the next <see cref="Wake"/>.</summary>
    public void Queue(in PendingRequest pending, QueuesBehind others)
    {
        Request request = pending.Decode();
        bool hasWaited = _resumed.TryGetValue((pending.Session, request.Id), out Seniority earlier);
        TransactionAge age = RequestAges.Of(request) ?? (hasWaited ? earlier.Age : RequestAges.OfArrival(_clock.UnixMs));
        Queue(pending, request, others, new Seniority(age, RefuseMicros: null));
    }

    /// <summary>Something that a request may wait for has ended.</summary>
    public void Wake() => HasReleased = _waiters.Count > 0;

    /// <summary>Called after entries were applied.</summary>
    public void AfterApply()
    {
        if (_waitsForFlush && !_replica.Machine.State.IsFlushing)
        {
            _waitsForFlush = false;
            Wake();
        }

        if (_waiters.Count == 0 && Logged.IsEmpty)
        {
            _resumed.Clear();
        }
    }

    /// <summary>Ends the leases that have expired, and wakes the requests that may have to be refused by now.</summary>
    public void Tick(PartitionAvailability availability, long nowMicros)
    {
        Drafts.Tick(nowMicros);
        if (_hasYoungerStep || (_hasWaiterAtPrepared && availability.HasDoubts))
        {
            (_hasYoungerStep, _hasWaiterAtPrepared) = (false, false);
            Wake();
        }
    }

    /// <summary>Takes the waiting requests, in their order. Writes whose pieces are still being sent stay.</summary>
    public PendingRequest[] TakeWaiting()
    {
        List<Waiter> staying = _waiters.FindAll(IsInPieces);
        _waiters.RemoveAll(IsInPieces);
        PendingRequest[] taken = [.. _waiters.Select(static waiter => waiter.Request)];
        _resumed.Clear();
        foreach (Waiter waiter in _waiters)
        {
            if (waiter.Seniority is { } seniority)
            {
                _resumed[(waiter.Request.Session, waiter.Request.Id)] = seniority;
            }
        }

        if (staying.Count == 0)
        {
            _awaitedKeys.Clear();
        }
        else
        {
            _waiters.ForEach(waiter => _awaitedKeys.Release(waiter.Id));
        }

        _waiters.Clear();
        _waitingClients.Clear();
        staying.ForEach(waiter => Add(waiter, waiter.Request.Decode()));
        HasReleased = false;
        Invariant.Require(_awaitedKeys.Count <= _waiters.Count, "only waiting requests have keys in the queue");
        return taken;
    }

    /// <summary>Takes the requests whose deadline has passed.</summary>
    public void TakeLate(long nowMicros, List<PendingRequest> late)
    {
        int before = late.Count;
        foreach (Waiter waiter in _waiters)
        {
            if (waiter.Request.DeadlineMicros <= nowMicros)
            {
                late.Add(waiter.Request);
                _awaitedKeys.Release(waiter.Id);
            }
        }

        if (late.Count > before)
        {
            _waiters.RemoveAll(waiter => waiter.Request.DeadlineMicros <= nowMicros);
            Wake();
            if (_waiters.Count == 0)
            {
                _waitingClients.Clear();
            }
        }
    }

    private NodeId Self => _replica.Raft.Id.Node;

    /// <summary>The oldest prepared transaction and the oldest waiting request that conflict with a request.</summary>
    private (TransactionAge? Holder, TransactionAge? Waiter) FindConflicts(in Request request)
    {
        bool writes = request.Operation.IsWrite();
        if (request.IsOnSpace() && !Logged.AwaitsHandOver)
        {
            // No transaction uses an etcd keyspace, not even one over all keys.
            return (null, _awaitedKeys.OldestHolderOf(request.Key, writes));
        }

        var search = new Search(this, request.Row().IsStep ? StepRequest.BodyOf(request).Id : default, writes);
        if (!Logged.HasUnknownKeys && (!_awaitedKeys.IsEmpty || Logged.HasHolderBesides(search.Own, writes)))
        {
            RequestNames.Visit(request, ref search);
        }

        return (search.Holder, search.Waiter);
    }

    // A decision holds no lock here, so passing delays no request. But it could make a waiting write compute or replicate in vain.
    private bool PassesWaiters(in Request request) =>
        request.Operation != Operation.Prepare && _replica.LongWork is { Early.IsEmpty: true, Large.IsEmpty: true };

    private void Queue(in PendingRequest pending, in Request request, QueuesBehind others, Seniority seniority)
    {
        if (_replica.Machine.State.IsFlushing)
        {
            // A read of a range, such as DBSIZE, waits until the flush ends. Writes to other databases must not wait behind it.
            others = request.Operation.IsWrite() ? others : QueuesBehind.OwnClient;
            _waitsForFlush = true;
        }

        var id = new TransactionId(0, ++_lastWaiter);
        if (others != QueuesBehind.OwnClient)
        {
            var keys = new RequestNameHolder(_awaitedKeys, id, seniority.Age, isShared: others == QueuesBehind.Writes);
            RequestNames.Visit(request, ref keys);
        }

        Add(new Waiter(pending, id, seniority), request);
    }

    private void Add(Waiter waiter, in Request request)
    {
        _waiters.Add(waiter);
        if (ClientKey.Of(waiter.Request.Session, request) is { } client)
        {
            _waitingClients.Add(client);
        }
    }

    private bool IsInPieces(Waiter waiter) =>
        _replica.LongWork.Large.IsSending(new WriteKey(waiter.Request.Session, waiter.Request.Id, waiter.Request.DeadlineMicros))
        && !Logged.IsAborted(waiter.Request.Decode());

    /// <param name="Age">Its place among the holders.</param>
    /// <param name="RefuseMicros">When it is refused, if it is a step that waits for an older request.</param>
    private readonly record struct Seniority(TransactionAge Age, long? RefuseMicros);

    private readonly record struct Waiter(PendingRequest Request, TransactionId Id, Seniority? Seniority);

    private struct Search(LockTable table, TransactionId own, bool isForLog) : INameVisitor
    {
        public readonly TransactionId Own => own;

        public TransactionAge? Holder { get; private set; }

        public TransactionAge? Waiter { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            Holder = RequestAges.Older(Holder, table.Logged.FindHolder(name, isWritten, own, isForLog));
            Waiter = RequestAges.Older(Waiter, table._awaitedKeys.OldestInTheWay(name, isWritten));
        }

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            Holder = RequestAges.Older(Holder, table.Logged.FindHolder(start, end, isWritten, own, isForLog));
            Waiter = RequestAges.Older(Waiter, table._awaitedKeys.OldestInTheWay(start, end, isWritten));
        }
    }
}
