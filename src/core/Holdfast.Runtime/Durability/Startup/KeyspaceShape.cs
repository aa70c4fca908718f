using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Startup;

/// <summary>What keyspaces are loaded with. It is a copy, because the manifest changes while other threads load.</summary>
internal sealed class KeyspaceShape(Manifest manifest, EngineOptions options)
{
    private readonly KeyspaceOptions? _options = manifest.Map is { } map ? options.KeyspaceOptions(map, manifest.Formation.Settings) : null;

    /// <summary>Their limits and hasher.</summary>
    public KeyspaceOptions Options => _options ?? throw Invariant.Unreachable("a partition has data only once the map is on record");

    /// <summary>How much of their histories they keep, in bytes.</summary>
    public long HistoryBytes { get; init; } = manifest.Map is not null && UnwatchedMark.IsIn(manifest)
        ? WatchInterest.UnwatchedBytes * LimitShares.OfSlots(ClusterMaps.MaxSlotsPerPartition(manifest.Map))
        : long.MaxValue;

    /// <summary>The node's limit for keys; zero if it has none.</summary>
    public long MaxMemoryBytes { get; init; } = manifest.Map is null ? options.MaxMemoryBytes : options.MaxMemoryBytesIn(manifest.Map);

    /// <inheritdoc cref="EngineOptions.CheckMemory"/>
    public void CheckMemory(long comingBytes) => options.CheckMemory?.Invoke(MaxMemoryBytes, comingBytes);
}
