using System.Globalization;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime.Control.Views;

/// <summary>Decides whether the node is ready to serve, and otherwise explains what it is waiting for.</summary>
internal sealed class Readiness(
    LocalNode node, GroupSet groups, PeerTable peers, FormationMachine formation, NodeTotals totals, OtherEngines others, RaftClock clock)
{
    /// <summary>Completes the sentence "waiting for …"; null if the node is ready.</summary>
    public string? WaitingFor()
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

        if (groups.System is not { IsCurrent: true } system || node.Manifest.Map is null)
        {
            return "the system group" + DescribeDownPeers();
        }

        if (HasLostLeader(system.Raft.Leader?.Node, system.LastLedMicros))
        {
            return "the system group (cluster metadata) to have a leader again" + DescribeDownPeers();
        }

        if (others.Running.Count(static other => other.KnowsMap) < others.Statuses.Length)
        {
            return "all its engines to start";
        }

        // A replica that is being rebuilt doesn't count: its requests go to other nodes.
        int behind = totals.Replicas.Count(
            replica => (replica.IsSound && !replica.IsCurrent) || HasLostLeader(replica.Leader, replica.LastLedMicros));
        if (behind > 0)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{behind} of {totals.ReplicaCount} partitions to catch up with a leader{DescribeDownPeers()}");
        }

        return IsNewClusterBelowItsLevel() ? "the new cluster to enable the features that its nodes support" : null;
    }

    /// <summary>A normal election must not take a node out of service, since the other nodes have no leader either.</summary>
    private bool HasLostLeader(NodeId? leader, long lastLedMicros) =>
        leader is null && clock.Micros - lastLedMicros > ReplicaDriver.ElectionMicros(clock.Timing);

    /// <summary>The first clients of a new cluster should get the level that its nodes support, unless one of them is down.</summary>
    private bool IsNewClusterBelowItsLevel() =>
        peers.All.All(peers.IsUp)
        && totals.Replicas.All(static replica => replica is { IsSound: true, IsUsed: false })
        && totals.Replicas.Any(replica => Math.Min(replica.FeatureLevel, node.FeatureLevel) < node.SupportedLevel);

    private string DescribeDownPeers()
    {
        string[] down = [.. peers.All.Where(peer => !peers.IsUp(peer)).Select(peer => $"node {peer.Id.Value} ({peer.Address})")];
        return down.Length == 0 ? "" : $"; unreachable: {string.Join(", ", down)}";
    }
}
