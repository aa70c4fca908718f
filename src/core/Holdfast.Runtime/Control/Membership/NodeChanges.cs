using System.Globalization;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>What follows from a wish of an operator: it is on record already, it is refused, or there is a map to be recorded.</summary>
internal readonly record struct WishResult(FaultCode Fault, string Detail, ClusterMap? Next, bool HasToWait = false)
{
    /// <summary>The newest map is as wished.</summary>
    public static WishResult Done => default;

    /// <summary>It can't be said yet.</summary>
    public static WishResult Wait => new(FaultCode.None, "", null, HasToWait: true);

    /// <summary>Refused, with the reason in words.</summary>
    public static WishResult Refused(FaultCode fault, FormattableString detail) => new(fault, detail.ToString(CultureInfo.InvariantCulture), null);

    /// <summary>To be recorded.</summary>
    public static WishResult Record(ClusterMap next) => new(FaultCode.None, "", next);
}

/// <summary>Turns an operator's request to add, drain or remove a node into a change of the cluster map.</summary>
internal static class NodeChanges
{
    private const int MostOfSchedule = 128;

    /// <summary>What follows from a wish.</summary>
    public static WishResult Apply(PlacementChange change, ClusterMap map, Formation formation, uint level, long clusterMs)
    {
        ClusterMap next = ClusterMaps.After(map, formation);
        if (change.Kind is PlacementChangeKind.Pause or PlacementChangeKind.Resume)
        {
            bool isPaused = change.Kind == PlacementChangeKind.Pause;
            next.IsPaused = isPaused;
            return Recorded(change.Kind, node: null, isNew: map.IsPaused != isPaused);
        }

        if (change.Kind == PlacementChangeKind.NameCluster)
        {
            return ClusterNames.Apply(change, next);
        }

        if (change.Kind == PlacementChangeKind.ChangeReplicas)
        {
            return ReplicaChanges.Apply(change, next, formation, level, clusterMs);
        }

        if (change.Kind == PlacementChangeKind.RaiseValueLimit)
        {
            return ValueLimits.Raise(change.MaxValueBytes, next, formation);
        }

        if (change.Kind == PlacementChangeKind.ScheduleBackups)
        {
            return Schedule(change.Backups ?? "", next);
        }

        if (change.Kind == PlacementChangeKind.BeginRestore)
        {
            return RestoreRecords.Begin(change.Restore, next);
        }

        if (change.Kind == PlacementChangeKind.EndRestore)
        {
            return RestoreRecords.End(change.Restore, next);
        }

        if (change.Kind == PlacementChangeKind.PlaceLeaders)
        {
            return change.Leaders is { } mode && Enum.IsDefined(mode)
                ? LeaderGathering.Pin(mode, next)
                : WishResult.Refused(FaultCode.BadRequest, $"the leader mode must be auto, spread or together");
        }

        if (change.Weight is < 1 or > PlacementNode.MaxWeight)
        {
            return WishResult.Refused(FaultCode.BadRequest, $"the weight must be between 1 and {PlacementNode.MaxWeight}");
        }

        if (change.Kind == PlacementChangeKind.AddNode)
        {
            return Add(change, next, clusterMs);
        }

        if (next.Nodes.FirstOrDefault(known => known.Member.Id == change.Node) is not { } node)
        {
            return WishResult.Refused(FaultCode.NotFound, $"there is no node {change.Node}");
        }

        if (node.Standing == NodeStanding.Left)
        {
            return change.Kind == PlacementChangeKind.RemoveNode ? WishResult.Done : WishResult.Refused(FaultCode.NotFound, $"node {change.Node} was removed");
        }

        switch (change.Kind)
        {
            case PlacementChangeKind.RemoveNode or PlacementChangeKind.DrainNode:
                return Leave(change, next, formation, node, level, clusterMs);
            case PlacementChangeKind.KeepNode:
                bool wasLeaving = node.Standing != NodeStanding.Stays || node.IsReplaced;
                node.Standing = NodeStanding.Stays;
                node.IsReplaced = false;
                OperationLog.CallOff(next, node.Member.Id, clusterMs);
                return Recorded(change.Kind, change.Node, wasLeaving);
            case PlacementChangeKind.ReplaceNode:
                bool isNew = !node.IsReplaced && OperationLog.Find(next, change.Kind, change.Node) is not { FinishedMs: 0 };
                node.IsReplaced = true;
                return Recorded(change.Kind, change.Node, isNew);
            case PlacementChangeKind.UpdateNode:
                string zone = change.Zone ?? node.Zone;
                uint weight = (uint?)change.Weight ?? node.Weight;
                bool differs = (zone, weight) != (node.Zone, node.Weight);
                (node.Zone, node.Weight) = (zone, weight);
                return Recorded(change.Kind, change.Node, differs);
            default:
                return WishResult.Refused(FaultCode.BadRequest,
                    $"this version does not support the requested change to node {change.Node}");
        }

        WishResult Recorded(PlacementChangeKind kind, uint? node, bool isNew)
        {
            if (!isNew)
            {
                return WishResult.Done;
            }

            OperationLog.Begin(next, kind, node, clusterMs);
            return WishResult.Record(next);
        }
    }

