using Holdfast.Api;

namespace Holdfast.Client;

/// <summary>What <c>GET /v1/cluster</c> says. States are the words of the HTTP API, so that a newer node's words survive.</summary>
public sealed record ClusterInfo
{
    /// <summary>The cluster's id; null until formed.</summary>
    public string? Id { get; init; }

    /// <summary>What people call it; null while nobody named it.</summary>
    public string? Name { get; init; }

    /// <summary>What it is for, such as <c>production</c>; null while nobody said.</summary>
    public string? Label { get; init; }

    /// <summary>Increases when a recovery from quorum loss starts a new history.</summary>
    public ulong Epoch { get; init; }

    /// <summary>The version of the program that answered.</summary>
    public string? Version { get; init; }

    /// <summary>The number of partitions that own slots; zero until the node knows its cluster.</summary>
    public int Partitions { get; init; }

    /// <summary>Whether the cluster splits automatically when it grows.</summary>
    public bool AutoPartitions { get; init; }

    /// <summary>Advice for operators that doesn't indicate a problem; null from older servers.</summary>
    public IReadOnlyList<HintView>? Hints { get; init; }

    /// <summary>The resize in progress, or else the last one; null if there never was one.</summary>
    public ResizeView? Resize { get; init; }

    /// <summary>The number of replicas that a partition should have: the wanted count, as far as the nodes allow.</summary>
    public int Replicas { get; init; }

    /// <summary>The number of replicas that the operator wants; null from older servers.</summary>
    public int? WantedReplicas { get; init; }

    /// <summary>How many more nodes may fail now without an outage; null from older servers.</summary>
    public int? ToleratedFailures { get; init; }

    /// <summary>How keys map to slots: <c>key</c> or <c>first-level</c>.</summary>
    public string? PartitionBy { get; init; }

    /// <summary><c>ok</c>, <c>degraded</c> or <c>unavailable</c>.</summary>
    public string? Health { get; init; }

    /// <summary>What is wrong.</summary>
    public IReadOnlyList<ProblemInfo> Problems { get; init; } = [];

    /// <summary>The system group, when known.</summary>
    public SystemInfo? System { get; init; }

    /// <summary>Which formats the nodes may write; null from versions that don't say.</summary>
    public FeatureLevelInfo? FeatureLevel { get; init; }

    /// <summary>Whether leaders are gathered or spread; null from older servers.</summary>
    public LeadersInfo? Leaders { get; init; }

    /// <summary>How the backups stand; null while no node takes any.</summary>
    public BackupInfo? Backup { get; init; }

    /// <summary>The status of a standby; null if the cluster accepts writes.</summary>
    public StandbyInfo? Standby { get; init; }

    /// <summary>What a new node has to be started with so that the others hear it; null from versions that don't say.</summary>
    public JoiningInfo? Joining { get; init; }
}

/// <summary>Where the leaders of partitions are placed.</summary>
public sealed class LeadersInfo
{
    /// <summary><c>auto</c>, <c>spread</c> or <c>together</c>.</summary>
    public string? Mode { get; init; }

    /// <summary>The node that leaders gather on while it is up; null while they are spread.</summary>
    public uint? GatheredAt { get; init; }
}

/// <summary>The status of a cluster that follows another.</summary>
public sealed class StandbyInfo
{
    /// <summary><c>connecting</c>, <c>copying</c>, <c>following</c>, <c>failing</c>, <c>diverged</c> or <c>taking-over</c>.</summary>
    public string? State { get; init; }

    /// <summary>The endpoints of its primary, separated by commas.</summary>
    public string? Primary { get; init; }

    /// <summary>It has all writes that the primary acknowledged before this time; null while it has no complete copy.</summary>
    public DateTimeOffset? DataUntil { get; init; }

    /// <summary>The age of <see cref="DataUntil"/> in ms.</summary>
    public long? LagMs { get; init; }

    /// <summary>Why it is failing or has diverged.</summary>
    public string? Problem { get; init; }
}

/// <summary>What a new node or a proxy has to be started with so that the node that answered hears it.</summary>
/// <param name="Tls">How it speaks TLS: <c>off</c>, <c>allow</c> or <c>require</c>.</param>
/// <param name="Authority">Whether certificates are checked by <c>--tls-ca</c>.</param>
/// <param name="PeerCertificate">The name for <c>--peer-certificate</c>; null where none is needed.</param>
/// <param name="ClusterSecret">Whether there is a secret to prove.</param>
public sealed record JoiningInfo(string Tls, bool Authority, string? PeerCertificate, bool ClusterSecret)
{
    /// <summary>Further arguments for a node's command line: the backup location and the memory limit. Null if there are none.</summary>
    public IReadOnlyList<string>? Flags { get; init; }
}

/// <summary>How the backups of a cluster stand.</summary>
/// <param name="Until">All that was acknowledged before can be restored; null before the first backup is whole.</param>
/// <param name="Checked">When a backup was last read back and found whole; null before that.</param>
public sealed record BackupInfo(DateTimeOffset? Until, DateTimeOffset? Checked)
{
    /// <summary>When changes were lost that no new full backup has replaced yet; null while the backups have no such gap.</summary>
    public DateTimeOffset? GapSince { get; init; }
}

/// <summary>The cluster's feature level: it rises by itself once all nodes support the next, and never falls.</summary>
/// <param name="Active">The level.</param>
/// <param name="Newest">The highest that the program that answered knows.</param>
/// <param name="HeldBackBy">The nodes that keep the cluster from it.</param>
public sealed record FeatureLevelInfo(uint Active, uint Newest, IReadOnlyList<LevelHoldInfo> HeldBackBy);

