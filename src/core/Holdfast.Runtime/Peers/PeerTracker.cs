using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Data;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Durability.Checksums;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Peers;

/// <summary>Keeps an engine's components up to date with which other nodes exist, and with what those report.</summary>
internal sealed class PeerTracker(
    LocalNode node,
    PeerTable peers,
    ProxyTable proxies,
    PeerSessions sessions,
    RequestPath requests,
    MemoryManager memory,
    StateGuard guard,
    ReplicaHost replicas,
    NodeTotals totals)
{
    /// <summary>Connects to the nodes in the manifest and forgets all others. Returns the new peers.</summary>
    /// <param name="keepAsProxy">May take over a former peer as a proxy, so that its connections and session stay open.</param>
    public Peer[] AdoptNodes(Predicate<Peer>? keepAsProxy)
    {
        Peer[] before = [.. peers.All];
        foreach (Peer gone in peers.Adopt(ClusterNodes.MembersOf(node.Manifest), node.Manifest.Self, node.ClusterTag, keepAsProxy))
        {
            if (!proxies.All.Contains(gone))
            {
                sessions.Close(gone);
            }

            requests.Forwarder.Broken(gone.Id);
            memory.Forget(gone.Id);
        }

        if (ClusterMaps.NewestOf(node.Manifest) is { } map)
        {
            memory.Buffers.Follow(map);
        }

        requests.WallClock.Others = peers.All.Count;
        return [.. peers.All.Except(before)];
    }

    /// <summary>Applies the parts of a peer's report that concern every engine.</summary>
    public void Apply(Peer peer, NodeReport report)
    {
        requests.Table.Deadlines.Hear(peer, report.WorkCount);
        peer.Report = report;
        peer.Heartbeats.RepeatsLists = report.Engines < node.EngineIndex.Count;
        memory.Apply(peer.Id, report, isLoading: totals.LoadingCount > 0);
        guard.Hear(report.States);
        requests.Table.Hint(report.Led, peer.Id);
        replicas.RemoveFormerMembers(report.Led);
    }

    /// <summary>The memory limit of a node that is down must not hold back writes.</summary>
    public void ForgetMemoryOfDownPeers()
    {
        foreach (Peer peer in peers.All)
        {
            if (!peers.IsUp(peer))
            {
                memory.Budget.Lost(peer.Id);
            }
        }
    }
}
