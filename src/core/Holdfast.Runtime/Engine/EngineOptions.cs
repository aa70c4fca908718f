using System.Numerics;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime;

/// <summary>What a node is started with. Immutable.</summary>
public sealed record EngineOptions
{
    /// <summary>The value of <see cref="Partitions"/> that lets the number follow the nodes.</summary>
    public const int AutoPartitions = 0;

    /// <summary>The length of a tick in µs: what <see cref="RaftOptions"/> counts in.</summary>
    public const long TickMicros = RaftOptions.TickMicros;

    /// <summary>This node.</summary>
    public required NodeId Self { get; init; }

    /// <summary>The address that peers reach this node at, <c>host:port</c>.</summary>
    public required string Address { get; init; }

    /// <summary>The other nodes of a cluster that is to be formed. Once it is, the data directory knows better.</summary>
    public IReadOnlyList<string> Peers { get; init; } = [];

    /// <summary>Whether <see cref="Peers"/> are nodes of a cluster that runs, which an empty directory joins; else they form a new one together.</summary>
    public bool Joins { get; init; }

    /// <summary>What fails as a whole with this node, such as a rack or a hall; null leaves it as it is on record.</summary>
    public string? Zone { get; init; }

    /// <summary>This node's share of the replicas compared with that of other nodes, 1 to 1000; null leaves it as it is on record.</summary>
    public int? Weight { get; init; }

    /// <summary>How long a node is silent before its replicas are rebuilt elsewhere, in ms; zero is never.</summary>
    public long DeadAfterMs { get; init; } = 600_000;

    /// <summary>How many engines the node is to run. Recovery says how many its directory allows.</summary>
    public int Engines { get; init; } = 1;

    /// <summary>The number of partitions of a new cluster, or <see cref="AutoPartitions"/>.</summary>
    public int Partitions { get; init; } = 16;

    /// <summary>How long an automatic split is announced. That leaves time to replace a node by adding its successor first.</summary>
    public long SplitAfterMs { get; init; } = 3_600_000;

    /// <summary>The number of replicas of a partition of a new cluster.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>What decides a key's slot in a new cluster.</summary>
    public PartitionBy PartitionBy { get; init; } = PartitionBy.Key;

    /// <summary>Which of the settings of a new cluster somebody gave, by the names of their flags: what a formed one does not take is told.</summary>
    public IReadOnlyCollection<string> Given { get; init; } = [];

    /// <summary>The longest value of a new cluster, in bytes.</summary>
    public int MaxValueBytes { get; init; } = Limits.DefaultMaxValueBytes;

    /// <summary>The longest reply, in bytes. Only tests lower it, and then on all nodes: it decides how entries are applied.</summary>
    public int MaxReplyBytes { get; init; } = Limits.MaxReplyBytes;

    /// <summary>The bytes of values that a batch may read and copy. Equal on all nodes, like <see cref="MaxReplyBytes"/>.</summary>
    public int MaxBatchWorkBytes { get; init; } = Keyspace.KeyspaceOptions.DefaultMaxBatchWorkBytes;

    /// <summary>A longer write is proposed in pieces (docs/adr/0052). Only tests lower it.</summary>
    public int MaxEntryBytes { get; init; } = 4 << 20;

    /// <summary>The size of those pieces. Other writes wait behind the few that are in flight.</summary>
    public int PieceBytes { get; init; } = 256 << 10;

    /// <summary>
    /// A longer request or reply travels between nodes in pieces. That costs its receiver a copy, but other frames can pass it, and its
    /// sender needs no copy of a shared array.
    /// </summary>
    public int MaxWholeBytes { get; init; } = Math.Min(17 << 20, SharedArrays.MinBytes);

    /// <summary>Once the results of the writes that have passed a slow forwarded one take this much, the partition may free them.</summary>
    public int ReleaseBytes { get; init; } = 1 << 20;

    /// <summary>The most memory that keyspaces may take before keys are evicted or writes are refused, in bytes; zero is no bound.</summary>
    public long MaxMemoryBytes { get; init; }

