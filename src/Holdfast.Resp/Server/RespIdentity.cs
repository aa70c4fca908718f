using Holdfast.Api;

namespace Holdfast.Resp;

/// <summary>What INFO and CONFIG say of the process.</summary>
public sealed record RespIdentity
{
    /// <summary>A random id of this run of the process, 40 hexadecimal digits.</summary>
    public required string RunId { get; init; }

    /// <summary>The port that clients connect to.</summary>
    public required int Port { get; init; }

    /// <summary>The memory of its keys; null for a proxy, which has none.</summary>
    public IMemoryControl? Memory { get; init; }

    /// <summary>The most connections; zero is unknown.</summary>
    public int MaxClients { get; init; } = 30_000;

    /// <summary>Whether keyspace notifications start with the event names of earlier versions.</summary>
    public bool LegacyEventNames { get; init; }

    /// <summary>The master names that SENTINEL MASTERS lists.</summary>
    public IReadOnlyList<string> MasterNames { get; init; } = ["mymaster"];

    /// <summary>The limit and policy of <see cref="Memory"/>.</summary>
    public MemorySettings MemorySettings => Memory?.MemorySettings ?? new(MaxBytes: 0, EvictionPolicy.NoEviction, MemorySettings.DefaultSamples);
}
