using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>Looks at a move that was ordered, and ends or gives it up. The leader of the partition's group does the rest.</summary>
internal sealed class MoveProgress(PlacementRecord record, ClusterFacts facts, PlacementLimits limits, long nowMillis)
{
    private static readonly MoveState Done = MoveState.Running(100);
    private static readonly MoveState NoLeader = MoveState.Waiting("for a leader");

    /// <summary>How the move stands, and whether it is over.</summary>
    public (MoveState State, RecordStep? Step) Of(Move move, ObservedGroup group)
    {
        if (group.IsJoint)
        {
            return (group.Leader is null ? NoLeader : Done, null);
        }

        if (move.Copies.All(group.Voters.Contains))
        {
            return (Done, new EndMove(move.Partition));
        }

        IReadOnlyList<NodeId> wish = record.Wish.Partitions[(int)move.Partition.Value];
        if (!move.Copies.All(copy => facts.Exists(copy) && wish.Contains(copy.Node)))
        {
            return (MoveState.Waiting("to be cancelled, because the move is no longer needed"),
                new GiveUpMove(move.Partition, Failed: false));
        }

        if (HasDrifted(move, group))
        {
            return (MoveState.Waiting("for a retry"), new GiveUpMove(move.Partition, Failed: false));
        }

        ObservedLearner[] learners = [.. group.Learners.Where(learner => move.Copies.Contains(learner.Replica))];
        if (IsLate(move, learners))
        {
            return (MoveState.Waiting("for a retry"), new GiveUpMove(move.Partition, Failed: true));
        }

        int percent = learners.Length < move.Copies.Count ? 0 : learners.Min(learner => learner.Percent);
        return group.Leader is null ? (NoLeader, null)
            : percent < 100 ? (MoveState.Running(percent), null)
            : BeforeSwap(move);
    }

    // The order came before the news of an earlier change: it relies on a voter that left, or doesn't know of one that came, perhaps at the very node of its copy.
    private bool HasDrifted(Move move, ObservedGroup group)
    {
        IReadOnlyList<ReplicaId> replicas = record.Placement[(int)move.Partition.Value];
        return group.Voters.Except(replicas).Any(voter => voter != move.Replaces)
            || (group.Voters.Count > 0 && replicas.Except(move.Copies).Except(group.Voters).Any());
    }

    // A leader takes the vote of a live replica only when all that stay are live.
    private (MoveState State, RecordStep? Step) BeforeSwap(Move move)
    {
        bool removesLive = move.Replaces is { } replaced && facts.Answers(replaced);
        IEnumerable<ReplicaId> needed = removesLive ? record.Placement[(int)move.Partition.Value] : move.Copies;
        ReplicaId[] silent = [.. needed.Where(replica => !facts.Answers(replica))];
        if (silent.Length == 0)
        {
            return (Done, null);
        }

        // A lost or leaving replica is replaced first, and while a node is silent for long, others can use the move's place in the limits.
        bool isBlocked = silent.Any(replica => !facts.Exists(replica) || facts.Find(replica.Node) is { Leaving: true }
            || facts.SilentMillis(replica.Node) >= limits.StillMillis);
        return (MoveState.WaitingFor(silent[0].Node), isBlocked ? new GiveUpMove(move.Partition, Failed: false) : null);
    }

    private bool IsLate(Move move, ObservedLearner[] learners) => learners.Length < move.Copies.Count
        ? nowMillis - move.OrderedMillis >= limits.StillMillis
        : learners.Any(learner => learner.Percent < 100 && learner.StillMillis >= limits.StillMillis);
}
