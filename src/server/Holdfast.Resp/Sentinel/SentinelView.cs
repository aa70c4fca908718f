using Holdfast.Api;
using Holdfast.Resp.Cluster;

namespace Holdfast.Resp.Sentinel;

/// <summary>The cluster in the terms of Redis Sentinel. Immutable.</summary>
/// <param name="Nodes">The nodes.</param>
/// <param name="MasterNode">The leader of group 0. Without one, the node that is most likely to serve clients.</param>
/// <param name="HasQuorum">Whether group 0 has a leader now. Without one, the master counts as down.</param>
internal sealed record SentinelView(RedisNodes Nodes, RedisNode MasterNode, bool HasQuorum)
{
    private const int DefaultDownAfterMs = 300;

    /// <summary>Whether this node knows the nodes of its cluster. Until then, the master is only a placeholder.</summary>
    public bool HasJoined => Nodes.All.Count > 0;

    /// <summary>A master that was replaced because it is silent. It is down at once, or clients would connect to it as a replica.</summary>
    public RedisNode? FailedMaster { get; init; }

    /// <summary>The master, at its main port.</summary>
    public SentinelInstance Master => new(SentinelInstance.Master, MasterNode, MasterNode.ClientPort, !HasQuorum);

    /// <summary>All other nodes, each at its replica port if it has one.</summary>
    public IReadOnlyList<SentinelInstance> Replicas =>
    [
        .. from node in Nodes.All
           where node.View.Id != MasterNode.View.Id
           let port = node.View.ReplicaPort > 0 ? node.View.ReplicaPort : node.ClientPort
           select new SentinelInstance(SentinelInstance.Replica, node, port, IsCutOff || IsDown(node) || HasFailed(node)),
    ];

    /// <summary>The number of nodes that elect a new master.</summary>
    public int Quorum => (Nodes.View.System.Voters.Count / 2) + 1;

    /// <summary>The number of nodes that this one reaches, including itself.</summary>
    public int Reachable => Nodes.All.Count(static node => !IsDown(node));

    /// <summary>Whether this node reaches too few others to expect a leader.</summary>
    public bool IsCutOff => !HasQuorum && Reachable * 2 <= Nodes.All.Count;

    /// <summary>How long the master may be silent before it is replaced.</summary>
    public long DownAfterMs => Nodes.View.Timing?.ElectionTimeout.Milliseconds ?? DefaultDownAfterMs;

    /// <summary>Describes the cluster.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="previous">The node that was the master so far, or any other to name in its place.</param>
    public static SentinelView Of(RedisNodes nodes, RedisNode previous)
    {
        if (nodes.View.System.Leader is { } id && nodes.Find(id) is { View.State: not NodeState.Down } leader)
        {
            return new SentinelView(nodes, leader, HasQuorum: true);
        }

        // Clients use the first address that they get. If a majority exists without this node, it is among the unreachable nodes.
        var view = new SentinelView(nodes, nodes.Find(previous.View.Id) ?? nodes.Self ?? previous, HasQuorum: false);
        return view.IsCutOff && !IsDown(view.MasterNode)
            && nodes.All.Where(IsDown).MinBy(static node => node.View.LastSeenMs ?? long.MaxValue) is { } unreachable
            ? view with { MasterNode = unreachable }
            : view;
    }

    /// <summary>The other nodes that a client can use as sentinels, with the same kind of port as it uses here.</summary>
    public IReadOnlyList<SentinelInstance> OtherSentinels(bool onSentinelPort) =>
    [
        .. from node in Nodes.All
           let port = onSentinelPort ? node.View.SentinelPort : node.ClientPort
           where node != Nodes.Self && port > 0
           select new SentinelInstance(SentinelInstance.Sentinel, node, port, IsDown(node) || HasFailed(node)),
    ];

    /// <summary>Whether a former master has stopped answering. An election usually ends before the cluster reports it as down.</summary>
    public bool IsSilent(RedisNode node) =>
        Nodes.Find(node.View.Id)?.View is { } now && (now.State == NodeState.Down || now.LastSeenMs > DownAfterMs / 2);

    // A node's ports are unknown until its first report, which also has its version.
    private static bool IsDown(RedisNode node) => node.View is { State: NodeState.Down or NodeState.Joining } or { Version: null };

    private bool HasFailed(RedisNode node) => node.View.Id == FailedMaster?.View.Id;
}
