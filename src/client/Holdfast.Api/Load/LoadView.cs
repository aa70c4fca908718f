namespace Holdfast.Api;

/// <summary>What a cluster had to do over a span of time, as one of its nodes heard of it. Immutable.</summary>
/// <param name="Name">The span, such as <c>15m</c>.</param>
/// <param name="StepMs">The time between two points.</param>
/// <param name="Until">When the step of the last point ends, which may be under way.</param>
/// <param name="Points">The points, the oldest first; null where nothing is known.</param>
public sealed record LoadSpan(string Name, long StepMs, DateTimeOffset Until, IReadOnlyList<LoadPoint?> Points);

/// <summary>What a cluster had to do in one step of time: of the nodes that were heard from in it.</summary>
public sealed record LoadPoint
{
    /// <summary>Reads of keys a second.</summary>
    public required double Reads { get; init; }

    /// <summary>Writes of keys a second.</summary>
    public required double Writes { get; init; }

    /// <summary>The median of the time that they took, in µs; null when there were none.</summary>
    public required long? P50Us { get; init; }

    /// <summary>The 99th percentile.</summary>
    public required long? P99Us { get; init; }

    /// <summary>The memory that keys and values took.</summary>
    public required long MemoryBytes { get; init; }

    /// <summary>The most that they may take; zero is no bound.</summary>
    public required long MaxMemoryBytes { get; init; }

    /// <summary>Keys evicted a second.</summary>
    public double Evictions { get; init; }

    /// <summary>The bytes used on the nodes' disks, by whomever.</summary>
    public required long DiskUsedBytes { get; init; }

    /// <summary>The size of their disks.</summary>
    public required long DiskTotalBytes { get; init; }

    /// <summary>What each node answered, by id.</summary>
    public required IReadOnlyList<NodeRate> Nodes { get; init; }
}

/// <summary>How much a node did.</summary>
/// <param name="Node">The node.</param>
/// <param name="Operations">The reads and writes a second that it was asked for.</param>
public readonly record struct NodeRate(uint Node, float Operations);
