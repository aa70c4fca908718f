using System.Text.Json.Serialization;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Where front ends read what a node knows of its cluster. Thread-safe.</summary>
public interface IClusterViewSource
{
    /// <summary>The latest view, at most some 100 ms old. Immutable.</summary>
    ClusterView Current { get; }

    /// <summary>
    /// The view for the request path, which doesn't make the node build views more often. It is up to a second old, but its active feature
    /// level is as new as that of <see cref="Current"/>.
    /// </summary>
    ClusterView Latest => Current;
}

/// <summary>What a node knows of its cluster at a moment: its own replicas for certain, the rest as last heard.</summary>
public sealed record ClusterView
{
    /// <summary>The cluster's id in lower-case hexadecimal; null until formed.</summary>
    public string? Id { get; init; }

    /// <summary>What people call it; null while nobody named it.</summary>
    public string? Name { get; init; }

    /// <summary>What it is for, such as <c>production</c>; null while nobody said.</summary>
    public string? Label { get; init; }

    /// <summary>The schedule of backups as it is on record; null for the usual one.</summary>
    public string? Backups { get; init; }

    /// <summary>Whether leaders are gathered or spread.</summary>
    public LeadersView Leaders { get; init; } = new(LeaderMode.Auto, null);

    /// <summary>The longest value that the cluster accepts; 0 until it has formed.</summary>
    public int MaxValueBytes { get; init; }

    /// <summary>The largest reply that the maker of this view and all nodes can buffer; 0 if the fixed limits come first.</summary>
    [JsonIgnore]
    public int ReplyLimit { get; init; }

    /// <summary>How the backups stand; null while no node takes any.</summary>
    public BackupView? Backup { get; init; }

    /// <summary>The status of a standby; null for a primary, and while no node reports it.</summary>
    public StandbyView? Standby { get; init; }

    /// <summary>The unfinished restores, the newest last. Clients see them as problems.</summary>
    [JsonIgnore]
    public IReadOnlyList<UnfinishedRestore> Restores { get; init; } = [];

    /// <summary>Increases when a recovery from quorum loss starts a new history.</summary>
    public required ulong Epoch { get; init; }

    /// <summary>The program's version.</summary>
    public required string Version { get; init; }

    /// <summary>The node that made this view; null until it has an id.</summary>
    public uint? Self { get; init; }

    /// <summary>The number of replicas that a partition should have: the wanted count, as far as the nodes allow.</summary>
    public required int Replicas { get; init; }

    /// <summary>The number of replicas that the operator wants.</summary>
    public int WantedReplicas { get; init; }

    /// <summary>The fewest voting replicas that a partition has; null if there are no partitions yet.</summary>
    public int? FewestReplicas { get; init; }

    /// <summary>How many more nodes may fail now, whichever they are, before a partition or the system group loses its quorum.</summary>
    public int ToleratedFailures { get; init; }

    /// <summary>How keys map to slots: <c>key</c> or <c>first-level</c>.</summary>
    public required string PartitionBy { get; init; }

    /// <summary>What the node still waits for before it is ready; null when ready.</summary>
    public string? WaitingFor { get; init; }

    /// <summary>Whether the node waits only for lost groups or for copies of other nodes' replicas, and can serve some partition.</summary>
    [JsonIgnore]
    public bool IsPartlyReady { get; init; }

    /// <summary>Whether that node is still loading partitions from its disk.</summary>
    [JsonIgnore]
    public bool IsLoading => Nodes.Any(node => node.Id == Self && node.Loading > 0);

    /// <summary>Which formats the nodes may write; null until the node knows its cluster.</summary>
    public FeatureLevelView? FeatureLevel { get; init; }

    /// <summary>By how much the clock of the node that made the view differs from that of most nodes, in ms: positive when it is ahead. Null for a proxy.</summary>
    public long? ClockSkewMs { get; init; }