/// <summary>A node that keeps its cluster from a feature level.</summary>
/// <param name="Node">The node.</param>
/// <param name="Supports">The highest level that it can take part in now.</param>
/// <param name="Why">What it does that holds the cluster back.</param>
public sealed record LevelHoldInfo(uint Node, uint Supports, string Why);

/// <summary>Something that is wrong, and what to do.</summary>
/// <param name="Code">A stable name.</param>
/// <param name="Since">When it began.</param>
/// <param name="What">What is wrong.</param>
/// <param name="Do">What to do about it.</param>
public sealed record ProblemInfo(string Code, DateTimeOffset? Since, string What, string? Do);

/// <summary>The system group.</summary>
/// <param name="Leader">The node that leads it, when known.</param>
/// <param name="Term">Its term.</param>
/// <param name="Voters">The nodes that vote in it.</param>
public sealed record SystemInfo(uint? Leader, ulong Term, IReadOnlyList<uint> Voters);

/// <summary>The nodes, as <c>GET /v1/cluster/nodes</c> wraps them.</summary>
/// <param name="Nodes">The nodes.</param>
internal sealed record NodeList(IReadOnlyList<NodeInfo> Nodes);

/// <summary>A node.</summary>
public sealed record NodeInfo
{
    /// <summary>Its id.</summary>
    public required uint Id { get; init; }

    /// <summary>Where it is reached.</summary>
    public required string Address { get; init; }

    /// <summary><c>up</c>, <c>down</c>, <c>joining</c>, <c>draining</c> or <c>removed</c>.</summary>
    public required string State { get; init; }

    /// <summary>Its zone, when it has one.</summary>
    public string? Zone { get; init; }

    /// <summary>Its weight in placement.</summary>
    public double Weight { get; init; }

    /// <summary>The version of its program, when known.</summary>
    public string? Version { get; init; }

    /// <summary>How many partitions it leads.</summary>
    public int Leaders { get; init; }

    /// <summary>How many partitions it holds a replica of.</summary>
    public int Replicas { get; init; }

    /// <summary>The memory that its keys and values take, in bytes.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>The most that they may take, in bytes; zero is no bound.</summary>
    public long MaxMemoryBytes { get; init; }

    /// <summary>Which keys it evicts at that limit, such as <c>allkeys-lru</c>; null when none.</summary>
    public string? MaxmemoryPolicy { get; init; }

    /// <summary>How many keys it has evicted as a leader since it started.</summary>
    public long EvictedKeys { get; init; }

    /// <summary>Its disk, when known.</summary>
    public DiskInfo? Disk { get; init; }

    /// <summary>How long ago it was heard from, in ms; null when never.</summary>
    public long? LastSeenMs { get; init; }
}

/// <summary>A node's disk.</summary>
/// <param name="State"><c>ok</c>, <c>slow</c>, <c>failed</c> or <c>full</c>.</param>
/// <param name="FreeBytes">The bytes free.</param>
/// <param name="FsyncP99Us">The 99th percentile of recent log syncs in µs.</param>
public sealed record DiskInfo(string State, long FreeBytes, long FsyncP99Us);

/// <summary>The partitions, as <c>GET /v1/cluster/partitions</c> wraps them.</summary>
/// <param name="Partitions">The partitions.</param>
internal sealed record PartitionList(IReadOnlyList<PartitionInfo> Partitions);

/// <summary>A partition.</summary>
public sealed record PartitionInfo
{
    /// <summary>Its id.</summary>
    public required uint Id { get; init; }

    /// <summary>The first and last slot of each of its ranges, in order. Empty if a resize has left it idle.</summary>
    public IReadOnlyList<int> Slots { get; init; } = [];

    /// <summary>The node that leads it; null when unknown.</summary>
    public uint? Leader { get; init; }

    /// <summary>Its group's term.</summary>
    public ulong Term { get; init; }

    /// <summary>Its group's commit index.</summary>
    public ulong Commit { get; init; }

    /// <summary>The number of its keys.</summary>
    public long Keys { get; init; }

    /// <summary>The bytes of its keys and values.</summary>
    public long Bytes { get; init; }

    /// <summary>How many transactions over partitions it takes part in that are not finished everywhere.</summary>
    public int Transactions { get; init; }

    /// <summary>How many requests wait for keys that such a transaction holds.</summary>
    public int Waiting { get; init; }

    /// <summary><c>ok</c>, <c>no-leader</c>, <c>under-replicated</c> or <c>moving</c>.</summary>
    public required string State { get; init; }

    /// <summary>Its replicas.</summary>
    public IReadOnlyList<ReplicaInfo> Replicas { get; init; } = [];
}

/// <summary>One replica of a partition.</summary>
/// <param name="Node">The node that holds it.</param>
/// <param name="Role"><c>leader</c>, <c>follower</c>, <c>candidate</c> or <c>learner</c>.</param>
/// <param name="Match">The last index known to be on its disk.</param>
/// <param name="Applied">The last index known to be applied there.</param>
/// <param name="Lag">How many entries it is behind.</param>
/// <param name="State"><c>ok</c>, <c>catching-up</c>, <c>quarantined</c> or <c>down</c>.</param>
public sealed record ReplicaInfo(uint Node, string Role, ulong Match, ulong Applied, ulong Lag, string State);
