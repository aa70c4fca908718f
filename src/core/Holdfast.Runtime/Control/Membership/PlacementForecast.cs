using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>What would move if a wish were granted.</summary>
internal static class PlacementForecast
{
    private const string Planned = "planned";

    /// <summary>The operation that a wish would be, with all its moves.</summary>
    /// <param name="change">The wish.</param>
    /// <param name="next">The map that would be recorded.</param>
    /// <param name="map">The newest map.</param>
    /// <param name="formation">Who formed the cluster.</param>
    /// <param name="clusterMs">The time of the cluster.</param>
    public static OperationView Of(PlacementChange change, ClusterMap next, ClusterMap map, Formation formation, long clusterMs)
    {
        NodeId[][] now = HoldersOf(map, formation);
        IReadOnlyList<IReadOnlyList<NodeId>> plan = PlacementAfter(next, map, formation);
        MoveView[] moves = [.. now.SelectMany((held, partition) => MovesOf((uint)partition, held, plan[partition], change.Kind))];
        return new OperationView
        {
            Id = "0",
            Kind = OperationLog.NameOf(change.Kind),
            Node = change.Node ?? next.Nodes.Where(node => node.Member.Address == change.Address).Select(node => (uint?)node.Member.Id).LastOrDefault(),
            State = OperationState.Pending,
            Total = moves.Length,
            Plan = moves,
            Started = DateTimeOffset.FromUnixTimeMilliseconds(clusterMs),
        };
    }

    /// <summary>The nodes that each partition would have if <paramref name="next"/> were recorded.</summary>
    public static IReadOnlyList<IReadOnlyList<NodeId>> PlacementAfter(ClusterMap next, ClusterMap map, Formation formation)
    {
        PlacementRecord after = PlacementRecords.Of(next, formation);

        // A new node is planned for as if it had joined.
        IEnumerable<PlacementNode> added = next.Nodes
            .Where(node => node.Member.Incarnation == 0 && node.Standing == NodeStanding.Stays)
            .Select(node => new PlacementNode(new NodeId(node.Member.Id), node.Zone.Length > 0 ? node.Zone : null, (int)node.Weight));
        return PlacementPlanner.Of(
            [.. after.Nodes.Select(node => node.Node), .. added], after.Replicas, HoldersOf(map, formation), after.ActivePartitions);
    }

    private static NodeId[][] HoldersOf(ClusterMap map, Formation formation) =>
        [.. PlacementRecords.Of(map, formation).Placement.Select(replicas => replicas.Select(replica => replica.Node).ToArray())];

    private static IEnumerable<MoveView> MovesOf(uint partition, NodeId[] held, IReadOnlyList<NodeId> planned, PlacementChangeKind kind)
    {
        uint?[] from = [.. held.Except(planned).Select(node => (uint?)node.Value)];
        uint?[] to = [.. planned.Except(held).Select(node => (uint?)node.Value)];
        string reason = OperationLog.NameOf(planned.Count > held.Length ? MoveReason.Repair
            : kind is PlacementChangeKind.RemoveNode or PlacementChangeKind.DrainNode ? MoveReason.Drain : MoveReason.Balance);
        return Enumerable.Range(0, Math.Max(from.Length, to.Length))
            .Select(i => new MoveView(partition, from.ElementAtOrDefault(i), to.ElementAtOrDefault(i), reason, Planned, Stage: Planned));
    }
}
