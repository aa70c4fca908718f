using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>
/// The locks that drafts hold at a leader, so that their keys don't change between a run and its commit (docs/adr/0033). They are only in
/// memory. A lost one costs a retry and nothing else, because every commit checks its keys. The life of such a lock:
/// <list type="number">
/// <item><see cref="Accept"/> takes a <see cref="LockRequest"/>. From then on, younger writes and drafts on its keys wait.</item>
/// <item><see cref="Grant"/> replies when no other holder is ahead of it, and earlier writes to the keys are applied.
/// Until then, the holder regularly gets the reply <see cref="LockRequest.Queued"/>, and repeats its request.</item>
/// <item>The lock ends when the draft's commit is proposed (<see cref="OnProposed"/>), when the holder releases it, when its lease
/// expires, or with the leadership.</item>
/// </list>
/// A draft that searches also locks the prefixes of its indexes (<see cref="PrefixLocks"/>).
/// A lock on the whole partition can also <i>stop its time</i>, so that no key expires during the run. All clients wait meanwhile.
/// </summary>
/// <param name="replica">The partition's replica.</param>
/// <param name="logged">The locks of transactions.</param>
/// <param name="clock">The cluster's time.</param>
/// <param name="onRelease">Called when locks have ended.</param>
internal sealed class DraftLocks(PartitionReplica replica, LoggedLocks logged, ClusterClock clock, Action onRelease)
{
    /// <summary>A lock ends this long after its last request, in case its holder has failed.</summary>
    private const long LeaseMicros = 2_000_000;

    /// <summary>A holder learns early that it is queued, because it can then merge with other rounds of its engine.</summary>
    private const long FirstReplyMicros = 20_000;
    private const long NextReplyMicros = 100_000;

    private readonly NameLocks _keys = new();
    private readonly PrefixLocks _prefixes = new(replica);

    // Oldest first.
    private readonly List<Holder> _holders = [];

    public bool IsEmpty => _holders.Count == 0;

    /// <summary>When the partition's time was stopped, in ms since the Unix epoch; null if it runs.</summary>
    public ulong? StoppedMs => _holders is [{ StopsTime: true } oldest, ..] ? oldest.Turn?.SinceMs : null;

    /// <summary>Whether a write is the cluster's own, and names no TTL. It ignores drafts, which may be waiting for it.</summary>
    public static bool IsHousekeeping(in LeaderRequest write) => write.Request.Operation is Operation.Finish or Operation.Resolve
        || (ClientKey.Of(write.Session, write.Request) is null && RequestAges.Of(write.Request) is null);

    /// <summary>Whether a draft older than this age has locked a key.</summary>
    public bool HasOlder(TransactionAge age, ReadOnlySpan<byte> key) =>
        !IsEmpty && (_keys.HasOlderConflict(key, writes: true, age) || _prefixes.FindOldest(key) < age);

    /// <summary>The age of a draft that a request of this age must wait for; null if there is none.</summary>
    public TransactionAge? FindConflict(in LeaderRequest call, TransactionAge age)
    {
        if (IsEmpty)
        {
            return null;
        }

        ref readonly Request request = ref call.Request;
        if (!request.Operation.IsWrite())
        {
            // The holder's own reads carry a time.
            return StoppedMs is not null && request.TimeMs == 0 && ClientKey.IsOrdered(request) ? _holders[0].Age : null;
        }

        if (_holders[0].Age >= age || IsHousekeeping(call))
        {
            return null;
        }

        uint createdTypes = _prefixes.HasLoose ? CreatedTypes.Of(replica, request) : CreatedTypes.Any;
        var search = new WriteSearch(_keys, _prefixes, createdTypes) { Oldest = StoppedMs is null ? null : _holders[0].Age };
        if (search.Oldest is null && !request.IsOnSpace())
        {
            RequestNames.Visit(request, ref search);
        }

        return search.Oldest < age ? search.Oldest : null;
    }

