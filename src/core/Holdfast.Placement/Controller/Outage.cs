using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>
/// Many nodes that fall silent at once are an outage, or this node is cut off. Copying their replicas would flood the few that are left,
/// so people decide: the nodes come back, or they are removed.
/// </summary>
internal static class Outage
{
    private const int ToleratedPart = 3;

    /// <summary>
    /// What is wrong, in words; null when few nodes are silent. Nodes that leave don't count, and no silent ones without replicas.
    /// </summary>
    public static string? Of(PlacementRecord record, ClusterFacts facts, PlacementLimits limits)
    {
        var holders = record.Placement.SelectMany(replicas => replicas).Select(replica => replica.Node).ToHashSet();
        PlacementNode[] counted = [.. facts.Nodes.Where(node => !node.Leaving && (holders.Contains(node.Id) || facts.IsLive(node.Id)))];
        PlacementNode[] silent = [.. counted.Where(node => facts.SilentMillis(node.Id) >= limits.SilentMillis)];
        if (silent.Length * ToleratedPart > counted.Length)
        {
            return $"{silent.Length} of {counted.Length} nodes are unreachable";
        }

        IGrouping<string?, PlacementNode>? zone = counted
            .Where(node => node.Zone is not null)
            .GroupBy(node => node.Zone)
            .FirstOrDefault(zone => zone.Skip(1).Any() && zone.All(silent.Contains));
        return zone is null ? null : $"all nodes in zone {zone.Key} are unreachable";
    }
}
