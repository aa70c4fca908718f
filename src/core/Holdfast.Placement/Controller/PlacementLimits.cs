namespace Holdfast.Placement;

/// <summary>What the controller may do at once, and how long it waits. Limits count what was ordered and hasn't ended.</summary>
public sealed record PlacementLimits
{
    /// <summary>Whether no move begins. Those under way end.</summary>
    public bool Paused { get; init; }

    /// <summary>Whether a partition may get an even number of replicas, which depends on the feature level.</summary>
    public bool AllowsEvenCounts { get; init; } = true;

    /// <summary>The copies that a node receives at once.</summary>
    public int CopiesIn { get; init; } = 2;

    /// <summary>The copies that a node sends at once.</summary>
    public int CopiesOut { get; init; } = 2;

    /// <summary>A node that is silent for longer isn't relied on.</summary>
    public long SilentMillis { get; init; } = 10_000;

    /// <summary>The replicas of a node that is silent for longer are rebuilt elsewhere; never with the highest number.</summary>
    public long DeadMillis { get; init; } = 600_000;

    /// <summary>A copy that makes no progress for longer is given up.</summary>
    public long StillMillis { get; init; } = 120_000;
}