    /// <summary>Takes a request that locks or adds keys, renews the lease, or ends it. <see cref="Grant"/> must follow.</summary>
    public void Accept(EngineSession session, in Request request, long nowMicros)
    {
        var id = new TransactionId((ulong)request.Argument, 0);
        Holder? holder = _holders.Find(other => other.Id == id);
        if (request.Value.IsEmpty)
        {
            Remove(other => other == holder);
            session.Reply(new Reply { Id = request.Id, ServedBy = replica.Raft.Id.Node });
            return;
        }

        var wanted = LockRequest.Read(request.Value);
        long replyMicros = nowMicros + (holder is null ? FirstReplyMicros : NextReplyMicros);
        holder ??= Add(new Holder(id, wanted.Age, wanted.StopsTime)
        {
            Prefixes = _prefixes.Hold(id, wanted.Age, wanted.Prefixes, wanted.IsLoose),
            IsLoose = wanted.IsLoose,
        });
        Reply(holder, LockRequest.Queued);
        (holder.Request, holder.LeaseMicros) = ((session, request.Id, replyMicros), nowMicros + LeaseMicros);
        (int count, bool wasWhole) = (_keys.NamesOf(id).Count, holder.IsWhole);
        while (!holder.IsWhole && wanted.TryReadKey(out ReadOnlySpan<byte> key))
        {
            holder.IsWhole = key.IsEmpty;
            if (!holder.IsWhole)
            {
                _keys.Hold(id, holder.Age, key, isWritten: false);
            }
        }

        holder.Turn = (count, wasWhole) == (_keys.NamesOf(id).Count, holder.IsWhole) ? holder.Turn : null;
        HoldWholePartition();
    }

    /// <summary>Replies to the holders whose keys are ready. The requests that a release has woken must be routed first.</summary>
    public void Grant(PartitionAvailability availability)
    {
        foreach (Holder holder in _holders)
        {
            if (holder.Request is null)
            {
                continue;
            }

            if (MustWait(holder, availability))
            {
                EndTurn(holder);
                continue;
            }

            var search = new WriteSearch(_keys, _prefixes, CreatedTypes.Any);
            holder.Turn ??= (holder.IsWhole || !PendingNames.TryVisit(replica, ref search) || search.Oldest is not null
                ? replica.Raft.LastIndex
                : replica.StateIndex, clock.UnixMs);
            if (replica.AppliedTerm == replica.Raft.Term && replica.StateIndex >= holder.Turn.Value.Index)
            {
                Reply(holder, LockRequest.Granted, availability.HasDoubts ? DescribeStuck(holder, availability) : default);
            }
        }
    }

    /// <summary>A commit or step was proposed. Later writes come after it in the log, or wait for its prepared locks.</summary>
    public void OnProposed(in Request write)
    {
        if (!IsEmpty && write.Operation is not (Operation.Finish or Operation.Resolve) && RequestAges.Of(write) is { } age)
        {
            RemoveByAge(age);
        }
    }

    /// <summary>Ends the leases that have expired, and replies to the holders that have waited long.</summary>
    public void Tick(long nowMicros)
    {
        Remove(holder => holder.LeaseMicros <= nowMicros || !replica.Serves);
        foreach (Holder holder in _holders.Where(holder => holder.Request?.ReplyMicros <= nowMicros))
        {
            Reply(holder, LockRequest.Queued);
        }
    }

    /// <summary>Ends all locks. Holders that wait repeat their request, which then reaches the next leader.</summary>
    public void Clear() => Remove(static _ => true);

    private Holder Add(Holder holder)
    {
        int place = _holders.FindLastIndex(other => other.Age <= holder.Age) + 1;
        if (place == 0 && !IsEmpty)
        {
            EndTurn(_holders[0]);
        }

        _holders.Insert(place, holder);
        return holder;
    }

    // If a holder did that while it is queued behind a search, all writes would wait for the query.
    private void HoldWholePartition()
    {
        TransactionAge? oldestSearch = null;
        foreach (Holder holder in _holders)
        {
            if (holder is { IsWhole: true, HoldsAllKeys: false } && !(oldestSearch < holder.Age))
            {
                holder.HoldsAllKeys = true;
                _keys.HoldRange(holder.Id, holder.Age, default, default, isWritten: false);
            }

            oldestSearch ??= holder.Prefixes.Length > 0 ? holder.Age : null;
        }
    }

    private void EndTurn(Holder holder)
    {
        if (holder is { StopsTime: true, Turn: not null })
        {
            onRelease();
        }

        holder.Turn = null;
    }

    // A method of its own, because its closure is allocated on entry.
    private void RemoveByAge(TransactionAge age) => Remove(holder => holder.Age == age);

