using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>
/// The clients that are blocked on a partition's keys, at its leader. The life cycle of a client that sends <c>BLPOP q 0</c>:
/// <list type="number">
/// <item>Its node sends a <see cref="GuardedPop"/>, which is declined unless q has a spare element (<see cref="Admits"/>).</item>
/// <item>The node sends <see cref="Operation.Await"/>, and the client joins q's queue in the order of arrival (<see cref="Await"/>).</item>
/// <item>A write to q is proposed (<see cref="OnProposed"/>). From now on, other requests on q wait (<see cref="MustWait"/>).</item>
/// <item>The write is applied, and the first clients get a turn, one for each element (<see cref="Serve(long)"/>).</item>
/// <item>The node checks that its client is still connected and authorized, and sends the pop with the client's rank.</item>
/// <item>The pop waits only for earlier turns. It is an ordinary write, so it takes effect once, even if the leader changes.</item>
/// <item>The turn ends when the pop is applied, when the client leaves, or after a second (<see cref="Expire"/>). The others run.</item>
/// </list>
/// So a push serves blocked clients before any later command on the key, as in Redis. Further pushes don't wait, because a busy queue
/// would take two commits for each element. A client without a rank, such as one that waits for a lock, makes no request wait.
/// Nothing here is replicated: if the leader changes or the key moves, the nodes send their waits again.
/// </summary>
internal sealed class BlockedClients(PartitionReplica replica, NodeId self, ClusterClock clock) : IKeyObserver
{
    /// <summary>How long a turn lasts if its client doesn't use it.</summary>
    public const long TurnMicros = 1_000_000;

    /// <summary>The limit for each of a partition's <see cref="LimitShares"/>, and for one key, whose queue is searched linearly.</summary>
    private const int MaxPerShare = 10_000;

    /// <summary>Pops that arrive out of order are routed again and again, so only this many clients of a key take at a time.</summary>
    private const int MaxTurns = 64;

    private readonly Dictionary<byte[], KeyQueue> _queues = new(BytesComparer.Instance);
    private readonly HashSet<KeyQueue> _changed = [];
    private readonly List<(KeyQueue Queue, KeyEffect Effect)> _effects = [];
    private int _waiting;
    private ulong _lastArrival;
    private uint _slotVersion;
    private bool _isFenced;
    private LogIndex? _wakeAt;

    /// <summary>The node's limit for pending requests. The partition gets its part of that, but at least one share.</summary>
    public int MaxPendingRequestsOfNode { get; set; }

    public bool IsEmpty => _queues.Count == 0;

    /// <summary>How often a waiting client was considered for a turn.</summary>
    public long Examined { get; private set; }

    private KeyspaceState State => replica.Machine.State;

    private long MaxWaiting => Math.Clamp(
        (long)MaxPendingRequestsOfNode * replica.Machine.Slots.Count / Slot.Count, MaxPerShare, MaxPerShare * State.LimitShares);

    /// <summary>The rank of the blocked client that a request is for (see <see cref="Operation.Await"/>); zero if it is for none.</summary>
    public static ulong RankOf(in Request request) => request.Operation switch
    {
        Operation.Call or Operation.Query or Operation.Batch or Operation.Prepare or Operation.Decide => request.Revision.Value,
        Operation.ReadBatch => Request.TryRead(request.Value, out Request first, out _) == OperationStatus.Done
            && first.Operation == Operation.Query ? first.Revision.Value : 0,
        _ => 0,
    };

    /// <summary>Whether the key of a <see cref="GuardedPop"/> has more than its blocked clients will take.</summary>
    public bool Admits(in Request pop)
    {
        bool hasSpare = HasSpare(pop.Key);
        foreach (ReadOnlySpan<byte> key in pop.Operation == Operation.Call && CallBody.FunctionOf(pop.Value) != Function.LMove
            ? new OtherKeys(pop)
            : default)
        {
            hasSpare = hasSpare || HasSpare(key);
        }

        return hasSpare;
    }

