using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Decides when this engine's replicas show the newest state of some keys, so that a run on them is unlikely to be wasted: a follower has
/// caught up, a leader has applied the writes that it has proposed, and no transaction or older round holds a key.
/// </summary>
internal sealed class KeyReadiness(ScriptServices services, TransactionAge age, long deadlineMicros)
{
    private readonly List<(byte[] Key, PartitionReplica Replica)> _keys = [];
    private readonly List<(byte[] Start, byte[] End, PartitionReplica Replica)> _ranges = [];

    // With the index that each must have applied.
    private readonly Dictionary<PartitionReplica, LogIndex> _replicas = [];
    private int _requests;
    private int _lastBlocked;

    // The key whose leader will reply when it is unlocked.
    private byte[]? _awaitedUnlock;

    /// <summary>It doesn't wait for the keys that are blocked for this age. By default it waits for all.</summary>
    public TransactionAge YieldingAge { get; init; }

    /// <summary>The partition that the last check waited for, if that is known.</summary>
    public PartitionId? Obstacle { get; private set; }

    /// <summary>The key that was last found locked, and since when some key has been; null if the wait has met no lock.</summary>
    public (byte[] Key, long SinceMicros)? Locked { get; private set; }

    /// <summary>Whether the last check waited for a key that an older round has reserved.</summary>
    public bool IsBehindOlder { get; private set; }

    /// <summary>The keys that it waits for.</summary>
    public IEnumerable<byte[]> Keys => _keys.Select(static key => key.Key);

    /// <summary>The partitions of the replicas that it waits for.</summary>
    public IEnumerable<PartitionId> Partitions => _replicas.Keys.Select(static replica => replica.Group.Partition);

    /// <summary>Waits for a key.</summary>
    public void Add(byte[] key, PartitionReplica replica)
    {
        _keys.Add((key, replica));
        Add(replica);
    }

    /// <summary>Waits for the transactions that have prepared a write in a range, at its leader.</summary>
    public void Add(byte[] start, byte[] end, PartitionReplica leader)
    {
        _ranges.Add((start, end, leader));
        Add(leader);
    }

    /// <summary>Waits for a replica.</summary>
    public void Add(PartitionReplica replica)
    {
        if (_replicas.TryAdd(replica, LogIndex.Zero) && !replica.Serves)
        {
            CatchUp(replica);
        }
    }

    /// <summary>Whether a leader here has proposed a write to one of these keys and has not applied it yet.</summary>
    public bool HasPendingWrite(Dictionary<byte[], bool> keys)
    {
        var search = new WriteSearch(keys.GetAlternateLookup<ReadOnlySpan<byte>>());
        foreach (PartitionReplica replica in _replicas.Keys)
        {
            if (replica.Serves && (!PendingNames.TryVisit(replica, ref search) || search.IsFound))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Holds back younger writes to the keys that are led here, and waits for those that are proposed already.</summary>
    public void Reserve(ulong round, TransactionAge roundAge)
    {
        foreach ((byte[] key, _) in _keys.Where(static key => key.Replica.Serves))
        {
            services.Reservations.Reserve(round, roundAge, key);
        }

        AwaitProposed();
    }

    /// <summary>Keeps the leaders here from removing expired fields of these keys, until a round's reservations end.</summary>
    public void KeepFields(ulong round)
    {
        foreach ((byte[] key, PartitionReplica replica) in _keys)
        {
            if (replica.Serves && replica.Machine.State.TryGet(services.SlotOf(key), key, out ValueView value)
                && value.FirstFieldDeadlineMs != 0)
            {
                services.Reservations.PauseRemovals(round, replica);
            }
        }
    }

    /// <summary>Waits for the writes that the leaders here have proposed so far.</summary>
    public void AwaitProposed()
    {
        foreach (PartitionReplica replica in _replicas.Keys.Where(static replica => replica.Serves).ToArray())
        {
            _replicas[replica] = replica.Raft.LastIndex;
        }
    }

    /// <summary>Whether the wait is over. Called in every turn of the engine until then.</summary>
    public bool IsReady()
    {
        IsBehindOlder = false;
        if (_requests > 0 || (_awaitedUnlock is not null && !IsBlocked(_awaitedUnlock, writes: false)))
        {
            return false;
        }

        foreach ((PartitionReplica replica, LogIndex goal) in _replicas)
        {
            if (IsUsable(replica) && !IsUpToDate(replica, goal))
            {
                Obstacle = replica.Group.Partition;
                return false;
            }
        }

        // The key that blocked the last check most likely still does.
        for (int i = 0; i < _keys.Count; i++)
        {
            int index = (_lastBlocked + i) % _keys.Count;
            (byte[] key, PartitionReplica replica) = _keys[index];
            if (IsUsable(replica) && !IsFree(key, replica))
            {
                (_lastBlocked, Obstacle) = (index, replica.Group.Partition);
                return false;
            }
        }

        // A range that was free once is not checked again. Its reservation keeps younger transactions out.
        _ranges.RemoveAll(static range => !IsUsable(range.Replica)
            || range.Replica.Machine.State.Locks.OldestInTheWay(range.Start, range.End, writes: false) is null);
        if (_ranges is [var locked, ..])
        {
            Obstacle = locked.Replica.Group.Partition;
            return false;
        }

        (Obstacle, Locked) = (null, null);
        return true;
    }

    private static bool IsUsable(PartitionReplica replica) => replica is { IsGone: false, IsOpen: true };

    private static bool IsUpToDate(PartitionReplica replica, LogIndex goal) => replica.Serves
        ? replica.AppliedTerm == replica.Raft.Term && replica.StateIndex >= goal
        : replica.Raft.Leader is not null || replica.IsLeftOut;

    private bool IsBlocked(byte[] key, bool writes) => services.Blocked.Blocks(key, writes, YieldingAge);

    private bool IsFree(byte[] key, PartitionReplica replica)
    {
        if (replica.Machine.State.IsReadable(key) || IsBlocked(key, writes: false))
        {
            IsBehindOlder = services.Reservations.IsReservedByOlder(age, key) && !IsBlocked(key, writes: true);
            return !IsBehindOlder;
        }

        Locked = (key, Locked?.SinceMicros ?? services.NowMicros);

        // A follower may learn only with the next tick that the lock is gone. The leader replies as soon as it is.
        if (!replica.Serves)
        {
            _awaitedUnlock = key;
            services.Send(new Request { Operation = Operation.Deadline, Key = key }, deadlineMicros, (in Reply reply) =>
            {
                _awaitedUnlock = _awaitedUnlock == key ? null : _awaitedUnlock;
                if (reply.Fault == FaultCode.None)
                {
                    CatchUp(replica);
                }
            });
        }

        return false;
    }

    // The local replica replies once it has applied what the leader had, or after a short wait if the leader is silent.
    private void CatchUp(PartitionReplica replica)
    {
        var read = new Request
        {
            Operation = Operation.Count,
            Partition = replica.Group.Partition,
            SlotVersion = replica.Machine.State.SlotVersion,
            Flags = RequestFlags.Stale,
            MaxStalenessMs = 0,
        };
        _requests++;
        services.Send(read, deadlineMicros, (in Reply _) => _requests--);
    }

    private struct WriteSearch(Dictionary<byte[], bool>.AlternateLookup<ReadOnlySpan<byte>> keys) : INameVisitor
    {
        public bool IsFound { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsFound |= isWritten && keys.ContainsKey(name);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => IsFound |= isWritten;
    }
}