    /// <summary>How often that node began to lead a partition since it started.</summary>
    public long LeadershipsBegun { get; init; }

    /// <summary>How often that node started an election in a partition. Transfers of leadership don't count.</summary>
    public long ElectionsStarted { get; init; }

    /// <summary>That node's election timeout and round-trip times, for its metrics and its log. Null for a proxy.</summary>
    [JsonIgnore]
    public TimingView? Timing { get; init; }

    /// <summary>The system group.</summary>
    public required SystemView System { get; init; }

    /// <summary>What is wrong.</summary>
    public required IReadOnlyList<ProblemView> Problems { get; init; }

    /// <summary>Advice for operators that doesn't indicate a problem.</summary>
    public IReadOnlyList<HintView> Hints { get; init; } = [];

    /// <summary>The nodes by id.</summary>
    public required IReadOnlyList<NodeView> Nodes { get; init; }

    /// <summary>The partitions by id.</summary>
    public required IReadOnlyList<PartitionView> Partitions { get; init; }

    /// <summary>The number of partitions that own slots, which is the count that operators see.</summary>
    [JsonIgnore]
    public int ActivePartitions => Partitions.Count(static partition => !partition.IsIdle);

    /// <summary>Whether the cluster splits automatically when it grows. Otherwise the number of partitions is pinned.</summary>
    public bool AutoPartitions { get; init; }

    /// <summary>The owners of the slots; null until the node knows its cluster.</summary>
    [JsonIgnore]
    public SlotLayout? Layout { get; init; }

    /// <summary>The resize in progress, or else the last one; null if there never was one.</summary>
    [JsonIgnore]
    public ResizeView? Resize { get; init; }

    /// <summary>Where replicas go; null until the node knows its cluster.</summary>
    public PlacementView? Placement { get; init; }

    /// <summary>What the cluster had to do lately, by spans from the shortest on.</summary>
    public IReadOnlyList<LoadSpan> Load { get; init; } = [];

    /// <summary>What happened lately, the newest first.</summary>
    public IReadOnlyList<ClusterEvent> Events { get; init; } = [];

    /// <summary>Whether all is well, some redundancy or partitions are missing, or no partition can be served.</summary>
    public ClusterHealth Health => Partitions.All(p => p.IsIdle || p.State == PartitionState.NoLeader)
        ? ClusterHealth.Unavailable
        : Problems.Count > 0 || Partitions.Any(p => p.State != PartitionState.Ok) ? ClusterHealth.Degraded : ClusterHealth.Ok;
}

/// <summary>How the backups of a cluster stand.</summary>
/// <param name="Until">All that was acknowledged before can be restored; null before the first backup is whole.</param>
/// <param name="Checked">When a backup was last read back and found whole; null before that.</param>
public sealed record BackupView(DateTimeOffset? Until, DateTimeOffset? Checked)
{
    /// <summary>When changes were lost that no new full backup has replaced yet; null while the backups have no such gap.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? GapSince { get; init; }

    /// <summary>Why none can be taken; null when they can. Nodes tell it as a problem.</summary>
    [JsonIgnore]
    public string? Problem { get; init; }

    /// <summary>Whether an operator paused the schedule. Nodes report that as a problem, too.</summary>
    [JsonIgnore]
    public bool IsPaused { get; init; }

    /// <summary>Whether the node takes no backups itself, and only reports that no other node does.</summary>
    [JsonIgnore]
    public bool IsStandby { get; init; }
}

/// <summary>The health of a cluster.</summary>
public enum ClusterHealth
{
    /// <summary>All partitions have a leader and all their replicas.</summary>
    Ok,

    /// <summary>It serves, with less redundancy or not everywhere.</summary>
    Degraded,

    /// <summary>No partition has a leader.</summary>
    Unavailable,
}

/// <summary>The system group as a node knows it.</summary>
/// <param name="Leader">The node that leads it, when known.</param>
/// <param name="Term">Its term.</param>
/// <param name="Voters">The nodes that vote in it.</param>
public sealed record SystemView(uint? Leader, ulong Term, IReadOnlyList<uint> Voters);