    private void Remove(Predicate<Holder> match)
    {
        foreach (Holder holder in _holders.FindAll(match))
        {
            Reply(holder, LockRequest.Queued);
            _holders.Remove(holder);
            _keys.Release(holder.Id);
            _prefixes.Release(holder.Id);
            onRelease();
        }

        HoldWholePartition();
        Invariant.Require(_keys.Count <= _holders.Count, "each locked key has a holder");
    }

    private bool MustWait(Holder holder, PartitionAvailability availability)
    {
        return logged.HasUnknownKeys || (holder.IsWhole
            ? _holders[0].Age < holder.Age || CanEnd(logged.FindHolder(default, default, writes: false))
            : _keys.NamesOf(holder.Id).Any(IsInUse) || Array.Exists(holder.Prefixes, IsPrefixInUse));

        // Transactions on other keys pass a loose lock, so their stream might never end. The search itself waits for the prepared ones.
        bool IsPrefixInUse(PrefixLocks.PrefixRange prefix) => _prefixes.FindOldest(prefix.Start, prefix.End) < holder.Age
            || _keys.HasOlderConflict(prefix.Start, prefix.End, writes: true, holder.Age)
            || (!holder.IsLoose && CanEnd(logged.FindHolder(prefix.Start, prefix.End, writes: false)));

        // Blocked clients wait for a prepared write too, so they must not keep the holder from learning that it is stuck.
        bool IsInUse(byte[] key) => HasOlder(holder.Age, key) || (logged.FindHolder(key, writes: false) is { } prepared
            ? CanEnd(prepared)
            : replica.Blocked.IsServing(key) && !RequestAges.IsOfWoken(holder.Age));

        bool CanEnd(TransactionAge? prepared) => prepared is not null && logged.FindLostHome(prepared, availability) is null;
    }

    /// <summary>Lists the holder's keys that stay locked until a lost partition returns.</summary>
    private ReadOnlySpan<byte> DescribeStuck(Holder holder, PartitionAvailability availability)
    {
        var stuck = new ArrayBufferWriter<byte>();
        foreach (byte[] key in holder.IsWhole ? [[]] : _keys.NamesOf(holder.Id))
        {
            PartitionId? ofReads = FindLostHome(key, writes: false);
            if ((ofReads ?? FindLostHome(key, writes: true)) is { } home)
            {
                new StuckKey(key, home, BlocksReads: ofReads is not null).Write(stuck);
            }
        }

        return stuck.WrittenSpan;

        PartitionId? FindLostHome(byte[] key, bool writes) => logged.FindLostHome(
            holder.IsWhole ? logged.FindHolder(default, default, writes) : logged.FindHolder(key, writes), availability);
    }

    private void Reply(Holder holder, long state, ReadOnlySpan<byte> stuck = default)
    {
        if (holder.Request is var (session, id, _))
        {
            holder.Request = null;
            session.Reply(new Reply { Id = id, ServedBy = replica.Raft.Id.Node, Number = state, Payload = stuck });
        }
    }

    private sealed class Holder(TransactionId id, TransactionAge age, bool stopsTime)
    {
        public TransactionId Id => id;

        public TransactionAge Age => age;

        public bool StopsTime => stopsTime;

        public required PrefixLocks.PrefixRange[] Prefixes { get; init; }

        public required bool IsLoose { get; init; }

        public bool IsWhole { get; set; }

        public bool HoldsAllKeys { get; set; }

        public long LeaseMicros { get; set; }

        /// <summary>The request that has no reply yet.</summary>
        public (EngineSession Session, ulong Id, long ReplyMicros)? Request { get; set; }

        /// <summary>Set when no other holder is ahead of it: the last entry that may write its keys, and the time.</summary>
        public (LogIndex Index, ulong SinceMs)? Turn { get; set; }
    }

    private struct WriteSearch(NameLocks keys, PrefixLocks prefixes, uint createdTypes) : INameVisitor
    {
        public TransactionAge? Oldest { get; set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            if (isWritten)
            {
                Add(keys.OldestInTheWay(name, writes: true), prefixes.FindOldest(name, createdTypes));
            }
        }

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            if (isWritten)
            {
                Add(keys.OldestInTheWay(start, end, writes: true), prefixes.FindOldest(start, end));
            }
        }

        private void Add(TransactionAge? ofKey, TransactionAge? ofPrefix) =>
            Oldest = RequestAges.Older(Oldest, RequestAges.Older(ofKey, ofPrefix));
    }
}
