using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>
/// Groups whose members aren't those on record, though no move is under way: the leader had changed the votes before it heard that the move
/// was given up. Ids never return, so the record has to follow the group.
/// </summary>
internal static class MemberDrift
{
    /// <summary>The members that the record should take over.</summary>
    public static IEnumerable<KeepMembers> Find(PlacementRecord record, ObservedCluster cluster, ClusterFacts facts)
    {
        var moving = record.Moves.Select(move => move.Partition).ToHashSet();
        return cluster.Groups
            .Where(group => group is { Voters.Count: > 0, IsJoint: false, Leader: not null } && !moving.Contains(group.Partition))
            .Where(group => HasDrifted(group, record.Placement[(int)group.Partition.Value]))
            .Select(group => new KeepMembers(group.Partition, group.Voters));

        // The leader removes voters that aren't on record only if people wish for fewer, and all that stay are live.
        bool HasDrifted(ObservedGroup group, IReadOnlyList<ReplicaId> replicas) =>
            replicas.Except(group.Voters).Any()
            || replicas.Count < ReplicaCount.Minimum(group.Voters.Count, record.Replicas)
            || (replicas.Count < group.Voters.Count && !replicas.All(facts.Answers));
    }
}
