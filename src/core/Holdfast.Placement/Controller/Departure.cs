using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>Whether nodes may leave. It is asked before they are marked as leaving, so that none waits half empty for ever.</summary>
public static class Departure
{
    /// <summary>Why these nodes can't leave, in words; null when they can. Nodes that are leaving already go first.</summary>
    /// <param name="record">The record, with the wanted count that applies afterward.</param>
    /// <param name="leaving">The nodes.</param>
    /// <param name="isExact">Whether the remaining nodes must allow the full wanted count, because the request names it.</param>
    public static string? Refusal(PlacementRecord record, IReadOnlyCollection<NodeId> leaving, bool isExact = false)
    {
        var dead = record.Wish.Nodes.Where(node => node.Dead).Select(node => node.Id).ToHashSet();
        int staying = record.Nodes.Select(node => node.Node)
            .Count(node => !node.Leaving && !dead.Contains(node.Id) && !leaving.Contains(node.Id));
        int current = Math.Max(record.Placement.Max(held => held.Count), record.Wish.Partitions.Max(planned => planned.Count));
        int copies = isExact ? record.Replicas : ReplicaCount.Minimum(current, record.Replicas);
        int lacking = copies - staying;
        return lacking <= 0 ? null : $"needs {Plural.Of(lacking, "more node")} to keep {Plural.Of(copies, "replica")} per partition";
    }
}
