using System.Globalization;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Views;

/// <summary>
/// Decides whether the node is ready, and otherwise explains what it is waiting for. Orchestrators send clients to a ready node, and also
/// take it as permission to stop the next one (docs/adr/0079).
/// </summary>
internal sealed class Readiness(
    LocalNode node, GroupSet groups, PeerTable peers, FormationMachine formation, NodeTotals totals, OtherEngines others,
    RoutingTable table, RaftClock clock)
{
    // When the node had first caught up with group 0. Before that, it may not have heard from leaders that exist.
    private long? _joinedMicros;
    private bool _hasCaughtUpOnce;

    /// <summary>A partition that a resize has just added starts on all nodes together. It has nothing to serve or to lose yet.</summary>
    private IEnumerable<ReplicaFacts> Needed => totals.Replicas.Where(replica => !IsUnused(replica.Partition));

    /// <summary>Completes the sentence "waiting for …"; null if the node is ready.</summary>
    public string? WaitingFor()
    {
        string? waitingFor = WaitingForStart() ?? WaitingForGroups() ?? WaitingForRebuild(skipsLostPartitions: false) ?? WaitingForLevel();
        _hasCaughtUpOnce |= waitingFor is null;
        return waitingFor;
    }

    /// <summary>
    /// Whether the node has done its own part: each of its votes counts, and has caught up wherever there is a leader. Lost partitions and
    /// copies of other nodes' replicas don't matter, because they affect many nodes at the same time.
    /// </summary>
    public bool HasCaughtUp()
    {
        bool hasCaughtUp = (WaitingForStart() ?? WaitingForRebuild(skipsLostPartitions: true)) is null && !Needed.Any(IsBehind)
            && (_hasCaughtUpOnce || WaitingForLevel() is null);
        _hasCaughtUpOnce |= hasCaughtUp;
        return hasCaughtUp;
    }

    private static IEnumerable<ReplicaId> ReplicasOf(ClusterMap map, int partition) => map.Partitions[partition].Replicas
        .Concat(map.Moves.Where(move => move.Partition == partition && move.HasReplaces).Select(static move => move.Replaces))
        .Select(static replica => new ReplicaId(replica));

    private bool IsUnused(PartitionId partition) => table.Layout is { } layout && (partition.Value >= layout.Partitions
        || (layout.SlotsOf(partition).Count == 0 && layout.VersionOf(partition) == 0 && layout.Move?.Involves(partition) != true));

    // A copy gets its vote shortly before it has caught up.
    private bool IsBehind(ReplicaFacts replica) => replica is { IsVoter: true, IsCatchingUp: true }
        && !(replica.BeganEmpty && _hasCaughtUpOnce)
        && !HasLostLeader(replica.Leader, Math.Max(replica.LastLedMicros, _joinedMicros!.Value));

    private string? WaitingForStart()
    {
        if (formation.WaitingFor is { } formationStep)
        {
            return formationStep;
        }

        if (totals.LoadingCount is > 0 and int loading)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{loading} of {totals.ReplicaCount} partitions to load from disk");
        }

        if (!node.Participates)
        {
            return "the other nodes to confirm that its data directory is up to date" + DescribeDownPeers();
        }

        if (groups.System is not { IsCurrent: true } || node.Manifest.Map is null)
        {
            return "the system group" + DescribeDownPeers();
        }

        _joinedMicros ??= clock.Micros;
        return others.Running.Count(static other => other.KnowsMap) < others.Statuses.Length ? "all its engines to start" : null;
    }

    private string? WaitingForGroups()
    {
        if (HasLostLeader(groups.System!.Raft.Leader?.Node, groups.System.LastLedMicros))
        {
            return "the system group (cluster metadata) to have a leader again" + DescribeDownPeers();
        }

        int behind = Needed.Count(replica => replica.IsCatchingUp || HasLostLeader(replica.Leader, replica.LastLedMicros));
        return behind == 0 ? null : string.Create(
            CultureInfo.InvariantCulture, $"{behind} of {totals.ReplicaCount} partitions to catch up with a leader{DescribeDownPeers()}");
    }

    /// <summary>A replica that was lost with an earlier data directory counts toward its group's quorum until a new one votes.</summary>
    private string? WaitingForRebuild(bool skipsLostPartitions)
    {
        uint firstGeneration = ClusterNodes.Find(node.Manifest, node.Id)?.FirstGeneration ?? 0;
        bool IsLost(ReplicaId replica) => replica.Node == node.Id && replica.Generation < firstGeneration;

        ClusterMap map = ClusterMaps.NewestOf(node.Manifest)!;
        int lost = Enumerable.Range(0, map.Partitions.Count)
            .Count(partition => ReplicasOf(map, partition).Any(IsLost) && !(skipsLostPartitions && NeedsRecovery(map, partition)));
        if (lost > 0)
        {
            string paused = map.IsPaused ? "; moves are paused until you run 'holdfast partition moves --resume'" : "";
            return string.Create(CultureInfo.InvariantCulture, $"{lost} of its replicas to be rebuilt{paused}{DescribeDownPeers()}");
        }

        return groups.System!.Raft.Configuration.Members.Any(IsLost) ? "its replica of the system group to be rebuilt" : null;
    }

    /// <summary>
    /// Whether a partition has lost its quorum for good, so that nothing is rebuilt until an operator recovers it. Replicas on nodes that
    /// are only down may return. During a move, either the old or the new replicas may be the voters.
    /// </summary>
    private bool NeedsRecovery(ClusterMap map, int partition)
    {
        ReplicaId[] replicas = [.. ReplicasOf(map, partition)];
        int fewestVoters = replicas.Length - map.Moves.Where(move => move.Partition == partition).Sum(static move => move.Copies.Count);
        int surviving = replicas.Count(replica => ClusterNodes.Find(node.Manifest, replica.Node) is { } holder
            && holder.Standing != NodeStanding.Left && replica.Generation >= holder.FirstGeneration);
        return surviving <= fewestVoters / 2;
    }

    private string? WaitingForLevel() =>
        !node.IsOpen || Needed.Any(static replica => replica is { IsVoter: true, IsSound: true, IsCurrent: true, IsOpen: false })
            ? "the cluster to enable the features that its nodes support" + DescribeDownPeers()
            : null;

    /// <summary>A normal election must not take a node out of service, since the other nodes have no leader either.</summary>
    private bool HasLostLeader(NodeId? leader, long lastLedMicros) =>
        leader is null && clock.Micros - lastLedMicros > ReplicaDriver.ElectionMicros(clock.Timing);

    private string DescribeDownPeers()
    {
        if (peers.All.FirstOrDefault(static peer => peer.IsOutdated) is { } outdated)
        {
            return $"; {UpgradeStep.Explain(outdated.Member)}";
        }

        string[] down = [.. peers.All.Where(peer => !peers.IsUp(peer)).Select(peer => $"node {peer.Id.Value} ({peer.Address})")];
        return down.Length == 0 ? "" : $"; unreachable: {string.Join(", ", down)}";
    }
}