    /// <summary>The node that an address belongs to; null when there is none.</summary>
    public static uint? FindByAddress(ClusterMap map, Formation formation, string address) => ClusterNodes.Of(map, formation)
        .FirstOrDefault(node => node.Standing != NodeStanding.Left && NodeAddress.Of(node.Member.Address) == NodeAddress.Of(address))?.Member.Id;

    private static WishResult Schedule(string backups, ClusterMap next)
    {
        if (backups.Length > MostOfSchedule)
        {
            return WishResult.Refused(FaultCode.BadRequest, $"the backup schedule must have at most {MostOfSchedule} characters");
        }

        if (backups == next.Backups)
        {
            return WishResult.Done;
        }

        next.Backups = backups;
        return WishResult.Record(next);
    }

    private static WishResult Add(PlacementChange change, ClusterMap next, long clusterMs)
    {
        if (change.Address is not { Length: > 0 } address)
        {
            return WishResult.Refused(FaultCode.BadRequest, $"specify the address of the new node as HOST:PORT");
        }

        NodeRecord? same = next.Nodes.FirstOrDefault(node => node.Standing != NodeStanding.Left && NodeAddress.Of(node.Member.Address) == NodeAddress.Of(address));
        if (same is not null)
        {
            return change.Node is null || change.Node == same.Member.Id
                ? WishResult.Done
                : WishResult.Refused(FaultCode.BadRequest, $"node {same.Member.Id} already uses the address {address}");
        }

        // Ids are never used again, also not those of nodes that left.
        uint id = change.Node ?? next.Nodes.Max(node => node.Member.Id) + 1;
        if (next.Nodes.Any(node => node.Member.Id == id))
        {
            return WishResult.Refused(FaultCode.BadRequest,
                $"id {id} belongs to a current or former node; omit the id to let the cluster choose one");
        }

        next.Nodes.Insert(next.Nodes.Count(node => node.Member.Id < id), new NodeRecord
        {
            Member = new Member { Id = id, Address = address },
            Zone = change.Zone ?? "",
            Weight = (uint)(change.Weight ?? 1),
        });
        OperationLog.Begin(next, change.Kind, id, clusterMs);
        return WishResult.Record(next);
    }

    private static WishResult Leave(
        PlacementChange change, ClusterMap next, Formation formation, NodeRecord node, uint level, long clusterMs)
    {
        NodeStanding standing = change.Kind == PlacementChangeKind.RemoveNode ? NodeStanding.Leaves : NodeStanding.Drains;
        if (node.Standing == standing && (change.Replicas is null || change.Replicas == next.Replicas))
        {
            return WishResult.Done;
        }

        if (change.Replicas is { } wanted && ReplicaChanges.SetReplicas(wanted, next, level, clusterMs) is { } invalid)
        {
            return invalid;
        }

        PlacementRecord record = PlacementRecords.Of(next, formation);
        if (Departure.Refusal(record, [new NodeId(node.Member.Id)], isExact: change.Replicas is not null) is { } refusal)
        {
            return WishResult.Refused(
                FaultCode.NotEnoughNodes,
                $"without node {node.Member.Id} the cluster {refusal}; add a node first, or lower the replica count with --replicas");
        }

        // Nobody has joined in its name: there is nothing to move.
        node.Standing = node.Member.Incarnation == 0 ? NodeStanding.Left : standing;
        OperationLog.CallOff(next, node.Member.Id, clusterMs);
        OperationLog.Begin(next, change.Kind, node.Member.Id, clusterMs);
        return WishResult.Record(next);
    }
}
