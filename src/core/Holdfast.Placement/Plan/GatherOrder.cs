using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>Ranks nodes so that few of them lead all partitions: a partition is led by the first node that holds a replica of it.</summary>
public static class GatherOrder
{
    /// <summary>The nodes in order. Each holds the most partitions that those before it lack.</summary>
    /// <param name="nodes">The candidates; earlier ones win ties.</param>
    /// <param name="placement">For each partition, the nodes that hold it.</param>
    public static IReadOnlyList<NodeId> Of(IEnumerable<NodeId> nodes, IReadOnlyList<IReadOnlyList<NodeId>> placement)
    {
        List<NodeId> left = [.. nodes];
        List<IReadOnlyList<NodeId>> uncovered = [.. placement];
        List<NodeId> order = [];
        while (left.Count > 0 && uncovered.Count > 0)
        {
            NodeId next = left.MaxBy(node => uncovered.Count(holders => holders.Contains(node)));
            left.Remove(next);
            uncovered.RemoveAll(holders => holders.Contains(next));
            order.Add(next);
        }

        // The rest take over, in this order, when one of the first fails.
        return [.. order, .. left];
    }

    /// <summary>Whether one node holds at least half of the partitions. Otherwise most transactions would still span nodes.</summary>
    public static bool IsWorthwhile(IReadOnlyList<IReadOnlyList<NodeId>> placement) =>
        placement.SelectMany(static holders => holders).CountBy(static node => node).Any(held => 2 * held.Value >= placement.Count);
}