    /// <summary>The size of the keys that the node's machine or container can hold, whatever its limit is; zero if unknown.</summary>
    public long KeyCapacityBytes { get; init; }

    /// <summary>Replaces <see cref="MaxMemoryBytes"/> in a cluster that was founded by nodes of 0.3.0 or earlier.</summary>
    public long? OlderClusterMaxMemoryBytes { get; init; }

    /// <summary>Which keys make room, as far as the policies of all other nodes allow it.</summary>
    public EvictionPolicy EvictionPolicy { get; init; }

    /// <summary>How many keys are compared for each that is evicted.</summary>
    public int EvictionSamples { get; init; } = MemorySettings.DefaultSamples;

    /// <summary>The memory for the cuts of a partition with this many slots. In total, they get an eighth of the memory for keys.</summary>
    public long MaxCutBytesOf(int slots) => Math.Min(
        (256L << 20) * LimitShares.OfSlots(slots),
        MaxMemoryBytes == 0 ? long.MaxValue : (long)((Int128)MaxMemoryBytes / 8 * slots / Slot.Count));

    /// <summary>The bytes of changes that a partition keeps for watches, for each of its <see cref="LimitShares"/>.</summary>
    public long MaxHistoryBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>The limit for the histories of all partitions. Without one, each keeps <see cref="MaxHistoryBytes"/> once.</summary>
    public long? MaxHistoryBytesOfAll { get; init; }

    /// <summary>The most bytes of history in the snapshots of all partitions. It limits what one partition borrows from others.</summary>
    public long MaxStoredHistoryBytes { get; init; } = long.MaxValue;

    /// <summary>What a partition's share is at least, in bytes.</summary>
    public long MinHistoryBytes { get; init; }

    /// <summary>How long a partition keeps a change for watches, in ms of its own time.</summary>
    public ulong HistoryMs { get; init; } = 600_000;

    /// <summary>How long the spaces that are led here keep old revisions, in ms; zero until a client compacts them.</summary>
    public long SpaceHistoryMs { get; init; } = 3_600_000;

    /// <summary>The sizes at which the spaces that are led here refuse puts, by name. The empty name stands for all others.</summary>
    public IReadOnlyDictionary<string, long>? SpaceQuotas { get; init; }

    /// <summary>
    /// Whether leaders here answer reads by their lease instead of a round of messages. Trusts the clocks of all nodes, as far as
    /// <see cref="MaxClockDrift"/>, and all of them to have <see cref="RaftOptions.KeepsLeases"/>.
    /// </summary>
    public bool ReadsByLease { get; init; }

    /// <summary>By how much any node's monotonic clock may run faster than any other's, as a share, 0 to 0.5. Leases are shorter by it.</summary>
    public double MaxClockDrift { get; init; } = 0.05;

    /// <summary>The shortest election timeout, if more than <see cref="RaftOptions.ElectionTicksMin"/>. Leases ignore it.</summary>
    public int ElectionTimeoutMs { get; init; }

    /// <summary>Whether timeouts and windows follow the measured round trips.</summary>
    public bool AdaptsTiming { get; init; } = true;

    /// <summary>How consensus behaves. Each group's log in memory is also bounded by its share of <see cref="MaxLogBytes"/>.</summary>
    public RaftOptions Raft { get; init; } = new();

    /// <summary>The node's memory for data in flight. All its engines and front ends share it.</summary>
    public BufferBudget Budget { get; init; } = new(BufferBudget.AmpleBytes);

    /// <summary>The log that all groups may keep in memory for followers. On disk, they may keep this much more than their data.</summary>
    public long MaxLogBytes { get; init; } = 256L * 1024 * 1024;

    /// <summary>How much a group's log grows, in bytes, before a snapshot is taken. A large state allows more.</summary>
    public long SnapshotLogBytes { get; init; } = 256L * 1024 * 1024;

