using System.Text;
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

    // Every report to another node carries the problems.
    private const int MaxFailedIndexes = 8;
    private const int MaxNameBytes = 100;

    public NodeProblem[] Find() =>
    [
        .. FindContradictions(), .. guard.FindProblems(self), .. transactions.Recovery.FindUndecided(),
        .. FindFailedIndexes(),
    ];

    private static string ShowName(byte[] name) => SafeText.Escape(Encoding.UTF8.GetString(name, 0, Math.Min(name.Length, MaxNameBytes)));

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

    /// <summary>One partition per index is enough: a lack of memory affects many at once.</summary>
    private IEnumerable<NodeProblem> FindFailedIndexes() => groups.Partitions
        .SelectMany(
            static replica => replica.Machine.State.Indexes.Failures,
            static (replica, failure) => (replica.Group.Partition, failure.Name, failure.Reason))
        .DistinctBy(static failure => failure.Name, BytesComparer.Instance)
        .Take(MaxFailedIndexes)
        .Select(failure => new NodeProblem
        {
            Code = "index-failed",
            What = $"node {self} discarded the search index '{ShowName(failure.Name)}' in partition {failure.Partition}: "
                + SafeText.Escape(failure.Reason),
            Remedy = "fix the cause or drop the index; the node rebuilds it when more memory is free, or after a restart",
        });
}
