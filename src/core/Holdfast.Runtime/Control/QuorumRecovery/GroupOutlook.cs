using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.QuorumRecovery;

/// <summary>What is left of a group.</summary>
/// <param name="Group">The group.</param>
/// <param name="Voters">The nodes that had a vote in it, ascending.</param>
/// <param name="Left">Those of them that are left.</param>
/// <param name="Best">The replica that is left and has the longest log, which has all that any other one is known to have committed; null when nothing is left.</param>
/// <param name="HasMajority">Whether those that are left are a majority, so that nothing committed is lost and the group goes on by itself.</param>
public sealed record GroupOutlook(
    GroupId Group, IReadOnlyList<NodeId> Voters, IReadOnlyList<NodeId> Left, SurvivingReplica? Best, bool HasMajority)
{
    /// <summary>Looks at a group.</summary>
    /// <param name="group">The group.</param>
    /// <param name="replicas">What the directories that are left hold of it.</param>
    /// <param name="recorded">Its replicas by the newest map, for when nothing is left to tell of others.</param>
    internal static GroupOutlook Of(GroupId group, IReadOnlyList<SurvivingReplica> replicas, IEnumerable<ulong> recorded)
    {
        // One that is new and has heard nothing yet knows no members.
        (SurvivingReplica Replica, Configuration Members)[] known = [.. replicas
            .Select(replica => (replica, Members: MembersOf(replica)))
            .Where(replica => replica.Members.Voters.Count > 0)
            .OrderByDescending(replica => replica.replica.LastTerm)
            .ThenByDescending(replica => replica.replica.LastIndex)
            .ThenByDescending(replica => replica.Members.IsVoter(new ReplicaId(replica.replica.Replica)))];
        if (known.Length == 0)
        {
            return new(group, NodesOf(recorded.Select(replica => new ReplicaId(replica)).Order()), [], Best: null, HasMajority: false);
        }

        (SurvivingReplica best, Configuration members) = known[0];
        HashSet<ReplicaId> left = [.. replicas.Select(replica => new ReplicaId(replica.Replica))];
        ReplicaId[] voters = [.. members.Voters.Union(members.OutgoingVoters).Order()];
        bool hasMajority = IsMajority(members.Voters) && (!members.IsJoint || IsMajority(members.OutgoingVoters));
        return new(group, NodesOf(voters), NodesOf(voters.Where(left.Contains)), best, hasMajority);

        bool IsMajority(IReadOnlyList<ReplicaId> half) => half.Count(left.Contains) > half.Count / 2;
    }

    /// <summary>Who takes part in a group by a replica's log.</summary>
    internal static Configuration MembersOf(SurvivingReplica replica) =>
        Configuration.TryDecode(replica.Configuration.Span, out Configuration? members) ? members : Configuration.None;

    private static NodeId[] NodesOf(IEnumerable<ReplicaId> replicas) => [.. replicas.Select(replica => replica.Node).Distinct()];
}
