using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>What the controller decides in a round.</summary>
/// <param name="Steps">The changes of the record, each made after the one before.</param>
/// <param name="Moves">Each wanted move and how it stands.</param>
/// <param name="Stopped">Why no move begins; null when moves may begin.</param>
public sealed record PlacementDecision(IReadOnlyList<RecordStep> Steps, IReadOnlyList<MoveStatus> Moves, string? Stopped);

/// <summary>
/// Decides what the map says that the leaders of the partitions' groups follow. Each round compares the record with what is seen of the
/// cluster and remembers nothing, so a controller can be replaced at any point. The rules and their limits are in docs/adr/0022.
/// </summary>
public static class PlacementController
{
    /// <summary>Decides what to do next.</summary>
    /// <param name="record">What group 0 has on record.</param>
    /// <param name="cluster">What is seen of the cluster.</param>
    /// <param name="limits">What may be done at once.</param>
    /// <param name="nowMillis">The cluster's time.</param>
    public static PlacementDecision Decide(PlacementRecord record, ObservedCluster cluster, PlacementLimits limits, long nowMillis)
    {
        var facts = new ClusterFacts(record, cluster, limits);
        var progress = new MoveProgress(record, facts, limits, nowMillis);
        var steps = new List<RecordStep>();
        var statuses = new List<MoveStatus>();
        foreach (Move move in record.Moves)
        {
            (MoveState state, RecordStep? step) = progress.Of(move, cluster.Groups[(int)move.Partition.Value]);
            statuses.Add(new(move.Partition, [.. move.Copies.Select(copy => copy.Node)], move.Replaces?.Node, move.Reason, state));
            steps.AddRange(step is null ? [] : [step]);
        }

        steps.AddRange(MemberDrift.Find(record, cluster, facts));
        string? stopped = Outage.Of(record, facts, limits) ?? (limits.Paused ? "paused" : null);
        if (stopped is null && NewWish(record, facts) is { } wish)
        {
            steps.Add(new AdoptWish(wish));
            return new(steps, statuses, stopped);
        }

        var moving = record.Moves.Select(move => move.Partition).ToHashSet();
        IEnumerable<WantedMove> wanted = cluster.Groups
            .Where(group => !moving.Contains(group.Partition))
            .Select(group => (Group: group, Partition: (int)group.Partition.Value))
            .Select(at => WantedMove.Of(at.Group, record.Placement[at.Partition], record.Wish.Partitions[at.Partition], facts))
            .OfType<WantedMove>();
        steps.AddRange(new MoveOrders(record, cluster, facts, limits, stopped, nowMillis).Choose(wanted, statuses));
        statuses.AddRange(Stranded(record, facts));
        return new(steps, statuses, stopped);
    }

    // A new plan is needed when the nodes or the wanted count have changed, or when it gives a partition too few replicas.
    private static PlacementWish? NewWish(PlacementRecord record, ClusterFacts facts)
    {
        PlacementWish wish = record.Wish;
        bool isFor = wish.Replicas == record.Replicas && wish.Nodes.SequenceEqual(facts.Nodes);
        int staying = facts.Nodes.Count(node => node.Stays);
        bool hasTooFew = record.Placement.Zip(wish.Partitions).Any(both =>
            both.Second.Count < ReplicaCount.Planned(staying, record.Replicas, both.First.Count));
        if (isFor && !hasTooFew)
        {
            return null;
        }

        // From where the partitions will be after all moves under way.
        IReadOnlyList<IReadOnlyList<NodeId>> plan = PlacementPlanner.Of(
            facts.Nodes, record.Replicas, record.NodesOfPartitions(), record.ActivePartitions);
        bool isSame = isFor && plan.Zip(wish.Partitions).All(both => both.First.SequenceEqual(both.Second));
        return isSame ? null : new(wish.Version + 1, facts.Nodes, record.Replicas, plan);
    }

    // Replicas on leaving or dead nodes for which the plan found no other.
    private static IEnumerable<MoveStatus> Stranded(PlacementRecord record, ClusterFacts facts) =>
        record.Wish.Partitions.SelectMany((wish, partition) =>
        {
            PlacementNode[] stranded = [.. wish.Select(facts.Find).OfType<PlacementNode>().Where(node => !node.Stays)];
            var state = MoveState.TooFewNodes(Plural.Of(stranded.Length, "more node"));
            return stranded.Select(node => new MoveStatus(
                new PartitionId((uint)partition), [], node.Id, node.Dead ? MoveReason.Repair : MoveReason.Drain, state));
        });
}
