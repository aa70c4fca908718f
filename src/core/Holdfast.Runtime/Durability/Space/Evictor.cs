using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Decides when keys are evicted, and how many (docs/adr/0044). Just below a node's limit each leader evicts its share of what is too much, so that keys
/// go from all partitions alike. A write that meets the limit all the same has keys evicted ahead of it.
/// </summary>
internal sealed class Evictor(NodeId self, GroupSet groups, MemoryBudget memory)
{
    /// <summary>Eviction begins this part of the limit below it.</summary>
    private const int HeadroomParts = 64;

    private const long MostHeadroomBytes = 32 << 20;

    /// <summary>A write waits for the leaders' rounds when a node is above its limit by this part of it, or so much is about to be evicted.</summary>
    private const int FarParts = 8;

    /// <summary>Some milliseconds of work.</summary>
    private const int KeysARound = 4_096;

    private const int MostPendingKeys = 4 * KeysARound;

    /// <summary>What a write frees beyond its need at most, so that the next ones need no entry of their own.</summary>
    private const long MostSpareBytes = 64 << 10;

    /// <summary>How long writes wait while no key is evicted: longer than an election takes.</summary>
    private const long PatienceMicros = 1_000_000;

    private readonly VictimPicker _picker = new(groups, new SeededRandom(self.Value));
    private readonly SortedDictionary<uint, EvictionPolicy> _others = [];
    private EvictionPolicy _allowed;
    private long _evicted;
    private long _owedBytes;
    private long _toldBytes;
    private long _nowMicros;
    private long _hopeMicros;
    private bool _isBarren;
    private bool _hasSpare;
    private bool _siblingsHaveEvictable;

    /// <summary>This node's policy.</summary>
    public EvictionPolicy Policy
    {
        get;
        set
        {
            field = value;
            Agree();
        }
    }

    /// <summary>How many keys are compared for each that is evicted.</summary>
    public int Samples { get; set; }

    /// <summary>How many keys were evicted from partitions while they were led here.</summary>
    public long EvictedKeys
    {
        get
        {
            CountEvicted();
            return _evicted;
        }
    }

    /// <summary>When a key of this engine's replicas was last evicted, by whichever leader.</summary>
    public long EvictedMicros { get; private set; }

    /// <summary>Whether this engine has keys that may be evicted.</summary>
    public bool HasEvictable => groups.Partitions.Any(replica => replica.Machine.State.Eviction.CountEvictable(_allowed) > 0);

    /// <summary>Whether full memory is expected to refuse no write.</summary>
    public bool MakesRoom => IsPatient && HasCandidates();

    /// <summary>The node whose policy keeps this one from evicting; null when none does.</summary>
    public uint? Objector => Policy != EvictionPolicy.NoEviction && _allowed == EvictionPolicy.NoEviction
        ? _others.First(static other => other.Value == EvictionPolicy.NoEviction).Key
        : null;

    private bool IsPatient => _allowed != EvictionPolicy.NoEviction && _nowMicros - _hopeMicros < PatienceMicros;

    // A flush is about to free memory, unless it lacks a leader. Its keys are locked, so an eviction would find those of other databases.
    private bool IsFlushing =>
        groups.Partitions.Any(static replica => replica is { IsSound: true, Raft.Leader: not null, Machine.State.IsFlushing: true });

    /// <summary>Another node told its policy. It counts while that node is down, too: a failure must not begin to delete keys.</summary>
    public void Heard(NodeId node, EvictionPolicy policy)
    {
        _others[node.Value] = policy;
        Agree();
    }

    /// <summary>What the other engines of this node evict makes room here, too.</summary>
    public void HeardSiblings(long evictedMicros, bool haveEvictable) => (_hopeMicros, _siblingsHaveEvictable) = (Math.Max(_hopeMicros, evictedMicros), haveEvictable);

    /// <summary>A node has left the cluster.</summary>
    public void Forget(NodeId node)
    {
        _others.Remove(node.Value);
        Agree();
    }

    /// <summary>A partition has no replica here any more.</summary>
    public void ForgetReplica() => _picker.Forget();

