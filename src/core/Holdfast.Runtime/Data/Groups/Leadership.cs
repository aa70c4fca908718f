using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>Hands over the groups that are led here: to whom placement prefers, or to anybody when this node can't go on.</summary>
internal sealed class Leadership(GroupSet groups, PeerTable peers, RaftClock clock, long maxLagBytes)
{
    /// <summary>How long a leader must have led, and the preferred one have kept up, before leadership is handed over.</summary>
    private const long SettleMicros = 3_000_000;

    /// <summary>How many groups an engine hands over per second while leaders gather.</summary>
    private const int MaxUrgentPerSecond = 32;

    private bool _wasGathered;

    /// <summary>
    /// Hands leadership to the replica that the map prefers, once it keeps up. Each transfer delays clients for a moment, so spreading
    /// moves one group per second. Groups that were never written to move immediately, so a new cluster is balanced before its first use.
    /// </summary>
    public void Balance(ClusterMap map, bool isSecond)
    {
        bool isGathered = map.GatherOrder.Count > 0;
        int allowed = isGathered && (isSecond || !_wasGathered) ? MaxUrgentPerSecond : isSecond ? 1 : 0;
        _wasGathered = isGathered;
        foreach (PartitionReplica replica in groups.Partitions)
        {
            bool isUsed = replica.Machine.State.Revision.Value > 0;
            if (!replica.IsLeader || (isUsed && (allowed == 0 || clock.Micros - replica.LeaderSinceMicros < SettleMicros)))
            {
                continue;
            }

            // A transfer would fail the export or backup that is reading a consistent snapshot.
            if (!replica.Cuts.AreKept && FindBetterLeader(replica, map) is { } better && replica.Raft.TransferLeadership(better))
            {
                groups.MarkDirty(replica);
                allowed -= isUsed ? 1 : 0;
            }
        }
    }

    /// <summary>Hands a group that is led here to a node, if that node's replica is ready for it.</summary>
    public void Transfer(Replica replica, NodeId to) => HandOver(
        [replica], node => node == to && replica.Raft.Configuration.Voters.Any(voter => voter.Node == to && CanTakeOver(replica, voter)));

    /// <summary>Hands over those of these groups that are led here: to the replica that is furthest, and can serve.</summary>
    public void HandOver(IEnumerable<Replica> replicas) => HandOver(replicas, _ => true);

    /// <summary>The same, to one of some nodes alone.</summary>
    public void HandOver(IEnumerable<Replica> replicas, Predicate<NodeId> accepts)
    {
        foreach (Replica replica in replicas.Where(replica => replica.IsLeader && replica.Raft.TransferTarget is null))
        {
            ReplicaId? best = SuccessorsOf(replica)
                .Where(progress => accepts(progress.Replica.Node))
                .OrderBy(progress => peers.IsQuarantined(replica.Group, progress.Replica))
                .ThenBy(progress => peers.IsDiskBehind(progress.Replica.Node))
                .ThenBy(progress => peers.IsIndexing(replica.Group, progress.Replica))
                .ThenByDescending(progress => progress.Match)
                .Select(progress => (ReplicaId?)progress.Replica)
                .FirstOrDefault();
            if (best is { } to && replica.Raft.TransferLeadership(to))
            {
                groups.MarkDirty(replica);
            }
        }
    }

    /// <summary>Whether anybody could take over a group that is led here.</summary>
    public bool CanHandOver(Replica replica) => SuccessorsOf(replica).Any();

    private ReplicaId? FindBetterLeader(PartitionReplica replica, ClusterMap map)
    {
        IList<ulong> placed = map.Partitions[(int)replica.Group.Partition.Value].Replicas;
        if (map.GatherOrder.Count == 0)
        {
            return CanTakeOver(replica, new ReplicaId(placed[0])) ? new ReplicaId(placed[0]) : null;
        }

        // Nodes that aren't in the order rank last.
        uint RankOf(ReplicaId id) => (uint)map.GatherOrder.IndexOf(id.Node.Value);

        return placed.Select(static id => new ReplicaId(id))
            .Where(other => RankOf(other) < RankOf(replica.Raft.Id) && CanTakeOver(replica, other))
            .Select(static other => (ReplicaId?)other)
            .MinBy(other => RankOf(other!.Value));
    }

    private bool CanTakeOver(Replica replica, ReplicaId other) =>
        other != replica.Raft.Id && KeepsUp(replica, other) && IsFit(replica.Group, other) && !peers.IsIndexing(replica.Group, other);

    private IEnumerable<ReplicaProgress> SuccessorsOf(Replica replica) => replica.Raft.Progress
        .Where(progress => progress.Replica != replica.Raft.Id && progress is { IsVoter: true, RecentlyActive: true } && !peers.IsLoading(replica.Group, progress.Replica));

    /// <summary>A node that is loading any partition has no core to spare.</summary>
    private bool IsFit(GroupId group, ReplicaId other) => !peers.IsQuarantined(group, other) && !peers.IsDiskBehind(other.Node) && !peers.IsLoading(other.Node);

    /// <summary>Writes wait until the next leader has the whole log: so a large one must not be on its way to it.</summary>
    private bool KeepsUp(Replica replica, ReplicaId other)
    {
        foreach (ReplicaProgress progress in replica.Raft.Progress)
        {
            if (progress.Replica == other)
            {
                return progress is { RecentlyActive: true, State: ProgressState.Replicate, IsVoter: true }
                    && progress.Match.Value + 1000 >= replica.Raft.Commit.Value
                    && progress.InflightBytes < maxLagBytes * clock.Timing.WindowScale;
            }
        }

        return false;
    }
}
