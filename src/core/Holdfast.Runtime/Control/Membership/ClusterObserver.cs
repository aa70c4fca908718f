using Holdfast.Consensus;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>What a node sees of the cluster, for the placement controller: who answers, and how far new replicas are by the word of their leaders.</summary>
/// <param name="clock">The time.</param>
/// <param name="findReport">Finds what the leader of a partition last said of its group.</param>
/// <param name="lastHeard">When a node was last heard, in µs; null when never.</param>
internal sealed class ClusterObserver(RaftClock clock, Func<PartitionId, GroupReport?> findReport, Func<NodeId, long?> lastHeard)
{
    /// <summary>Behind by fewer entries a learner keeps up.</summary>
    private const ulong KeepsUpWithin = 1_000;

    private const int AllButDone = 99;

    private Dictionary<(PartitionId, ReplicaId), Progress> _progress = [];

    /// <summary>Looks at the cluster.</summary>
    /// <param name="nodes">The nodes on record.</param>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="sinceMicros">Since when this node knows who is silent.</param>
    public ObservedCluster Look(IEnumerable<NodeId> nodes, int partitions, long sinceMicros)
    {
        Dictionary<(PartitionId, ReplicaId), Progress> before = _progress;
        _progress = [];
        return new ObservedCluster(
            [.. nodes.Select(node => Observe(node, sinceMicros))],
            [.. Enumerable.Range(0, partitions).Select(partition => Observe(new PartitionId((uint)partition), before))]);
    }

    /// <summary>How many bytes a partition has; zero when it isn't known.</summary>
    public long BytesOf(PartitionId partition) => findReport(partition)?.Bytes ?? 0;

    private ObservedNode Observe(NodeId node, long sinceMicros)
    {
        long? heard = lastHeard(node);
        long silentMicros = clock.Micros - Math.Max(sinceMicros, heard ?? 0);
        return new ObservedNode(node, silentMicros / 1_000, Heard: heard >= sinceMicros);
    }

    private ObservedGroup Observe(PartitionId partition, Dictionary<(PartitionId, ReplicaId), Progress> before)
    {
        if (findReport(partition) is not { } report)
        {
            return new ObservedGroup(partition, [], IsJoint: false, Leader: null, []);
        }

        return new ObservedGroup(
            partition,
            [.. report.Replicas.Where(replica => !replica.IsLearner).Select(replica => new ReplicaId(replica.Replica))],
            IsJoint: !report.IsSettled,
            new ReplicaId(report.Leader),
            [.. report.Replicas.Where(replica => replica.IsLearner).Select(replica => Observe(partition, replica, report, before))]);
    }

    private ObservedLearner Observe(PartitionId partition, ReplicaReport learner, GroupReport report, Dictionary<(PartitionId, ReplicaId), Progress> before)
    {
        var replica = new ReplicaId(learner.Replica);
        Progress now = before.TryGetValue((partition, replica), out Progress last) && last.Match == learner.Match && last.CopiedBytes == learner.CopiedBytes
            ? last
            : new Progress(learner.Match, learner.CopiedBytes, clock.Micros);
        _progress.Add((partition, replica), now);
        bool keepsUp = learner.Match > 0 && learner.Match + KeepsUpWithin >= report.Commit;
        bool hasSnapshot = learner is { Match: > 0, CopiedBytes: 0 };
        int percent = keepsUp ? 100 : hasSnapshot ? AllButDone : (int)Math.Min(AllButDone, 100 * learner.CopiedBytes / (ulong)Math.Max(1, report.Bytes));
        return new ObservedLearner(replica, percent, (clock.Micros - now.SinceMicros) / 1_000);
    }

    private readonly record struct Progress(ulong Match, ulong CopiedBytes, long SinceMicros);
}
