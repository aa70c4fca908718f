using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

/// <summary>Records to begin with.</summary>
internal static class Records
{
    /// <summary>The record of a new cluster, as its host makes it: where its partitions are, and no plan yet.</summary>
    public static PlacementRecord New(IReadOnlyList<NodeId> nodes, IReadOnlyList<IReadOnlyList<NodeId>> placement, int replicas) => new(
        replicas,
        [.. nodes.Select(node => new RecordedNode(new PlacementNode(node), 0))],
        [.. placement.Select(held => held.Select(node => new ReplicaId(node, 0)).ToArray())],
        LastGeneration: 0,
        new PlacementWish(0, [], replicas, placement),
        [],
        []);
}