    /// <summary>Lowers how much of a snapshot is written at a time, so that even a small state changes in between.</summary>
    public int SnapshotStepBytes { get; init; } = int.MaxValue;

    /// <summary>Partitions with no more bytes than this on the disk, all together, are loaded before the engine runs: that takes less time than an election.</summary>
    public long LoadedFirstBytes { get; init; } = 32L * 1024 * 1024;

    /// <summary>
    /// The most stored bytes that all threads load at once, unless single partitions are larger. A partition's log can hold much data
    /// that it deletes later, so a small node loads its partitions one after another.
    /// </summary>
    public long MaxLoadingBytes { get; init; } = long.MaxValue;

    /// <summary>How much of a snapshot one thread parses at a time, when several load a partition together.</summary>
    public int LoadJobBytes { get; init; } = 512 * 1024;

    /// <summary>
    /// Called while the node takes in data that its own limit has not admitted: from its disk, from a snapshot, or far above the limit.
    /// It gets the limit for keys and the bytes that are about to be allocated, on any thread. If they don't fit, it ends the process,
    /// because an entry may be half applied.
    /// </summary>
    public Action<long, long>? CheckMemory { get; init; }

    /// <summary>
    /// How long the log waits at most, in µs, for company before it syncs, while many write; never more than half a sync. Zero is not
    /// at all.
    /// </summary>
    public long MaxCommitDelayMicros { get; init; } = 300;

    /// <summary>
    /// Whether the node has a backup location. Only backups need the elements of a copied or renamed collection in the history. Without
    /// them they read the key again, and may lack points in time.
    /// </summary>
    public bool HasBackups { get; init; } = true;

    /// <summary>The steps, about 20 ns each, after which a long command lets other work run (docs/adr/0052).</summary>
    public int SliceSteps { get; init; } = Keyspace.KeyspaceOptions.DefaultSliceSteps;

    /// <inheritdoc cref="Keyspace.KeyspaceOptions.MinGraphVectors"/>
    public int MinGraphVectors { get; init; } = Keyspace.KeyspaceOptions.DefaultMinGraphVectors;

    /// <summary>See <see cref="Keyspace.KeyspaceOptions.MinCompactedBytes"/>.</summary>
    public long MinCompactedBytes { get; init; } = Keyspace.KeyspaceOptions.DefaultMinCompactedBytes;

    /// <summary>A transaction or a flush with more keys is carried out in waves of about this many keys (docs/adr/0052).</summary>
    public int WaveKeys { get; init; } = 16_384;

    /// <summary>A key without a local replica stays at its leader if copying it costs more than this many bytes (docs/adr/0073).</summary>
    public int MaxFetchCost { get; init; } = 256 << 10;

    /// <summary>The most slots that one move of a resize announces. Requests for all of them wait, even if fewer are given.</summary>
    public int MaxMoveSlots { get; init; } = 512;

    /// <summary>How long a move waits for nodes and proxies to finish their requests for its slots. Safety doesn't depend on it.</summary>
    public long DrainTimeoutMicros { get; init; } = 2_000_000;

    /// <summary>The most requests that may wait for an answer at once.</summary>
    public int MaxPendingRequests { get; init; } = BufferBudget.AmplePendingRequests;

    /// <summary>
    /// How many bytes of requests may wait until a leader is known or has room; what would have to wait beyond is refused. It is exceeded by one
    /// request a partition at most (docs/adr/0072).
    /// </summary>
    public long MaxHeldBytes { get; init; } = 128L * 1024 * 1024;

    /// <summary>
    /// Whether this node forwards writes in sessions of its own, so that it can send them again: without, the outcome of those in flight is
    /// unknown when the connection to their leader breaks.
    /// </summary>
    public bool ForwardsInSessions { get; init; } = true;

    /// <summary>How often the replicas of a partition that changes compare their states at most, in µs.</summary>
    public long CompareMicros { get; init; } = 5_000_000;

    /// <summary>The highest feature level that this node lets its cluster go to (<see cref="FeatureLevels"/>).</summary>
    public uint MaxFeatureLevel { get; init; } = FeatureLevels.Newest;

