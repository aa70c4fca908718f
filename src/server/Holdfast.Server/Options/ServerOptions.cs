using System.Collections.ObjectModel;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Storage;

namespace Holdfast.Server;

/// <summary>How <c>holdfast server</c> runs one node. Ranges are checked by whoever makes it.</summary>
public sealed record ServerOptions : FrontOptions
{
    /// <summary>The node's id, unique in its cluster; null is that of its directory, and for an empty one what the cluster says that it joins, or else zero.</summary>
    public uint? Id { get; init; }

    /// <summary>Whether <see cref="FrontOptions.Peers"/> are nodes of a cluster that runs, which an empty directory joins; else they form a new one together.</summary>
    public bool Joins { get; init; }

    /// <summary>What fails as a whole with this node, such as a rack; null leaves it as the cluster has it.</summary>
    public string? Zone { get; init; }

    /// <summary>The node's share of the replicas compared with that of others, 1 to 1000; null leaves it as the cluster has it.</summary>
    public int? Weight { get; init; }

    /// <summary>How long a node is silent before its replicas are rebuilt elsewhere; null is never.</summary>
    public TimeSpan? DeadAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The directory of the node's data.</summary>
    public required string Data { get; init; }

    /// <summary>The files of a Redis that the node replaces.</summary>
    public RedisFileOptions RedisFiles { get; init; } = new();

    /// <summary>Reads those files at the first start; null refuses to start on them.</summary>
    public RedisImporter? RedisImporter { get; init; }

    /// <summary>If set, the node serves only clients with this secret, and no peers. It stores no users.</summary>
    internal string? PrivateSecret { get; init; }

    /// <summary>The number of partitions of a new cluster, 1 to 1,024; null lets it follow the number of nodes.</summary>
    public int? Partitions { get; init; }

    /// <summary>The number of replicas of a partition, odd.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>How many replicas besides the leader a Redis configuration requires for a write.</summary>
    public int MinReplicasToWrite { get; init; }

    /// <summary>Whether the node is about to form a new cluster, so that its settings decide the cluster's.</summary>
    internal bool CreatesCluster => !Joins && !File.Exists(Path.Combine(Data, ManifestStore.FileName));

    /// <summary>What of a key decides its partition.</summary>
    public PartitionBy PartitionBy { get; init; }

    /// <summary>Which settings of a new cluster somebody gave, by the names of their flags: a formed one does not take them, and says so.</summary>
    public IReadOnlyCollection<string> Given { get; init; } = [];

    /// <summary>Warnings about the configuration, which the node logs when it starts.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The number of engines, at least 1; null lets the node choose by its cores.</summary>
    public int? Engines { get; init; }

    /// <summary>How a leader makes sure that it still leads before it answers a read.</summary>
    public ReadMode ReadMode { get; init; }

    /// <summary>By how many percent any node's clock may run faster than any other's, 0 to 50: leases are shorter by it.</summary>
    public int MaxClockDriftPercent { get; init; } = 5;

    /// <summary>The heartbeat interval and the election timeout.</summary>
    public TimingOptions Timing { get; init; } = TimingOptions.Default;

    /// <summary>Whether writes are synced to disk before they are acknowledged.</summary>
    public bool Fsync { get; init; } = true;

    /// <summary>The file that says how the disk fails on purpose, for tests alone; null is a disk that does its best.</summary>
    public string? DiskFaults { get; init; }

    /// <summary>The most memory for keys and values in bytes; null sets no bound, or leaves it to <see cref="IsMaxMemoryAuto"/>.</summary>
    public long? MaxMemoryBytes { get; init; }

    /// <summary>Whether <see cref="MaxMemoryBytes"/> is derived from the memory limit of the process, if it has one.</summary>
    public bool IsMaxMemoryAuto { get; init; }

    /// <summary>Replaces a derived <see cref="MaxMemoryBytes"/> in a cluster that was created before 0.4.0.</summary>
    internal long? OlderClusterMaxMemoryBytes { get; init; }

    /// <summary>Which keys make room when memory is full.</summary>
    public EvictionPolicy EvictionPolicy { get; init; }

    /// <summary>How many keys are compared for each that is evicted.</summary>
    public int EvictionSamples { get; init; } = MemorySettings.DefaultSamples;

    /// <summary>How much of its changes each partition keeps for watches; null is what suits <see cref="MaxMemoryBytes"/> and the disk.</summary>
    public WatchHistory? WatchHistory { get; init; }

    /// <summary>The longest value of a new cluster in bytes, at most 64 MiB.</summary>
    public int MaxValueBytes { get; init; } = Api.Limits.DefaultMaxValueBytes;

    /// <summary>The highest feature level that the cluster may go to; null sets no bound.</summary>
    public int? MaxFeatureLevel { get; init; }

    /// <summary>
    /// The port for cluster-aware Redis clients; 0 is none; null is <see cref="Port"/> + 10000, unless that exceeds 65535 or is taken.
    /// There is none in a cluster partitioned by the first level.
    /// </summary>
    public int? RespClusterPort { get; init; }

    /// <summary>The port that SENTINEL REPLICAS lists; 0 is none; null is the Sentinel port + 10000, if that is available.</summary>
    public int? SentinelReplicaPort { get; init; }

    /// <summary>The ports at which clients reach additional ports of the node, by the ports that it listens on.</summary>
    public IReadOnlyDictionary<int, int> AdvertisedPorts { get; init; } = ReadOnlyDictionary<int, int>.Empty;

    /// <summary>How long etcd keyspaces keep old revisions; null until a client compacts them.</summary>
    public TimeSpan? EtcdHistory { get; init; } = DefaultEtcdHistory;

    /// <summary>The sizes at which etcd keyspaces refuse puts, by name. The empty name stands for all others.</summary>
    public IReadOnlyDictionary<string, long> EtcdQuotas { get; init; } = ReadOnlyDictionary<string, long>.Empty;

    /// <summary>The default of <see cref="EtcdHistory"/>.</summary>
    public static TimeSpan DefaultEtcdHistory => TimeSpan.FromHours(1);
}

/// <summary>How a leader makes sure that it still leads before it answers a read (Ongaro §6.4).</summary>
public enum ReadMode
{
    /// <summary>A round to a majority, shared by all waiting reads.</summary>
    ReadIndex,

    /// <summary>A lease, which trusts that clocks keep their pace, and go on while a machine stands still.</summary>
    Lease,
}
