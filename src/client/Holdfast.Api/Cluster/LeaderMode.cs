namespace Holdfast.Api;

/// <summary>Where the leaders of partitions should be. The numbers are stored in the cluster map.</summary>
public enum LeaderMode
{
    /// <summary>Gathered while that makes the traffic cheaper, and spread otherwise.</summary>
    Auto = 0,

    /// <summary>Always spread evenly over the nodes.</summary>
    Spread = 1,

    /// <summary>Always gathered on as few nodes as possible.</summary>
    Together = 2,
}

/// <summary>Where the leaders of partitions are placed.</summary>
/// <param name="Mode">What the operator chose.</param>
/// <param name="GatheredAt">The node that leaders gather on while it is up; null while they are spread.</param>
public sealed record LeadersView(LeaderMode Mode, uint? GatheredAt);