    /// <summary>Whether other nodes and proxies have to prove that they are it. Else there can be no users: whoever passes for a node needs none.</summary>
    public bool ProvesPeers { get; init; }

    /// <summary>Whether the node accepts no peers once it has users, and so may have users while it is alone.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>How long a node with an empty directory holds requests, so that a cluster that it belonged to can reach it first.</summary>
    public long FirstStartDelayMicros { get; init; }

    /// <summary>Whether the delay applies although the directory is not empty, because the previous start ended during its delay.</summary>
    public bool RepeatsFirstStart { get; init; }

    /// <summary>Called on any thread when a replica skips a damaged entry of 0.4.0.</summary>
    public Action<PartitionId, LogIndex>? OnDamagedEntry { get; init; }

    /// <summary>Called with the reason when a leader can't read entries for a follower from its disk.</summary>
    public Action<GroupId, string>? OnUnreadableLog { get; init; }

    /// <inheritdoc cref="Api.NodeView.SentinelPort"/>
    public int SentinelPort { get; init; }

    /// <summary>Whether the operator has set <see cref="Engine.ReplicaPort"/>.</summary>
    public bool IsReplicaPortChosen { get; init; }

    /// <inheritdoc cref="Api.NodeView.EtcdPorts"/>
    public IReadOnlyList<(string Space, int Port)> EtcdPorts { get; init; } = [];

    /// <inheritdoc cref="Api.NodeView.ClientPort"/>
    public int ClientPort { get; init; }

    /// <summary>
    /// Whether an idle engine shifts its ticks onto whole seconds of the host's clock. Only for nodes that share a process: if one could
    /// fail alone, the election timeouts of the others would coincide more often.
    /// </summary>
    public bool AlignsIdleTicks { get; init; }

    /// <summary>The program's version, for status.</summary>
    public string Version { get; init; } = "0.0.0";

    /// <summary>
    /// Between what was heard and the <see cref="Engine.Tick"/> after it no more ticks are counted, however often the time is told: the process may
    /// have stood still before it read what was sent meanwhile, and who was heard so late must not seem to have been silent for as long.
    /// So a follower promises its leader all of the shortest election timeout but these and the tick under way, and leases lean on that.
    /// </summary>
    internal const int MaxTicksWithinInputs = 2;

    /// <summary>The longest result that fits into the budget, if that is below <see cref="MaxReplyBytes"/>; otherwise 0.</summary>
    internal int ResultLimit => Budget.MaxReplyBytes < MaxReplyBytes ? (int)Budget.MaxReplyBytes : 0;

    /// <summary>The budget that other nodes must respect; 0 if the fixed limits come first.</summary>
    internal long ReportedBudgetBytes => ResultLimit == 0 ? 0 : Budget.Bytes;

    /// <summary>Returns the cluster's number of partitions, or zero while that is unknown. A running engine sets it.</summary>
    internal Func<int>? CountPartitions { get; init; }

    /// <summary>The engines that own partitions, and so share what replicas need. The others only serve connections.</summary>
    internal int PartitionEngines => Engines > 1 && CountPartitions?.Invoke() is > 0 and int count ? Math.Min(Engines, count) : Engines;

    /// <summary>One engine's share of the budget for replication.</summary>
    internal long ReplicationBytes => Budget.Replication.LimitBytes / PartitionEngines;

    /// <summary>The unit in which the memory of log entries is allocated and counted. Only a budget below 3 MiB makes it smaller.</summary>
    internal int LogBlockBytes =>
        1 << BitOperations.Log2((ulong)Math.Clamp(Budget.Replication.LimitBytes / 16, 512, EntryBlockPool.DefaultBlockBytes));

    /// <summary>The limit for keys that the node starts with. An older cluster keeps the limit that its data has grown under.</summary>
    internal long MaxMemoryBytesIn(ClusterMap map) =>
        map.FoundingLevel == 0 ? OlderClusterMaxMemoryBytes ?? MaxMemoryBytes : MaxMemoryBytes;

