namespace Holdfast.Api;

/// <summary>How much memory a node gives its keys, and what it does when they have it all.</summary>
/// <param name="MaxBytes">The most bytes for keys and values; zero is no limit.</param>
/// <param name="Policy">Which keys are evicted.</param>
/// <param name="Samples">How many keys are compared for each that is evicted.</param>
public readonly record struct MemorySettings(long MaxBytes, EvictionPolicy Policy, int Samples)
{
    /// <summary>As in Redis.</summary>
    public const int DefaultSamples = 5;

    /// <summary>More would hold up the node, and choose hardly better.</summary>
    public const int MaxSamples = 64;
}

/// <summary>The memory of a node's keys, as it is at this moment. For the engine's thread.</summary>
public interface IMemoryControl
{
    /// <summary>What holds on this node. A change lasts until the node stops, and <see cref="SharedSettings"/> override it.</summary>
    MemorySettings MemorySettings { get; set; }

    /// <summary>The bytes that keys and values take.</summary>
    long UsedMemoryBytes { get; }

    /// <summary>How many keys this node has evicted as a leader since it started.</summary>
    long EvictedKeys { get; }

    /// <summary>How many log entries have changed the keys in this node's memory since it started.</summary>
    long AppliedWrites { get; }

    /// <summary>A view of a partition with its current counts of keys, if this engine has a replica of it.</summary>
    PartitionView Recount(PartitionView partition);
}