/// <summary>The cluster's feature level: it rises by itself once all nodes support the next, and never falls.</summary>
/// <param name="Active">The level.</param>
/// <param name="Newest">The highest that this node's program knows.</param>
/// <param name="HeldBackBy">The nodes that keep the cluster from it.</param>
public sealed record FeatureLevelView(uint Active, uint Newest, IReadOnlyList<LevelHoldView> HeldBackBy);

/// <summary>A node that keeps its cluster from a feature level.</summary>
/// <param name="Node">The node.</param>
/// <param name="Supports">The highest level that it can take part in now.</param>
/// <param name="Why">What it does that holds the cluster back, for a person, such as <c>runs an older version</c>.</param>
public sealed record LevelHoldView(uint Node, uint Supports, string Why);

/// <summary>Something that is wrong, and what to do.</summary>
/// <param name="Code">A stable name, such as <c>disk-full</c>.</param>
/// <param name="Since">When it began.</param>
/// <param name="What">What is wrong, for a person.</param>
/// <param name="Do">What to do about it.</param>
public sealed record ProblemView(string Code, DateTimeOffset Since, string What, string Do)
{
    /// <summary>The node that it is about; null when it is about more than one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public uint? Node { get; init; }

    /// <summary>Whether that node refuses writes because of it, though it takes reads and deletes.</summary>
    [JsonIgnore]
    public bool RefusesWrites { get; init; }
}

/// <summary>Advice for an operator. Unlike a problem, it doesn't affect the cluster's health.</summary>
/// <param name="Code">A stable name: <c>split-planned</c> or <c>merge-suggested</c>.</param>
/// <param name="What">The upcoming change, or the possible improvement.</param>
/// <param name="Do">The suggested action.</param>
public sealed record HintView(string Code, string What, string Do);

/// <summary>Whether a node takes part.</summary>
public enum NodeState
{
    /// <summary>It was heard from lately.</summary>
    Up,

    /// <summary>It was not.</summary>
    Down,

    /// <summary>It is joining.</summary>
    Joining,

    /// <summary>Its replicas are moving away.</summary>
    Draining,

    /// <summary>It left.</summary>
    Removed,
}

/// <summary>The state of a node's disk.</summary>
public enum DiskState
{
    /// <summary>It works.</summary>
    Ok,

    /// <summary>Syncs take far longer than on the peers.</summary>
    Slow,

    /// <summary>A write or sync failed; the node takes no part until it is restarted.</summary>
    Failed,

    /// <summary>Writes are refused until there is space.</summary>
    Full,
}

/// <summary>A node's disk.</summary>
/// <param name="State">Its state.</param>
/// <param name="FreeBytes">The bytes free.</param>
/// <param name="FsyncP99Us">The 99th percentile of recent log syncs in µs.</param>
public sealed record DiskView(DiskState State, long FreeBytes, long FsyncP99Us)
{
    /// <summary>Its size; zero when not known.</summary>
    public long TotalBytes { get; init; }

    /// <summary>How often the log was synced since the start. Of the node that made the view; the metrics tell it.</summary>
    [JsonIgnore]
    public long Syncs { get; init; }

    /// <summary>How long that took together, in µs.</summary>
    [JsonIgnore]
    public long SyncMicros { get; init; }
}

/// <summary>A node as last heard of.</summary>
public sealed record NodeView
{
    /// <summary>Its id.</summary>
    public required uint Id { get; init; }

    /// <summary>The address that it is reached at.</summary>
    public required string Address { get; init; }

    /// <summary>Whether it takes part.</summary>
    public required NodeState State { get; init; }

    /// <summary>Its zone, when it has one.</summary>
    public string? Zone { get; init; }

    /// <summary>Its weight in placement.</summary>
    public required double Weight { get; init; }

