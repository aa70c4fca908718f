using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>The next move of a partition that isn't where it should be.</summary>
/// <param name="Group">Its group.</param>
/// <param name="Replicas">Its replicas on record.</param>
/// <param name="To">The nodes that get a replica; none where there are only some to drop.</param>
/// <param name="Surplus">The replicas that go: one for each new one, or as many as are too many.</param>
/// <param name="Reason">Why it moves.</param>
internal sealed record WantedMove(
    ObservedGroup Group, IReadOnlyList<ReplicaId> Replicas, IReadOnlyList<NodeId> To, IReadOnlyList<ReplicaId> Surplus, MoveReason Reason)
{
    /// <summary>The number of replicas after the move.</summary>
    public int Copies => Replicas.Count + To.Count - Surplus.Count;

    /// <summary>The next move of a partition; null where it is as it should be.</summary>
    public static WantedMove? Of(ObservedGroup group, IReadOnlyList<ReplicaId> replicas, IReadOnlyList<NodeId> wish, ClusterFacts facts)
    {
        ReplicaId[] surplus = facts.Surplus(replicas, wish);
        NodeId[] missing = [.. wish
            .Where(node => !replicas.Any(replica => replica.Node == node && facts.Exists(replica)))
            .OrderByDescending(facts.IsLive)];
        if (missing.Length == 0)
        {
            return surplus.Length == 0 ? null : new(group, replicas, [], surplus, ReasonFor(replicas, surplus[0], null, facts));
        }

        // A node that lost its disk gets its replica anew before others do: it holds one of a partition at a time.
        ReplicaId[] lost = [.. missing.SelectMany(node => surplus.Where(replica => replica.Node == node))];
        if (lost.Length > 0)
        {
            return new(group, replicas, [lost[0].Node], lost[..1], MoveReason.Repair);
        }

        // Voters are added in pairs where the plan allows, because an even number tolerates no more failures than one fewer.
        if (wish.Count > replicas.Count)
        {
            int added = Math.Min(wish.Count - replicas.Count, 1 + (replicas.Count % 2));
            return new(group, replicas, missing[..added], [], MoveReason.Repair);
        }

        return new(group, replicas, missing[..1], surplus[..1], ReasonFor(replicas, surplus[0], missing[0], facts));
    }

    private static MoveReason ReasonFor(IReadOnlyList<ReplicaId> replicas, ReplicaId replaced, NodeId? to, ClusterFacts facts)
    {
        PlacementNode? node = facts.Find(replaced.Node);
        if (node is null or { Dead: true } || !facts.Exists(replaced))
        {
            return MoveReason.Repair;
        }

        if (node.Leaving)
        {
            return MoveReason.Drain;
        }

        // A node without a zone shares none.
        string?[] taken = [.. replicas.Where(replica => replica != replaced).Select(replica => facts.Find(replica.Node)?.Zone)];
        bool spreads = IsTaken(node.Zone) && to is { } target && !IsTaken(facts.Find(target)?.Zone);
        return spreads ? MoveReason.Spread : MoveReason.Balance;

        bool IsTaken(string? zone) => zone is not null && taken.Contains(zone);
    }
}
