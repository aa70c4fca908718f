using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>The map of group 0 as the placement controller sees it, and back.</summary>
internal static class PlacementRecords
{
    /// <summary>What a map has on record of the placement.</summary>
    public static PlacementRecord Of(ClusterMap map, Formation formation)
    {
        int replicas = ClusterNodes.WantedReplicas(map, formation);
        ReplicaId[][] placement = [.. map.Partitions.Select(partition => partition.Replicas.Select(replica => new ReplicaId(replica)).ToArray())];
        return new PlacementRecord(
            replicas,
            [.. ClusterNodes.Of(map, formation).Where(ClusterNodes.TakesPart).Select(NodeOf)],
            placement,
            map.LastGeneration,
            map.Wish is { } wish ? WishOf(wish) : new PlacementWish(0, [], replicas, [.. placement.Select(held => held.Select(replica => replica.Node).ToArray())]),
            [.. map.Moves.Select(MoveOf)],
            [.. map.Setbacks.Select(setback => new Setback(new PartitionId(setback.Partition), (int)setback.Failures, setback.RetryMs))])
        {
            ActivePartitions = (int?)map.Resize?.To,
        };
    }

    /// <summary>Writes a record into the map that it is to be part of.</summary>
    public static void Write(PlacementRecord record, ClusterMap map)
    {
        for (int i = 0; i < map.Partitions.Count; i++)
        {
            map.Partitions[i].Replicas.Clear();
            map.Partitions[i].Replicas.Add(record.Placement[i].Select(replica => replica.Value));
        }

        map.LastGeneration = record.LastGeneration;
        map.Wish = WishOf(record.Wish);
        map.Moves.Clear();
        map.Moves.Add(record.Moves.Select(MoveOf));
        map.Setbacks.Clear();
        map.Setbacks.Add(record.Setbacks.Select(setback => new PartitionSetback { Partition = setback.Partition.Value, Failures = (uint)setback.Failures, RetryMs = setback.RetryMillis }));
    }

    private static RecordedNode NodeOf(NodeRecord node) => new(
        new PlacementNode(new NodeId(node.Member.Id), ZoneOf(node.Zone), (int)node.Weight, Leaving: node.Standing != NodeStanding.Stays), node.FirstGeneration);

    private static string? ZoneOf(string zone) => zone.Length > 0 ? zone : null;

    private static PlacementWish WishOf(WishedPlacement wish) => new(
        wish.Version,
        [.. wish.Nodes.Select(node => new PlacementNode(new NodeId(node.Id), ZoneOf(node.Zone), (int)node.Weight, node.IsLeaving, node.IsDead))],
        (int)wish.Replicas,
        [.. wish.Partitions.Select(partition => partition.Nodes.Select(node => new NodeId(node)).ToArray())]);

    private static WishedPlacement WishOf(PlacementWish wish) => new()
    {
        Version = wish.Version,
        Nodes =
        {
            wish.Nodes.Select(node => new PlannedNode { Id = node.Id.Value, Zone = node.Zone ?? "", Weight = (uint)node.Weight, IsLeaving = node.Leaving, IsDead = node.Dead }),
        },
        Replicas = (uint)wish.Replicas,
        Partitions = { wish.Partitions.Select(nodes => new WishedPartition { Nodes = { nodes.Select(node => node.Value) } }) },
    };

    private static Move MoveOf(OrderedMove move) => new(
        new PartitionId(move.Partition),
        [.. move.Copies.Select(copy => new ReplicaId(copy))],
        move.HasReplaces ? new ReplicaId(move.Replaces) : null,
        (MoveReason)move.Reason,
        move.OrderedMs);

    private static OrderedMove MoveOf(Move move)
    {
        var ordered = new OrderedMove
        {
            Partition = move.Partition.Value,
            Copies = { move.Copies.Select(copy => copy.Value) },
            Reason = (uint)move.Reason,
            OrderedMs = move.OrderedMillis,
        };
        if (move.Replaces is { } replaced)
        {
            ordered.Replaces = replaced.Value;
        }

        return ordered;
    }
}
