using Holdfast.Consensus;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// How a group gets from the members that it has to those that the map wants: new ones learn first, and once they have caught up they take the places of the old
/// ones in a single change. Each look compares both anew, so it doesn't matter who led before.
/// </summary>
internal static class MemberPlan
{
    /// <summary>How many entries a learner may be behind when it gets its vote.</summary>
    private const ulong CaughtUpWithin = 1_000;

    /// <summary>Whether a group has the members that it is to have, as nearly always. Allocates nothing.</summary>
    public static bool IsAsWanted(Configuration now, IReadOnlyList<ReplicaId> voters, IReadOnlyList<ReplicaId> learners) =>
        !now.IsJoint && AreSame(now.Voters, voters) && AreSame(now.Learners, learners);

    private static bool AreSame(IReadOnlyList<ReplicaId> some, IReadOnlyList<ReplicaId> others)
    {
        for (int i = 0; i < some.Count; i++)
        {
            if (some.Count != others.Count || !Contains(others, some[i]))
            {
                return false;
            }
        }

        return some.Count == others.Count;
    }

    private static bool Contains(IReadOnlyList<ReplicaId> replicas, ReplicaId replica)
    {
        for (int i = 0; i < replicas.Count; i++)
        {
            if (replicas[i] == replica)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The next change; null when the group is as wanted, or has to wait.</summary>
    /// <param name="raft">The replica here, which leads.</param>
    /// <param name="voters">Who is to vote.</param>
    /// <param name="learners">Who is to follow without a vote; one that votes until now is demoted.</param>
    /// <param name="replicas">The wanted number of voters. See <see cref="ReplicaCount.Minimum"/>.</param>
    public static ConfigurationChange? Next(RaftNode raft, IReadOnlyCollection<ReplicaId> voters, IReadOnlyCollection<ReplicaId> learners, int replicas)
    {
        Configuration now = raft.Configuration;
        if (now.IsJoint || raft.ConfigurationIndex > raft.Commit || now.Voters.Count == 0)
        {
            return null;
        }

        ReplicaId[] unwanted = [.. now.Learners.Except(voters).Except(learners)];
        ReplicaId[] missing = [.. voters.Union(learners).Except(now.Members).Where(replica => IsNew(now, replica))];
        ReplicaId[] learning = [.. now.Learners.Intersect(voters)];
        ReplicaId[] leaving = [.. now.Voters.Except(voters)];
        int remaining = now.Voters.Count + learning.Length - leaving.Length;
        return unwanted.Length > 0 ? Change(raft, remove: unwanted)
            : missing.Length > 0 ? Change(raft, learners: missing)
            : learning.Length + leaving.Length > 0 && KeepsEnough(now, remaining, voters.Count, replicas)
                && CanSwap(raft, learning, leaving)
                ? Change(raft, learning, learners: [.. leaving.Intersect(learners)], remove: [.. leaving.Except(learners)])
            : null;
    }

    /// <summary>Whether a learner is far enough to get its vote. One that is served from the disk may lack a few huge entries.</summary>
    private static bool HasCaughtUp(in ReplicaProgress learner, RaftNode raft) =>
        learner is { RecentlyActive: true, State: ProgressState.Replicate } && learner.Match.Value + CaughtUpWithin >= raft.Commit.Value
        && learner.Next >= raft.FirstIndex;

    /// <summary>Replicas are numbered in the order in which they are placed: an earlier one that is no member has left the group, and never returns.</summary>
    private static bool IsNew(Configuration now, ReplicaId replica) => now.Members.All(member => member.Generation <= replica.Generation);

    /// <summary>
    /// Not so where the map wants a replica that left: a move was called off after the group had carried it out. The map takes over the group's members then.
    /// </summary>
    private static bool KeepsEnough(Configuration now, int remaining, int mapped, int replicas) =>
        remaining >= (remaining == mapped ? ReplicaCount.Minimum(now.Voters.Count, replicas) : Math.Min(now.Voters.Count, replicas));

    /// <summary>The new voters have caught up, and a replica that answers goes only when all that stay answer too.</summary>
    private static bool CanSwap(RaftNode raft, ReplicaId[] learning, ReplicaId[] leaving)
    {
        bool removesLive = false;
        bool areAllLive = true;
        foreach (ReplicaProgress progress in raft.Progress)
        {
            bool isLive = progress.RecentlyActive || progress.Replica == raft.Id;
            if (leaving.Contains(progress.Replica))
            {
                removesLive |= isLive;
            }
            else if (learning.Contains(progress.Replica))
            {
                if (!HasCaughtUp(progress, raft))
                {
                    return false;
                }
            }
            else
            {
                areAllLive &= isLive || !progress.IsVoter;
            }
        }

        return !removesLive || areAllLive;
    }

    private static ConfigurationChange Change(RaftNode raft, ReplicaId[]? voters = null, ReplicaId[]? learners = null, ReplicaId[]? remove = null) => new()
    {
        Expected = raft.ConfigurationIndex,
        AddVoters = voters ?? [],
        AddLearners = learners ?? [],
        Remove = remove ?? [],
    };
}
