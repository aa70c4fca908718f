using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>Turns an operator's request about one partition into a change of the cluster map.</summary>
internal static class PartitionChanges
{
    /// <summary>What follows from a request to place a replica elsewhere, or to have another node lead.</summary>
    public static WishResult Apply(in Request request, ClusterMap map, Formation formation)
    {
        PartitionId partition = request.Partition;
        var from = new NodeId((uint)request.Revision.Value);
        var to = new NodeId((uint)request.Argument);
        PlacementRecord record = PlacementRecords.Of(map, formation);
        IReadOnlyList<NodeId> wish = record.Wish.Partitions[(int)partition.Value];
        NodeId[] unknown = [.. new[] { to, from }.Where(node => record.Nodes.All(known => known.Node.Id != node))];
        if (unknown.Length > 0)
        {
            return WishResult.Refused(FaultCode.BadRequest, $"there is no node {unknown[0]}");
        }

        if (map.IsPaused)
        {
            return WishResult.Refused(FaultCode.BadRequest, $"moves are paused; resume them first");
        }

        // A new plan forgets wishes that it doesn't know, and one is due whenever nodes change.
        if (!record.Wish.Nodes.Select(node => node with { Dead = false }).SequenceEqual(record.Nodes.Select(node => node.Node)))
        {
            return WishResult.Wait;
        }

        if (from == to)
        {
            return !wish.Contains(to) ? WishResult.Refused(FaultCode.BadRequest, $"node {to} has no replica of partition {partition}")
                : LeaderGathering.ModeOf(map) == LeaderMode.Together
                    ? WishResult.Refused(FaultCode.BadRequest,
                        $"the leader mode is 'together', which keeps all leaders on one node; first change the mode to 'auto' or 'spread'")
                : wish[0] == to && LeaderGathering.ModeOf(map) == LeaderMode.Spread ? WishResult.Done
                : Record(record.Preferring(partition, to));
        }

        return wish.Contains(to) && !wish.Contains(from) ? WishResult.Done
            : !wish.Contains(from) ? WishResult.Refused(FaultCode.BadRequest, $"node {from} has no replica of partition {partition}")
            : wish.Contains(to) ? WishResult.Refused(FaultCode.BadRequest, $"node {to} already has a replica of partition {partition}")
            : record.Nodes.Any(node => node.Node.Id == to && node.Node.Leaving) ? WishResult.Refused(FaultCode.BadRequest,
                $"node {to} is being drained or removed, so it can't receive replicas")
            : Record(record.Wanting(partition, from, to));

        WishResult Record(PlacementRecord wished)
        {
            ClusterMap next = ClusterMaps.After(map, formation);
            PlacementRecords.Write(wished, next);
            if (from == to)
            {
                // The traffic would otherwise override the operator's choice of a leader.
                LeaderGathering.Pin(LeaderMode.Spread, next);
            }

            return WishResult.Record(next);
        }
    }
}