    /// <summary>The version of its program, when heard.</summary>
    public string? Version { get; init; }

    /// <summary>How many groups of partitions it leads.</summary>
    public required int Leaders { get; init; }

    /// <summary>How many partitions it holds a replica of.</summary>
    public required int Replicas { get; init; }

    /// <summary>How many of them it is still loading from its disk, after a start.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Loading { get; init; }

    /// <summary>The memory that its keys and values take.</summary>
    public required long MemoryBytes { get; init; }

    /// <summary>The most that they may take; zero is no bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long MaxMemoryBytes { get; init; }

    /// <summary>Its <c>--maxmemory-policy</c>; null for <c>noeviction</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? MaxmemoryPolicy { get; init; }

    /// <summary>How many keys it has evicted as a leader since it started.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long EvictedKeys { get; init; }

    /// <summary>Whether keys are evicted when its memory is full, so that no write is refused.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MakesRoom { get; init; }

    /// <summary>How many engines it runs, each on a thread of its own; null is one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Engines { get; init; }

    /// <summary>Its disk.</summary>
    public required DiskView Disk { get; init; }

    /// <summary>How long ago it was heard from, in ms; null when never.</summary>
    public long? LastSeenMs { get; init; }

    /// <summary>How many reads and writes a second it is asked for; null when not known.</summary>
    public double? Operations { get; init; }

    /// <summary>
    /// Its port for cluster-aware Redis clients; zero is none; null while it did not say, which leaves the default. CLUSTER tells
    /// it; the nodes of HTTP have the contract's fields alone.
    /// </summary>
    [JsonIgnore]
    public int? RespClusterPort { get; init; }

    /// <summary>Its port for Sentinel clients; zero is none.</summary>
    [JsonIgnore]
    public int SentinelPort { get; init; }

    /// <summary>The port at which Sentinel clients find it as a replica; zero if they use its main port.</summary>
    [JsonIgnore]
    public int ReplicaPort { get; init; }

    /// <summary>The ports that it has opened for etcd keyspaces.</summary>
    [JsonIgnore]
    public IReadOnlyList<(string Space, int Port)> EtcdPorts { get; init; } = [];

    /// <summary>Its main port, if its address has a port for peers only; otherwise zero.</summary>
    [JsonIgnore]
    public int ClientPort { get; init; }
}

/// <summary>The state of a partition.</summary>
public enum PartitionState
{
    /// <summary>It has a leader, and all its replicas keep up.</summary>
    Ok,

    /// <summary>No leader is known.</summary>
    NoLeader,

    /// <summary>A replica is down or far behind.</summary>
    UnderReplicated,

    /// <summary>A replica is moving.</summary>
    Moving,
}

/// <summary>What a replica is in its group.</summary>
public enum ReplicaRole
{
    /// <summary>It leads.</summary>
    Leader,

    /// <summary>It follows.</summary>
    Follower,

    /// <summary>It stands for election.</summary>
    Candidate,

    /// <summary>It follows without a vote.</summary>
    Learner,
}

/// <summary>How a replica does.</summary>
public enum ReplicaState
{
    /// <summary>It keeps up.</summary>
    Ok,

    /// <summary>It is behind and catching up.</summary>
    CatchingUp,

    /// <summary>It was found damaged and takes no part.</summary>
    Quarantined,

    /// <summary>Its node was not heard from.</summary>
    Down,
}

/// <summary>One replica of a partition.</summary>
/// <param name="Node">The node that holds it.</param>
/// <param name="Role">What it is in its group.</param>
/// <param name="Match">The last index known to be on its disk.</param>
/// <param name="Applied">The last index known to be applied there.</param>
/// <param name="Lag">How many entries it is behind the leader's commit.</param>
/// <param name="State">How it does.</param>
public sealed record ReplicaView(uint Node, ReplicaRole Role, ulong Match, ulong Applied, ulong Lag, ReplicaState State);
