using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Changes the wanted number of replicas. The placement controller then adds or drops them, and an operation shows the progress.
/// </summary>
internal static class ReplicaChanges
{
    /// <summary>Applies an operator's request to the next map.</summary>
    public static WishResult Apply(PlacementChange change, ClusterMap next, Formation formation, uint level, long clusterMs)
    {
        if (change.Replicas is not { } wanted)
        {
            return WishResult.Refused(FaultCode.BadRequest, $"specify the number of replicas");
        }

        if (wanted == next.Replicas)
        {
            return WishResult.Done;
        }

        bool isRaised = wanted > next.Replicas;
        if (SetReplicas(wanted, next, level, clusterMs) is { } invalid)
        {
            return invalid;
        }

        // A node may be leaving only because the count was lowered. It would keep its replicas forever.
        PlacementRecord record = PlacementRecords.Of(next, formation);
        bool isNodeLeaving = record.Nodes.Any(node => node.Node.Leaving
            && record.Placement.Any(held => held.Any(replica => replica.Node == node.Node.Id)));
        if (isRaised && isNodeLeaving && Departure.Refusal(record, []) is { } refusal)
        {
            return WishResult.Refused(FaultCode.NotEnoughNodes,
                $"without the nodes that are being drained or removed the cluster {refusal}; wait for them, or add a node first");
        }

        if (level >= FeatureLevels.ReplicaChanges)
        {
            OperationLog.Begin(next, change.Kind, node: null, clusterMs);
        }

        return WishResult.Record(next);
    }

    /// <summary>Refuses a higher count if the added replicas would not fit into the nodes' memory; otherwise null.</summary>
    public static WishResult? RefuseIfFull(ClusterMap next, ClusterMap map, Formation formation, ClusterView view)
    {
        IReadOnlyList<IReadOnlyList<NodeId>> plan = PlacementForecast.PlacementAfter(next, map, formation);
        IEnumerable<double> bytes = view.Partitions.Take(plan.Count).Select(static partition => (double)partition.Bytes);
        return MemoryFit.FindFullNode(view, bytes, partition => plan[partition].Select(static node => node.Value)) is { } full
            ? WishResult.Refused(FaultCode.BadRequest, $"with {next.Replicas} replicas, {full}; raise it, delete keys, or add nodes")
            : null;
    }

    /// <summary>Writes the wanted count into the next map. Returns the refusal if the count is invalid.</summary>
    public static WishResult? SetReplicas(int wanted, ClusterMap next, uint level, long clusterMs)
    {
        if (wanted is < 1 or > ReplicaCount.Max || wanted % 2 == 0)
        {
            return WishResult.Refused(FaultCode.BadRequest, $"the number of replicas must be odd, from 1 to {ReplicaCount.Max}");
        }

        if (wanted == next.Replicas)
        {
            return null;
        }

        if (level >= FeatureLevels.ReplicaChanges && !next.FormerReplicas.Contains(next.Replicas))
        {
            next.FormerReplicas.Add(next.Replicas);
        }

        next.Replicas = (uint)wanted;
        OperationLog.CallOff(next, PlacementChangeKind.ChangeReplicas, clusterMs);
        return null;
    }

    /// <summary>How many replicas still have to be added or dropped. A new one counts until it votes.</summary>
    public static int CountPending(ClusterMap map)
    {
        int target = ClusterNodes.PossibleReplicas(map.Nodes, (int)map.Replicas);
        return map.Partitions.Sum(partition => Math.Abs(target - partition.Replicas.Count))
            + map.Moves.Where(move => !move.HasReplaces).Sum(move => move.Copies.Count);
    }
}
