using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>Chooses the moves that begin in a round: the most urgent kind alone, within the limits of each node.</summary>
internal sealed class MoveOrders
{
    private readonly PlacementRecord _record;
    private readonly ClusterFacts _facts;
    private readonly PlacementLimits _limits;
    private readonly string? _stopped;
    private readonly long _nowMillis;
    private readonly Dictionary<NodeId, int> _copiesIn = [];
    private readonly Dictionary<NodeId, int> _copiesOut = [];

    /// <summary>The orders of a round; none begin when it is said why they are stopped.</summary>
    public MoveOrders(
        PlacementRecord record, ObservedCluster cluster, ClusterFacts facts, PlacementLimits limits, string? stopped, long nowMillis)
    {
        (_record, _facts, _limits, _stopped, _nowMillis) = (record, facts, limits, stopped, nowMillis);
        foreach (Move move in record.Moves)
        {
            Count([.. move.Copies.Select(copy => copy.Node)], cluster.Groups[(int)move.Partition.Value].Leader);
        }
    }

    /// <summary>The steps that begin moves. How each wanted move stands is added to <paramref name="statuses"/>.</summary>
    public IReadOnlyList<RecordStep> Choose(IEnumerable<WantedMove> wanted, List<MoveStatus> statuses)
    {
        var steps = new List<RecordStep>();
        var ready = new List<WantedMove>();
        foreach (WantedMove move in wanted)
        {
            if (ObstacleTo(move) is { } obstacle)
            {
                statuses.Add(StatusOf(move, obstacle));
            }
            else if (move.To.Count == 0)
            {
                steps.Add(new DropSurplus(move.Group.Partition, move.Surplus));
                statuses.Add(StatusOf(move, MoveState.Running(100)));
            }
            else
            {
                ready.Add(move);
            }
        }

        MoveReason first = ready.Select(move => move.Reason)
            .Concat(_record.Moves.Select(move => move.Reason))
            .DefaultIfEmpty()
            .Min();
        foreach (WantedMove move in ready.OrderBy(move => move.Reason))
        {
            MoveState? wait = move.Reason > first ? WaitFor(first) : FullNode(move);
            if (wait is null)
            {
                Count(move.To, move.Group.Leader);
                steps.Add(new OrderMove(move.Group.Partition, move.To, move.Surplus.Count == 0 ? null : move.Surplus[0], move.Reason));
            }

            statuses.Add(StatusOf(move, wait ?? MoveState.Running(0)));
        }

        return steps;
    }

    private static MoveState WaitFor(MoveReason reason) => reason switch
    {
        MoveReason.Repair => MoveState.Waiting("for lost replicas to be rebuilt"),
        MoveReason.Drain => MoveState.Waiting("for other replicas to move off nodes that are being drained or removed"),
        _ => MoveState.Waiting("for replicas to be spread over zones"),
    };

    private static MoveStatus StatusOf(WantedMove move, MoveState state) =>
        new(move.Group.Partition, move.To, move.Surplus.Count == 0 ? null : move.Surplus[0].Node, move.Reason, state);

    // What keeps a move from beginning whatever the others do, so that it doesn't hold them up.
    private MoveState? ObstacleTo(WantedMove move)
    {
        ObservedGroup group = move.Group;
        int answering = group.Voters.Count(_facts.Answers);
        if (group.Voters.Count > 0 && answering <= group.Voters.Count / 2)
        {
            return MoveState.Impossible(
                "no-quorum", $"partition {group.Partition} has no quorum (reachable replicas: {answering} of {group.Voters.Count})");
        }

        // Regardless of the plan, only an operator lowers the number of failures that a partition tolerates.
        if (move.Copies < ReplicaCount.Minimum(move.Replicas.Count, _record.Replicas))
        {
            return MoveState.TooFewNodes("more nodes");
        }

        if (!_limits.AllowsEvenCounts && move.Copies % 2 == 0 && move.Copies != move.Replicas.Count)
        {
            return MoveState.Waiting("for all nodes to be upgraded");
        }

        // No plan does this, but people may wish for it.
        if (move.To.Where(node => _facts.Find(node) is not { Leaving: false }).ToArray() is [var unfit, ..])
        {
            return MoveState.Impossible("target-leaving", $"node {unfit} is being drained or removed");
        }

        if (group.Leader is null || group.Voters.Count == 0)
        {
            return MoveState.Waiting("for a leader");
        }

        if (group.IsJoint || !group.Voters.ToHashSet().SetEquals(move.Replicas))
        {
            return MoveState.Waiting("for an earlier change of the partition's replicas to finish");
        }

        if (_record.Setbacks.FirstOrDefault(setback => setback.Partition == group.Partition) is { } last && last.Rests(_nowMillis))
        {
            long seconds = (last.RetryMillis - _nowMillis + 999) / 1000;
            return MoveState.Waiting($"for a retry in {seconds} s, after {Plural.Of(last.Failures, "failed attempt")}");
        }

        // A live replica goes only when all that stay are live.
        bool removesLive = move.Surplus.Any(_facts.Answers);
        NodeId[] needed = [.. move.To, .. removesLive ? move.Replicas.Except(move.Surplus).Select(replica => replica.Node) : []];
        NodeId[] silent = [.. needed.Where(node => !_facts.IsLive(node))];
        return silent.Length > 0 ? MoveState.WaitingFor(silent[0])
            : _stopped is null ? null
            : _limits.Paused ? MoveState.Waiting("for an operator to resume moves")
            : MoveState.Waiting($"for an operator: {_stopped}");
    }

    private MoveState? FullNode(WantedMove move)
    {
        NodeId leader = move.Group.Leader!.Value.Node;
        NodeId[] full = [.. move.To.Where(node => _copiesIn.GetValueOrDefault(node) >= _limits.CopiesIn)];
        int sent = _copiesOut.GetValueOrDefault(leader);

        // A pair may exceed the limit where nothing else is sent: else it would never begin.
        return full.Length > 0 ? MoveState.Waiting($"for other moves to node {full[0]} to finish")
            : sent > 0 && sent + move.To.Count > _limits.CopiesOut
                ? MoveState.Waiting($"for other moves to finish copying from node {leader}")
            : null;
    }

    private void Count(IReadOnlyList<NodeId> to, ReplicaId? leader)
    {
        foreach (NodeId node in to)
        {
            _copiesIn[node] = _copiesIn.GetValueOrDefault(node) + 1;
        }

        if (leader is { } from)
        {
            _copiesOut[from.Node] = _copiesOut.GetValueOrDefault(from.Node) + to.Count;
        }
    }
}