    /// <summary>One engine's share of the budget for log entries. Each of its groups needs at least two blocks.</summary>
    internal long LogBudgetOf(int groups) => Math.Max(ReplicationBytes, groups * 2L * LogBlockBytes);

    /// <summary>The largest piece of a snapshot to send. Each of so many groups may have one in flight to each of four followers.</summary>
    internal int MaxSnapshotPieceBytesOf(int groups) => (int)Math.Clamp(ReplicationBytes / groups / 4, 16 << 10, int.MaxValue);

    /// <summary>How consensus behaves in one of so many groups.</summary>
    internal RaftOptions RaftOptionsOfOne(uint groups)
    {
        int promised = Raft.ElectionTicksMin - MaxTicksWithinInputs - 1;
        int lease = (int)(promised / (1 + MaxClockDrift));
        return Raft with
        {
#if !SHIPPING
            Bugs = Bugs,
#endif
            MaxLogBytes = Math.Min(Raft.MaxLogBytes, MaxLogBytes / groups),
            MinLogBytes = Math.Min(Raft.MinLogBytes, LogBudgetOf((int)groups) / 4 / groups),
            LeaseReads = ReadsByLease,
            LeaseMarginTicks = Raft.ElectionTicksMin - lease,
        };
    }

    /// <summary>The longest history of a partition with so many <see cref="LimitShares"/>.</summary>
    internal long MaxHistoryBytesOf(int shares) =>
        MaxHistoryBytesOfAll is null ? MaxHistoryBytes : long.CreateSaturating((Int128)MaxHistoryBytes * shares);

    /// <summary>The guaranteed history of a partition with this many slots.</summary>
    internal long HistoryShareOf(int slots) => MaxHistoryBytesOfAll is { } all
        ? Math.Min(MaxHistoryBytesOf(LimitShares.OfSlots(slots)), Math.Max(MinHistoryBytes, (long)((Int128)all * slots / Slot.Count)))
        : MaxHistoryBytes;

    /// <summary>What the states of all partitions are built with.</summary>
    internal KeyspaceOptions KeyspaceOptions(ClusterMap map, ClusterSettings formed) => new()
    {
#if !SHIPPING
        Bugs = Bugs,
#endif
        HashSeed = map.HashSeed,

        // Part of what the log means, so it must not follow the map, which gains partitions.
        LimitShares = LimitShares.Of((int)formed.Partitions),
        SliceSteps = SliceSteps,
        MinGraphVectors = MinGraphVectors,
        MinCompactedBytes = MinCompactedBytes,
        MaxValueBytes = (int)formed.MaxValueBytes,
        MaxReplyBytes = MaxReplyBytes,
        ReadResultLimit = ResultLimit,
        MaxBatchWorkBytes = MaxBatchWorkBytes,
        MaxHistoryBytes = HistoryShareOf(ClusterMaps.MaxSlotsPerPartition(map)),
        HistoryMs = HistoryMs,
    };

    /// <summary>The same of a keyspace to try things out in. What they did is read from its history, so that keeps all edits.</summary>
    internal KeyspaceOptions ScratchOptions(ClusterMap map, int maxValueBytes) => KeyspaceOptions(map, new() { Partitions = 1 }) with
    {
        MaxValueBytes = maxValueBytes,
        MaxHistoryBytes = long.MaxValue,
        HistoryMs = ulong.MaxValue,
        IsScratch = true,
    };

    /// <summary>The flag that makes this node fail on purpose, for all to see; null is none.</summary>
    public string? FailsOnPurpose { get; init; }

#if SHIPPING
    internal PlantedBugs Bugs { get; } = PlantedBugs.None;
#else
    /// <summary>Bugs that the simulator plants.</summary>
    public PlantedBugs Bugs { get; init; } = PlantedBugs.None;
#endif

    /// <summary>Added to the engine's time in ms, this gives Unix time: for status alone.</summary>
    public long UnixOffsetMs { get; init; }
}