    /// <summary>A round, every few ticks.</summary>
    /// <param name="nowMicros">The time.</param>
    /// <param name="mayPropose">Whether the log takes entries.</param>
    public void Tick(long nowMicros, bool mayPropose)
    {
        _nowMicros = nowMicros;
        _isBarren = false;
        CountEvicted();
        if (_allowed == EvictionPolicy.NoEviction || IsFlushing || memory.FindFullest(written: null) is not { } node)
        {
            _hopeMicros = nowMicros;
            return;
        }

        // Old history goes first. It counts twice, because it takes up to twice its size in memory.
        _hopeMicros = node is { IsFull: true, SpareBytes: 0 } ? _hopeMicros : nowMicros;
        long excess = node.ExcessBytes + HeadroomOf(node.MaxBytes) - (2 * node.SpareBytes);
        if (excess <= 0 || !mayPropose || Pending().Keys >= MostPendingKeys)
        {
            return;
        }

        // Half, since what the other leaders have evicted is seen up to a round late. What is too little for a key adds up.
        _picker.Begin(_allowed, node.Id);
        long owed = _owedBytes + (long)Math.Ceiling(excess / 2.0 * _picker.SourceBytes / Math.Max(node.UsedBytes, _picker.SourceBytes + 1));
        long evicted = _picker.Evict(leastBytes: node.IsFull ? 1 : 0, Math.Min(owed, excess), KeysARound, Samples);
        _owedBytes = Math.Clamp(owed - evicted, 0, HeadroomOf(node.MaxBytes));
    }

    /// <summary>
    /// Whether the other leaders should hear this node's memory now, and not within a second: near its limit it has changed by more than their
    /// estimates allow for.
    /// </summary>
    public bool TakeNews()
    {
        // Compaction changes the use as quickly as eviction does.
        bool hadSpare = _hasSpare;
        _hasSpare = memory.SpareBytes > 0;
        if ((_allowed == EvictionPolicy.NoEviction && !hadSpare && !_hasSpare) || memory.MaxBytes == 0)
        {
            return false;
        }

        long used = memory.UsedBytes;
        long headroom = HeadroomOf(memory.MaxBytes);
        bool isNews = Math.Abs(used - _toldBytes) > headroom && Math.Max(used, _toldBytes) > memory.MaxBytes - (memory.MaxBytes / FarParts);

        // Leaders believe a surplus after two reports (see MemoryBudget). Those must arrive before the writes that wait here are refused.
        isNews |= used >= memory.MaxBytes && IsPatient && _nowMicros - _hopeMicros >= PatienceMicros / 4;
        _toldBytes = isNews ? used : _toldBytes;
        return isNews;
    }

    /// <summary>
    /// Evicts keys for a write that found no memory, unless a flush or compaction is about to free some. True when there is room now
    /// or will be soon; false when the write is to be refused.
    /// </summary>
    public bool MakeRoom(PartitionReplica written)
    {
        if (IsFlushing)
        {
            return true;
        }

        FullestNode? fullest = memory.FindFullest(written);
        if (_allowed == EvictionPolicy.NoEviction || fullest is not { SpareBytes: 0 } node)
        {
            return fullest?.SpareBytes > 0;
        }

        (int keys, long bytes) = Pending();
        if (!_isBarren && keys < MostPendingKeys && Math.Max(bytes, node.ExcessBytes) <= node.MaxBytes / FarParts)
        {
            _picker.Begin(_allowed, node.Id);
            long needed = node.ExcessBytes + 1;
            bytes += _picker.Evict(needed, needed + Math.Min(HeadroomOf(node.MaxBytes) / 4, MostSpareBytes), KeysARound, Samples);
            _isBarren = _picker.IsBarren;
        }

        // Another node may hold partitions of which nothing is known here.
        return bytes > 0 || (IsPatient && (node.Id != self || HasCandidates()));
    }

    private static long HeadroomOf(long maxBytes) => Math.Min(maxBytes / HeadroomParts, MostHeadroomBytes);

    private void Agree() => _allowed = _others.Values.Aggregate(Policy, EvictionPolicies.Within);

    private bool HasCandidates() => _siblingsHaveEvictable || HasEvictable;

    private void CountEvicted()
    {
        for (int i = 0; i < groups.Partitions.Count; i++)
        {
            if (groups.Partitions[i].Machine.State.Eviction.TakeEvicted() is > 0 and long evicted)
            {
                _evicted += groups.Partitions[i].IsLeader ? evicted : 0;
                _hopeMicros = EvictedMicros = _nowMicros;
            }
        }
    }

    private (int Keys, long Bytes) Pending()
    {
        (int keys, long bytes) = (0, 0);
        for (int i = 0; i < groups.Partitions.Count; i++)
        {
            keys += groups.Partitions[i].Evictions.Count;
            bytes += groups.Partitions[i].Evictions.Bytes;
        }

        return (keys, bytes);
    }
}
