using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Durability.Checksums;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>Finds what operators should know about the groups of one engine.</summary>
internal sealed class GroupProblems(NodeId self, GroupSet groups, StateGuard guard, Coordinator transactions, RaftClock clock)
{
    /// <summary>How long a contradiction is shown after its last occurrence.</summary>
    private const long ContradictionTicks = 10_000_000 / EngineOptions.TickMicros;

    public NodeProblem[] Find() =>
        [.. FindContradictions(), .. guard.FindProblems(self), .. FindSlowedWriters(), .. transactions.Recovery.FindUndecided()];

    /// <summary>One per peer is enough: if a node's directory was rolled back, all its groups were.</summary>
    private IEnumerable<NodeProblem> FindContradictions() => groups.All
        .Where(replica => replica.Raft.Contradiction is { } last && clock.Ticks - last.Tick < ContradictionTicks)
        .DistinctBy(replica => replica.Raft.Contradiction!.Peer.Node)
        .Select(replica => new NodeProblem
        {
            Code = "contradiction",
            What = $"node {self} stopped replicating group {replica.Group} with node {replica.Raft.Contradiction!.Peer.Node}, "
                + $"which {replica.Raft.Contradiction.What}; "
                + "this contradiction means that a node is running on an outdated copy of its data directory",
            Remedy = "find the node that runs on an outdated copy, and restart it with its latest data directory",
        });

    private IEnumerable<NodeProblem> FindSlowedWriters() => groups.Partitions
        .Where(replica => replica.Pace.SlowsWriters)
        .Select(replica => new NodeProblem
        {
            Code = "writes-slowed",
            What = $"writes to partition {replica.Group.Partition} are throttled so that one of its replicas can catch up",
            Remedy = "wait until the replica has caught up; for a move, 'holdfast partition moves' shows the progress",
        });
}
