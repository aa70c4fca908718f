using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Rounds of the placement controller. Any node can work out what is decided, to show it; the leader of group 0 has it recorded.
/// </summary>
/// <param name="options">What the node was started with.</param>
/// <param name="observer">What it sees of the cluster.</param>
/// <param name="level">The cluster's feature level.</param>
internal sealed class PlacementRounds(EngineOptions options, ClusterObserver observer, Func<uint> level)
{
    /// <summary>What the controller decides now.</summary>
    /// <param name="map">The newest map.</param>
    /// <param name="formation">Who formed the cluster.</param>
    /// <param name="sinceMicros">Since when this node knows who is silent.</param>
    /// <param name="clusterMs">The time of the cluster.</param>
    public PlacementDecision Decide(ClusterMap map, Formation formation, long sinceMicros, long clusterMs)
    {
        PlacementRecord record = PlacementRecords.Of(map, formation);
        return PlacementController.Decide(
            record, observer.Look(record.Nodes.Select(node => node.Node.Id), map.Partitions.Count, sinceMicros), LimitsOf(map), clusterMs);
    }

    /// <summary>The map that follows on one by what was decided for it and by what nodes say of themselves; null when nothing changes.</summary>
    /// <param name="map">The newest map.</param>
    /// <param name="formation">Who formed the cluster.</param>
    /// <param name="decision">What the controller decided for it.</param>
    /// <param name="canLeave">Whether a node that leaves is a member of no group any more, and group 0 can do without it.</param>
    /// <param name="settingsOf">What a node last reported that it was started with.</param>
    /// <param name="clusterMs">The time of the cluster.</param>
    public static ClusterMap? Next(
        ClusterMap map,
        Formation formation,
        PlacementDecision decision,
        Predicate<NodeId> canLeave,
        Func<NodeId, ReportedSettings> settingsOf,
        long clusterMs)
    {
        ClusterMap next = ClusterMaps.After(map, formation);
        PlacementRecord record = PlacementRecords.Of(next, formation);
        if (decision.Steps.Count > 0)
        {
            PlacementRecords.Write(decision.Steps.Aggregate(record, (known, step) => known.After(step, clusterMs)), next);
        }

        foreach (NodeRecord node in next.Nodes)
        {
            Hear(node, settingsOf(new NodeId(node.Member.Id)));
        }

        NodeRecord? left = next.Nodes.FirstOrDefault(node => node.Standing == NodeStanding.Leaves && canLeave(new NodeId(node.Member.Id)));
        left?.Standing = NodeStanding.Left;
        ChooseSystemVoters(next, record);
        OperationLog.GoOn(next, clusterMs);
        ClusterMap unchanged = map.Clone();
        unchanged.Version = next.Version;
        return next.Equals(unchanged) ? null : next;
    }

    /// <summary>Where replicas go, for people.</summary>
    public PlacementView Describe(ClusterMap map, Formation formation, long sinceMicros, long clusterMs)
    {
        PlacementDecision decision = Decide(map, formation, sinceMicros, clusterMs);
        IReadOnlyList<MoveView> moves = OperationLog.Describe(decision.Moves);
        return new PlacementView(map.IsPaused, decision.Stopped, moves, [.. map.Operations.Select(operation => OperationLog.Describe(map, operation, moves, observer.BytesOf))]);
    }

    private PlacementLimits LimitsOf(ClusterMap map) => new()
    {
        Paused = map.IsPaused,
        AllowsEvenCounts = level() >= FeatureLevels.ReplicaChanges,
        DeadMillis = options.DeadAfterMs > 0 ? options.DeadAfterMs : long.MaxValue,
    };

    /// <summary>What a node was started with counts when it is new: an operator may have said otherwise since.</summary>
    private static void Hear(NodeRecord node, ReportedSettings told)
    {
        node.BufferBudgetBytes = told.BudgetBytes ?? node.BufferBudgetBytes;
        if (told.Address is { } address && address != node.Member.Address)
        {
            // The formation may share the member, so it is copied.
            node.Member = new Member(node.Member) { Address = address };
        }

        if (told.Zone is { } zone && zone != node.ToldZone)
        {
            node.Zone = node.ToldZone = zone;
        }

        if (told.Weight is { } weight && weight != node.ToldWeight)
        {
            node.Weight = node.ToldWeight = weight;
        }
    }

    private static void ChooseSystemVoters(ClusterMap map, PlacementRecord record)
    {
        var dead = record.Wish.Nodes.Where(node => node.Dead).Select(node => node.Id).ToHashSet();
        Dictionary<NodeId, NodeRecord> nodes = map.Nodes.Where(ClusterNodes.TakesPart).ToDictionary(node => new NodeId(node.Member.Id));
        NodeId[] before = [.. map.SystemVoters.Select(voter => new ReplicaId(voter).Node).Where(nodes.ContainsKey)];
        IEnumerable<PlacementNode> candidates = record.Nodes.Where(node => nodes.ContainsKey(node.Node.Id)).Select(node => node.Node with { Dead = dead.Contains(node.Node.Id) });
        IReadOnlyList<NodeId> voters = SystemVoters.Of([.. candidates], before);
        map.SystemVoters.Clear();
        map.SystemVoters.Add(voters.Select(voter => nodes[voter].SystemReplica));
    }
}

/// <summary>The settings of a node that the map records. Each is null if it is unknown.</summary>
internal readonly record struct ReportedSettings(string? Zone, uint? Weight, long? BudgetBytes, string? Address = null);
