using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Startup;

/// <summary>What the keyspaces of a node are loaded with. It is taken from the manifest before the start is counted, and then stays as it is.</summary>
internal sealed class KeyspaceShape(Manifest manifest, EngineOptions options)
{
    private readonly KeyspaceOptions? _options = manifest.Map is { } map ? options.KeyspaceOptions(map, (int)manifest.Formation.Settings.MaxValueBytes) : null;
    private readonly long _maxMemoryBytes = manifest.Map is null ? options.MaxMemoryBytes : options.MaxMemoryBytesIn(manifest.Map);

    /// <summary>Their limits and hasher.</summary>
    public KeyspaceOptions Options => _options ?? throw Invariant.Unreachable("a partition has data only once the map is on record");

    /// <summary>How much of their histories they keep, in bytes.</summary>
    public long HistoryBytes { get; } = UnwatchedMark.IsIn(manifest) ? WatchInterest.UnwatchedBytes : long.MaxValue;

    /// <inheritdoc cref="EngineOptions.CheckMemory"/>
    public void CheckMemory(long comingBytes) => options.CheckMemory?.Invoke(_maxMemoryBytes, comingBytes);
}
