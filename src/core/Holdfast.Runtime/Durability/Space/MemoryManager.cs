using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>Manages the memory of an engine's keyspaces: the limit, eviction, the size of histories, and returning free memory.</summary>
internal sealed class MemoryManager
{
    /// <summary>What one pass frees after keys were flushed: a few ms of work, and more per second than clients can write.</summary>
    private const long ReclaimBytes = 16 * 1024 * 1024;

    private readonly EngineOptions _options;
    private readonly GroupSet _groups;
    private readonly KeyspaceArena _arena;
    private readonly RaftClock _clock;
    private readonly long _startedMicros;
    private readonly IdlePartitions _idle = new();
    private readonly HistoryPool _histories;
    private volatile EngineMemory _measured = new();
    private MemorySettings _own;
    private SharedSettings _shared = SharedSettings.None;
    private long _tickArenaBytes;
    private int _logPartitions;

    public MemoryManager(EngineOptions options, GroupSet groups, KeyspaceArena arena, RaftClock clock)
    {
        (_options, _groups, _arena, _clock, _startedMicros) = (options, groups, arena, clock, clock.Micros);
        Budget = new MemoryBudget(options.Self, groups.Partitions);
        Budget.Reserve.SetCapacity(options.Self, options.KeyCapacityBytes);
        Buffers = new ReplicaBudgets(options.Self, options.ReportedBudgetBytes);
        Evictor = new Evictor(options.Self, groups, Budget);
        Watches = new WatchInterest((long)options.HistoryMs);
        _histories = new HistoryPool(options);
        EntryBlocks = new EntryBlockPool(Math.Min(options.MaxLogBytes, options.LogBudgetOf(groups: 1)) / 4, options.LogBlockBytes);
        Settings = new MemorySettings(options.MaxMemoryBytes, options.EvictionPolicy, options.EvictionSamples);
        arena.BeforeGrowth = CheckGrowth;
    }

    public MemoryBudget Budget { get; }

    public ReplicaBudgets Buffers { get; }

    public Evictor Evictor { get; }

    public WatchInterest Watches { get; }

    /// <summary>Whether the last <see cref="Reclaim"/> used up its budget, so that more may be left to free.</summary>
    public bool IsReclaiming { get; private set; }

    public EntryBlockPool EntryBlocks { get; }

    /// <summary>The result of the last <see cref="Measure"/>. Thread-safe.</summary>
    public EngineMemory Measured => _measured;

    /// <summary>The settings in effect. Setting them changes the node's own, which those of the cluster override.</summary>
    public MemorySettings Settings
    {
        get => new(Budget.MaxBytes, Evictor.Policy, Evictor.Samples);
        set
        {
            _own = value;
            MemorySettings effective = _shared.Override(value);
            (Budget.MaxBytes, Evictor.Policy, Evictor.Samples) = effective;
            _arena.Uses.CountsUses = effective.Policy.IsByFrequency();
            _arena.Uses.NotesOnlyChanges = effective.Policy.IsByChange();
        }
    }

    /// <summary>Applies the settings that the cluster stores.</summary>
    public void Adopt(SharedSettings shared)
    {
        _shared = shared;
        Settings = _own;
    }

    /// <summary>Called before any key is loaded.</summary>
    public void EnterCluster(ClusterMap map)
    {
        if (_own.MaxBytes == _options.MaxMemoryBytes)
        {
            Settings = _own with { MaxBytes = _options.MaxMemoryBytesIn(map) };
        }
    }

    /// <summary>Called every tick. A node applies all committed entries, so one that catches up can get far above its limit.</summary>
    public void Tick()
    {
        Budget.Tick();
        _tickArenaBytes = _arena.AllocatedBytes;
        CheckGrowth(comingBytes: 0);
    }

    /// <summary>Notes whether clients watch this engine's partitions. Returns true if they do, and none was known to lately.</summary>
    public bool DetectFirstWatch()
    {
        bool isWatched = false;
        foreach (PartitionReplica replica in _groups.Partitions)
        {
            isWatched |= replica.Machine.TakeWasWatched();
        }

        bool wasWatched = Watches.IsWanted(_clock.Micros);
        if (isWatched)
        {
            Watches.Watched(_clock.Micros);
        }

        return isWatched && !wasWatched;
    }