    /// <summary>Ends a client's earlier wait or turn, and queues it if it has time left.</summary>
    public void Await(EngineSession session, ReadOnlySpan<byte> encoded, in Request request, Slot slot, long nowMicros, long deadlineMicros)
    {
        _ = ElementWait.TryRead(request.Operation, request.Value, out ElementWait wait);
        if (wait is { Type: null, Arrival: 0 })
        {
            // The clocks of clients differ, so this one decides the order.
            _lastArrival = Math.Max(_lastArrival + 1, clock.UnixMs * 1_000);
            wait = wait with { Ticket = new UInt128(_lastArrival, wait.Asker) };
        }

        KeyQueue queue = Find(request.Key) ?? new KeyQueue(request.Key.ToArray(), slot);
        queue.Turns.RemoveAll(client => client.Wait.Asker == wait.Asker);
        Dismiss(queue, client => client.Wait.Asker == wait.Asker);

        long waitMicros = Math.Clamp(request.Argument, 0, uint.MaxValue) * 1_000;
        long untilMicros = Math.Min(nowMicros + waitMicros, deadlineMicros - PartitionReplica.WayBackMicros);
        if (untilMicros <= nowMicros || HasWrongType(queue, wait))
        {
            session.Reply(ReplyTo(request.Id, wait, untilMicros > nowMicros ? ReplyFlags.Found : ReplyFlags.None));
        }
        else if (queue.Waiters.Count >= MaxPerShare || _waiting >= MaxWaiting)
        {
            session.Refuse(self, request.Id, FaultCode.Overloaded, Outcome.NotApplied,
                "the key or its partition has reached its limit of blocked clients; retry later", 1_000);
        }
        else
        {
            var pending = PendingRequest.Keep(session, encoded, request, deadlineMicros);
            var added = new Client(pending, wait, request.Revision.Value, untilMicros) { SinceMicros = nowMicros };
            queue.Waiters.Insert(queue.Waiters.FindLastIndex(client => client.Wait.Ticket <= wait.Ticket) + 1, added);
            _waiting++;
        }

        Serve(queue, nowMicros);
    }

