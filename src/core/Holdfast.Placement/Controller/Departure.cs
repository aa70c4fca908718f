using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>Whether nodes may leave. It is asked before they are marked as leaving, so that none waits half empty for ever.</summary>
public static class Departure
{
    /// <summary>Why these nodes can't leave, in words; null when they can. Nodes that are leaving already go first.</summary>
    public static string? Refusal(PlacementRecord record, IReadOnlyCollection<NodeId> leaving)
    {
        var dead = record.Wish.Nodes.Where(node => node.Dead).Select(node => node.Id).ToHashSet();
        int staying = record.Nodes.Select(node => node.Node)
            .Count(node => !node.Leaving && !dead.Contains(node.Id) && !leaving.Contains(node.Id));
        int copies = PlacementPlanner.Copies(Math.Max(1, staying), record.Replicas, record.Wish.Partitions);
        int lacking = copies - staying;
        return lacking <= 0 ? null : $"needs {Plural.Of(lacking, "more node")} to keep {Plural.Of(copies, "replica")} per partition";
    }
}