    /// <summary>Shortens histories that no watch needs, and frees and compacts a bounded amount of memory.</summary>
    public void Reclaim()
    {
        long budget = ReclaimBytes;
        _histories.Balance(_groups.Partitions, KeptHistoryBytes(), _clock.Micros, ref budget);
        foreach (PartitionReplica replica in _groups.Partitions)
        {
            replica.Machine.State.Reclaim(ref budget);
        }

        _arena.DrainSparseChunks(ReclaimBytes / 2);
        bool isCompacting = false;
        foreach (PartitionReplica replica in _groups.Partitions)
        {
            isCompacting |= replica.Machine.State.Compact(ref budget);
        }

        IsReclaiming = budget <= 0 || isCompacting;
        _arena.Trim(4 * ReclaimBytes);
    }

    /// <summary>Shrinks idle partitions, and returns most of the free memory that <see cref="Reclaim"/> keeps for reuse.</summary>
    public void TrimIdle()
    {
        _idle.Shrink(_groups.Partitions, KeptHistoryBytes(), _clock.Micros);
        _arena.Trim(ReclaimBytes / 2);
    }

    /// <summary>Gives each group its share of the memory for log entries, if a resize has changed the number of partitions.</summary>
    public void ShareLogMemory()
    {
        if (_options.CountPartitions?.Invoke() is > 0 and int partitions && partitions != _logPartitions)
        {
            _logPartitions = partitions;
            RaftOptions raft = _options.RaftOptionsOfOne(groups: (uint)partitions + 1);
            foreach (Replica replica in _groups.All)
            {
                replica.Raft.LimitLog(raft.MinLogBytes, raft.MaxLogBytes);
            }
        }
    }

    /// <summary>Updates <see cref="Measured"/>.</summary>
    public void Measure()
    {
        (long keys, long history, long results, long log) = (0, 0, 0, 0);
        foreach (PartitionReplica replica in _groups.Partitions)
        {
            KeyspaceState state = replica.Machine.State;
            (long ofHistory, long ofResults) = state.OverheadBytes;
            keys += state.UsedBytes;
            history += ofHistory;
            results += ofResults;
            log += replica.Raft.LogBytes;
        }

        _measured = new EngineMemory(keys, history, results, _arena.AllocatedBytes - keys - history - results, log);
    }

    /// <summary>Evicts keys if memory is short. Returns true if other nodes should get a report now.</summary>
    public bool Evict(bool mayPropose)
    {
        _arena.Uses.Seconds = (_clock.Micros - _startedMicros) / 1_000_000;
        Evictor.Tick(_clock.Micros, mayPropose);
        return Evictor.TakeNews();
    }

    /// <summary>Takes the memory use, the policy and the watches of another node into account.</summary>
    public void Apply(NodeId peer, NodeReport report, bool isLoading)
    {
        // A peer's headroom is estimated from how this node's keys grow. During a load that is misleading, and would evict keys.
        Budget.Heard(peer, report.MemoryBytes, isLoading ? 0 : report.MaxMemoryBytes, report.Replicas, report.SpareHistoryBytes);
        Budget.Reserve.SetCapacity(peer, report.KeyCapacityBytes);
        Buffers.Heard(peer, report.BufferBudgetBytes);
        Evictor.Heard(peer, EvictionPolicies.OfNumber(report.EvictionPolicy));
        Watches.Heard(report.WatchedAgoMs, _clock.Micros);
    }

    /// <summary>Takes the other engines into account, after one of them sent its status.</summary>
    public void Apply(EngineStatus latest, EngineStatus[] all)
    {
        Budget.HeardSiblings(
            all.Sum(static other => other.MemoryBytes),
            all.Sum(static other => other.Replicas.Length),
            all.Sum(static other => other.SpareHistoryBytes));
        Evictor.HeardSiblings(latest.EvictedMicros, Array.Exists(all, static other => other.HasEvictable));
        Watches.Heard(latest.WatchedAgoMs, _clock.Micros);
    }

    public void Forget(NodeId peer)
    {
        Budget.Lost(peer);
        Buffers.Forget(peer);
        Evictor.Forget(peer);
    }

    public void Forget(PartitionId partition)
    {
        Budget.Forget(partition);
        Evictor.ForgetReplica();
        _idle.Forget(partition);
    }

    /// <summary>One entry, or the entries of one tick, can add more than the node has room for.</summary>
    private void CheckGrowth(long comingBytes)
    {
        long addedBytes = Math.Max(0, _arena.AllocatedBytes - _tickArenaBytes) + comingBytes;
        if (Budget.IsFarAboveLimit(addedBytes))
        {
            _options.CheckMemory?.Invoke(Budget.MaxBytes, comingBytes);
        }
    }

    private long KeptHistoryBytes()
    {
        int slots = 0;
        foreach (PartitionReplica replica in _groups.Partitions)
        {
            slots = Math.Max(slots, replica.Machine.Slots.Count);
        }

        return Watches.KeptBytes(_clock.Micros, LimitShares.OfSlots(slots));
    }
}