    /// <summary>Whether blocked clients come before a request. If so, the lock queue is woken when that may have changed.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isSpread">Whether it goes to the coordinator, which keeps it behind the pops that are there.</param>
    public bool MustWait(in Request request, bool isSpread = false)
    {
        // The steps of a woken client's transaction have waited at its home. During a hand-over, nodes hold back the pops.
        ulong rank = IsEmpty ? 0 : RankOf(request);
        if (IsEmpty || request.Operation.Row().IsHandOver || (rank != 0 && request.Operation.Row().IsStep))
        {
            return false;
        }

        foreach ((KeyQueue queue, KeyEffect effect) in EffectsOf(request))
        {
            if (rank == 0 ? effect != KeyEffect.Adds && IsServing(queue, request.Operation.IsWrite())
                : effect >= KeyEffect.Removes && HasEarlierTurn(queue, rank, isSpread))
            {
                queue.DelaysRequests = true;
                queue.TurnOf(rank)?.IsDelayed = true;
                _wakeAt = queue.LastWrite <= replica.StateIndex || _wakeAt < queue.LastWrite ? _wakeAt : queue.LastWrite;
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a read of a key would have to wait.</summary>
    public bool IsServing(ReadOnlySpan<byte> key) => Find(key) is { } queue && IsServing(queue, isWrite: false);

    /// <summary>
    /// Whether a request that commits several commands together fills a key of blocked clients and then uses it. They would never see
    /// the element, so the commands must commit separately.
    /// </summary>
    /// <param name="write">A write.</param>
    /// <param name="isShared">Whether it is a step of a pack or a merged round. Otherwise only scripts can be separated.</param>
    public bool HidesElement(in Request write, bool isShared)
    {
        if (RankOf(write) != 0 || (!isShared && !KeyEffects.HasScripts(write)))
        {
            return false;
        }

        HashSet<KeyQueue>? filled = null;
        foreach ((KeyQueue queue, KeyEffect effect) in EffectsOf(write))
        {
            // A single script also checks its keys.
            bool uses = effect >= KeyEffect.Removes || (effect == KeyEffect.Reads && isShared);
            if (uses && filled?.Contains(queue) == true && queue.Waiters.Exists(static client => client.Rank != 0))
            {
                return true;
            }

            if (MayFill(effect))
            {
                (filled ??= []).Add(queue);
            }
        }

        return false;
    }

    /// <summary>A write is in the log. It may fill keys, and if it is a client's pop, other writes can now follow it.</summary>
    public void OnProposed(in Request write, LogIndex index)
    {
        foreach ((KeyQueue queue, KeyEffect effect) in EffectsOf(write))
        {
            queue.LastWrite = MayFill(effect) ? index : queue.LastWrite;
            if (effect >= KeyEffect.Removes && !write.Operation.Row().IsStep && queue.TurnOf(RankOf(write)) is { } client)
            {
                client.PopIndex = index;
                WakeRequests(queue);
            }
        }
    }

    /// <summary>A transaction goes to the coordinator. If it is a client's pop, those of later turns can join it there.</summary>
    public void OnCoordinated(in Request pop)
    {
        if (!IsEmpty && Find(pop.Key) is { } queue && queue.TurnOf(RankOf(pop)) is { } client)
        {
            client.IsCoordinated = true;
            WakeRequests(queue);
        }
    }

    /// <summary>Gives turns for the keys that have changed. Called after entries were applied, before any request is routed.</summary>
    public void Serve(long nowMicros)
    {
        if (_slotVersion != State.SlotVersion)
        {
            _slotVersion = State.SlotVersion;
            _changed.UnionWith(_queues.Values);
        }

        if (_isFenced != State.IsFenced)
        {
            // Those who would write leave for the new primary. Readers of streams wait again.
            _isFenced = State.IsFenced;
            Array.ForEach([.. _queues.Values], queue => Dismiss(queue, static _ => true));
        }

        foreach (KeyQueue queue in _changed)
        {
            // The client whose turn it was to create the key has done so, or was overtaken.
            queue.Turns.RemoveAll(static client => client.Wait.Type is null);
            if (!replica.Machine.Slots.Contains(queue.Slot))
            {
                // They wait again at the key's new partition, where their tickets keep their order.
                queue.Turns.Clear();
                Dismiss(queue, static _ => true);
            }

            Serve(queue, nowMicros);
        }

        _changed.Clear();
        if (_wakeAt <= replica.StateIndex)
        {
            _wakeAt = null;
            replica.Locks.Wake();
        }
    }

    /// <summary>Ends unused turns, and the waits that are over or whose node may be down. Live clients come back to their places.</summary>
    public void Expire(long nowMicros)
    {
        if (IsEmpty)
        {
            return;
        }

        // A node that misses one turn would miss those of all its other clients too, one after another.
        Dictionary<EngineSession, long> missed = [];
        Predicate<Client> isOver = client => client.UntilMicros <= nowMicros || client.Session.IsClosed
            || client.SinceMicros <= Math.Max(client.Session.SilentAtMicros, missed.GetValueOrDefault(client.Session, -1));
        foreach (KeyQueue queue in _queues.Values.ToArray())
        {
            missed.Clear();
            for (int i = queue.Turns.Count - 1; i >= 0 && !replica.Machine.Bugs.KeepsTurns; i--)
            {
                Client client = queue.Turns[i];
                bool isHeldUp = client.IsDelayed && HasEarlierTurn(queue, client.Rank, isSpread: false);
                client.SinceMicros = isHeldUp ? nowMicros : client.SinceMicros;
                if (client.SinceMicros + TurnMicros <= nowMicros)
                {
                    missed.TryAdd(client.Session, client.SinceMicros);
                    queue.Turns.RemoveAt(i);
                }
            }

            if (Dismiss(queue, isOver) || missed.Count > 0)
            {
                Serve(queue, nowMicros);
            }
        }
    }

    /// <summary>Takes the requests of all waiting clients, because this replica no longer leads.</summary>
    public void TakeAll(List<PendingRequest> requests)
    {
        requests.AddRange(_queues.Values.SelectMany(static queue => queue.Waiters).Select(static client => client.Request));
        _queues.Clear();
        _changed.Clear();
        (_waiting, _wakeAt) = (0, null);
        State.Observers.Remove(this);
    }

    void IKeyObserver.KeyChanged(ReadOnlySpan<byte> key, ChangeKind kind)
    {
        if (kind == ChangeKind.Flush)
        {
            _changed.UnionWith(_queues.Values);
        }
        else if (Find(key) is { } queue)
        {
            _changed.Add(queue);
        }
    }

    private static bool MayFill(KeyEffect effect) => effect is KeyEffect.Adds or KeyEffect.Changes;

    private static bool HasEarlierTurn(KeyQueue queue, ulong rank, bool isSpread) => queue.Turns.Exists(client =>
        client is { Rank: > 0, Takes: true, PopIndex: null } && client.Rank < rank && !(isSpread && client.IsCoordinated));

    // A write can follow a pop in the log, but a read must wait until the pop is applied. Readers of streams delay only writes.
    private bool IsServing(KeyQueue queue, bool isWrite)
    {
        // The pop of a client without a rank looks like any other request, and must not wait for its own turn.
        bool mayFill = queue.Turns.Exists(static client => client.Rank != 0) || queue.LastWrite > replica.StateIndex
            || replica.Locks.Logged.FindHolder(queue.Key, writes: false) is not null;
        Predicate<Client> goesFirst = isWrite
            ? static client => client is { Rank: > 0, PopIndex: null }
            : static client => client is { Rank: > 0, Takes: true };
        return mayFill && (queue.Turns.Exists(goesFirst) || queue.Waiters.Exists(goesFirst));
    }

    /// <summary>Gives a turn for each element, one if the key is absent, and one to each reader of a stream's new entries.</summary>
    private void Serve(KeyQueue queue, long nowMicros)
    {
        queue.Turns.RemoveAll(client => client.PopIndex <= replica.StateIndex);
        KeyType? type = State.TryGet(queue.Slot, queue.Key, out ValueView value) ? value.Type : null;
        long spare = (type is null ? 1 : value.Elements) - queue.Turns.Count(static client => client.Wait.Stream is null);
        int room = MaxTurns - queue.Turns.Count(static client => client.Takes);
        Invariant.Require(room >= 0, "the turns of a key are limited");
        ReplyFlags flags = ReplyFlags.Found | (value.Elements > queue.Count ? ReplyFlags.More : ReplyFlags.None);
        Dictionary<byte[], long?>? spareOfGroups = null;
        foreach (Client client in queue.Waiters)
        {
            if (client.EmptyAt == value.Revision)
            {
                continue;
            }

            Examined++;
            if (client.Wait.Stream is { Group: { } group } consumer)
            {
                // If the group is gone, its consumers get the error.
                spareOfGroups ??= new(BytesComparer.Instance);
                ref long? left = ref CollectionsMarshal.GetValueRefOrAddDefault(spareOfGroups, group, out bool isKnown);
                left = isKnown ? left : value.EntriesFor(consumer) - queue.PromisedTo(group);
                client.HasTurn = left is null or > 0 && room-- > 0;
                left -= consumer.Count;
            }
            else
            {
                client.HasTurn = client.Wait.Stream is { } reader ? value.EntriesFor(reader) > 0
                    : client.Wait.Type == type && spare-- > 0 && room-- > 0;
            }

            // While there are turns, a consumer may only be waiting for those to end.
            bool isEmpty = !client.HasTurn && client.Wait.Stream is not null && (!client.Takes || queue.Turns.Count == 0);
            client.EmptyAt = isEmpty ? value.Revision : null;
            if (client.HasTurn && (client.Takes || client.Rank != 0))
            {
                client.SinceMicros = nowMicros;
                queue.Turns.Add(client);
            }
        }

        Dismiss(queue, static client => client.HasTurn, flags);
        WakeRequests(queue);
        Keep(queue);
    }

    /// <summary>Replies to the waiting clients that match. Returns whether there were any.</summary>
    private bool Dismiss(KeyQueue queue, Predicate<Client> match, ReplyFlags flags = ReplyFlags.None)
    {
        if (!queue.Waiters.Exists(match))
        {
            return false;
        }

        foreach (Client client in queue.Waiters.FindAll(match))
        {
            client.Session.Reply(ReplyTo(client.Request.Id, client.Wait, flags));
            client.Request.Release();
        }

        _waiting -= queue.Waiters.RemoveAll(match);
        Invariant.Require(_waiting >= 0, "each waiting client is counted once");
        return true;
    }

    private void WakeRequests(KeyQueue queue)
    {
        if (queue.DelaysRequests)
        {
            queue.DelaysRequests = false;
            replica.Locks.Wake();
        }
    }

    private void Keep(KeyQueue queue)
    {
        if (queue.Count > 0)
        {
            _queues[queue.Key] = queue;
            State.Observers.Add(this);
        }
        else if (_queues.Remove(queue.Key) && IsEmpty)
        {
            Invariant.Require(_waiting == 0, "each waiting client is in a queue");
            State.Observers.Remove(this);
        }
    }

    private List<(KeyQueue Queue, KeyEffect Effect)> EffectsOf(in Request request)
    {
        _effects.Clear();
        if (!IsEmpty)
        {
            KeyEffects.Collect(request, _queues, _effects);
        }

        return _effects;
    }

    private bool HasSpare(ReadOnlySpan<byte> key) => State.TryGet(SlotHash.Of(key, replica.PartitionBy), key, out ValueView value)
        && (Find(key) is not { } queue || value.Elements > queue.Count);

    // A client that has not waited yet gets a turn at once, so that its pop reports the error.
    private bool HasWrongType(KeyQueue queue, in ElementWait wait) => wait is { HasWaited: false, Type: not (null or KeyType.Stream) }
        && State.TryGet(queue.Slot, queue.Key, out ValueView value) && value.Type != wait.Type;

    private KeyQueue? Find(ReadOnlySpan<byte> key) =>
        _queues.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out KeyQueue? queue) ? queue : null;

    private Reply ReplyTo(ulong id, in ElementWait wait, ReplyFlags flags) =>
        new() { Id = id, ServedBy = self, Partition = replica.Group.Partition, Flags = flags, Number = (long)wait.Arrival };

    private sealed class KeyQueue(byte[] key, Slot slot)
    {
        public byte[] Key => key;

        public Slot Slot => slot;

        /// <summary>The clients that wait, by ticket.</summary>
        public List<Client> Waiters { get; } = [];

        /// <summary>The clients that were woken, and have not finished yet.</summary>
        public List<Client> Turns { get; } = [];

        public int Count => Waiters.Count + Turns.Count;

        /// <summary>The last proposed entry that may fill the key.</summary>
        public LogIndex LastWrite { get; set; }

        /// <summary>Whether requests wait for it in the lock queue.</summary>
        public bool DelaysRequests { get; set; }

        public Client? TurnOf(ulong rank) => rank == 0 ? null : Turns.Find(client => client.Rank == rank);

        public long PromisedTo(byte[] group) =>
            Turns.Sum(client => client.Wait.Stream is { Group: { } own } wait && own.AsSpan().SequenceEqual(group) ? wait.Count : 0L);
    }

    private sealed class Client(PendingRequest request, ElementWait wait, ulong rank, long untilMicros)
    {
        /// <summary>Its <see cref="Operation.Await"/>, which is released when it gets a turn.</summary>
        public PendingRequest Request => request;

        public EngineSession Session => request.Session;

        public ElementWait Wait => wait;

        public ulong Rank => rank;

        public long UntilMicros => untilMicros;

        /// <summary>Whether it changes the key, unlike a stream's reader without a group.</summary>
        public bool Takes => wait.Stream is not { Group: null };

        /// <summary>When its wait or its turn began.</summary>
        public long SinceMicros { get; set; }

        public bool HasTurn { get; set; }

        /// <summary>The revision at which its stream had no entries for it. Until the next one, that search is not repeated.</summary>
        public Revision? EmptyAt { get; set; }

        /// <summary>Whether its pop has arrived, and had to wait for an earlier turn. That time doesn't count against its own.</summary>
        public bool IsDelayed { get; set; }

        /// <summary>Whether its pop is a transaction across partitions, and has reached the coordinator.</summary>
        public bool IsCoordinated { get; set; }

        /// <summary>The entry of its pop, unless that is a transaction or has not been proposed.</summary>
        public LogIndex? PopIndex { get; set; }
    }
}
