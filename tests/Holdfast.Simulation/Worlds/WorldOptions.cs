using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>What a world is made of.</summary>
public sealed record WorldOptions
{
    /// <summary>The nodes that form the cluster; null: three or five, as the seed has it.</summary>
    public int? Nodes { get; init; }

    /// <summary>Further nodes, which join while the world runs.</summary>
    public int SpareNodes { get; init; }

    /// <summary>Proxies, which hold no data; clients ask them as often as nodes.</summary>
    public int Proxies { get; init; }

    /// <summary>The partitions of the cluster. With resizes, the most that it starts with.</summary>
    public int Partitions { get; init; } = 4;

    /// <summary>Whether an operator keeps splitting and merging the cluster.</summary>
    public bool HasResizes { get; init; }

    /// <summary>Whether a second cluster is the standby of the first. The run then has clients of its own, and no others.</summary>
    public bool HasStandby { get; init; }

    /// <summary>Whether the run has no faults at all, so that resizes must cause no errors.</summary>
    public bool IsHealthy { get; init; }

    /// <summary>The most engines of a node. Each start draws how many it runs.</summary>
    public int MostEngines { get; init; } = 1;

    /// <summary>Whether nodes load their partitions while they run, and take up to seconds for that; else before.</summary>
    public bool LoadsSlowly { get; init; }

    /// <summary>
    /// Whether round trips take up to 100 ms, and each process draws its timeouts and its read mode. Otherwise timeouts are fixed.
    /// </summary>
    public bool HasMixedTiming { get; init; }

    /// <summary>Whether clients work with lists, sets, sorted sets and hashes for the most part; else with strings alone.</summary>
    public bool HasCollections { get; init; }

    /// <summary>Whether further clients fight for a lock.</summary>
    public bool HasLocks { get; init; }

    /// <summary>Whether further clients work with streams.</summary>
    public bool HasStreams { get; init; }

    /// <summary>Whether further clients use an etcd keyspace.</summary>
    public bool HasEtcd { get; init; }

    /// <summary>Whether further clients send pipelines, over the Redis protocol and the native one.</summary>
    public bool HasPipelines { get; init; }

    /// <summary>Whether further clients WATCH absent keys that others create and delete.</summary>
    public bool HasClaims { get; init; }

    /// <summary>Whether further clients write indexed keys and query them.</summary>
    public bool HasSearch { get; init; }

    /// <summary>Whether the clients send mostly batches, and all at the same moments, so that transactions are merged.</summary>
    public bool HasBursts { get; init; }

    /// <summary>Whether nodes have little memory and evict keys, and clients use them as a cache.</summary>
    public bool HasEviction { get; init; }

    /// <summary>Whether the nodes have <see cref="SmallLimits"/>, and further clients send transactions that exceed them.</summary>
    public bool HasSmallLimits { get; init; }

    /// <summary>Which keys they evict then; null: as the seed has it.</summary>
    public EvictionPolicy? Policy { get; init; }

    /// <summary>How much faster or slower than the world a node's clock may run, as a share.</summary>
    public double MaxClockDrift { get; init; } = 0.001;

    /// <summary>The size of each disk in bytes.</summary>
    public long DiskBytes { get; init; } = 1L << 30;

    /// <summary>The bug planted in every node.</summary>
    public PlantedBug Bug { get; init; }

    /// <summary>How many of the last events are kept to be shown with a violation.</summary>
    public int TraceCapacity { get; init; } = 200;

    /// <summary>The kinds of faults, where they aren't the usual ones: for whoever runs the seed again.</summary>
    public IReadOnlyCollection<FaultKind> Faults { get; init; } = [];

    /// <summary>The arguments of the simulator's command that ask for such a world, each after a space.</summary>
    internal string Arguments =>
        $"{(Bug == PlantedBug.None ? "" : $" --plant {Bug}")}{(HasCollections ? " --types all" : "")}{(HasLocks ? " --locks yes" : "")}{(HasEviction ? " --eviction yes" : "")}"
        + (HasSmallLimits ? " --limits small" : "")
        + (HasEtcd ? " --etcd yes" : "")
        + (HasClaims ? " --claims yes" : "")
        + (HasSearch ? " --search yes" : "")
        + (HasResizes ? " --resizes yes" : "")
        + (HasStandby ? " --standby yes" : "")
        + (IsHealthy ? " --faults none" : "")
        + (HasBursts ? " --bursts yes" : "")
        + (HasMixedTiming ? " --timing mixed" : "")
        + $"{(HasStreams ? " --streams yes" : "")}{(HasPipelines ? " --pipelines yes" : "")}{(LoadsSlowly ? " --loading yes" : "")}"
        + $"{(MostEngines == 1 ? "" : $" --engines {MostEngines}")}{(Proxies == 0 ? "" : $" --proxies {Proxies}")}{(Faults.Count == 0 ? "" : $" --faults {string.Join(',', Faults)}")}";
}
