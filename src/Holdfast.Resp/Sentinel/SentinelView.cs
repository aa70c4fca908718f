using Holdfast.Resp.Server;

namespace Holdfast.Resp.Sentinel;

/// <summary>The cluster in the terms of Redis Sentinel. Immutable.</summary>
/// <param name="Nodes">The nodes.</param>
/// <param name="Master">The leader of group 0, or the last one that was known.</param>
/// <param name="HasQuorum">Whether group 0 has a leader now. Without one, the master counts as down.</param>
internal sealed record SentinelView(RedisNodes Nodes, RedisNode Master, bool HasQuorum)
{
    /// <summary>All nodes but the master.</summary>
    public IReadOnlyList<RedisNode> Replicas => [.. Nodes.All.Where(node => node.View.Id != Master.View.Id)];

    /// <summary>The number of nodes that elect a new master.</summary>
    public int Quorum => (Nodes.View.System.Voters.Count / 2) + 1;

    /// <summary>The other nodes that a client can use as sentinels, with the same kind of port as it uses here.</summary>
    public IReadOnlyList<RedisNode> OtherSentinels(bool onSentinelPort) =>
        [.. Nodes.All.Where(node => node != Nodes.Self && (!onSentinelPort || node.View.SentinelPort > 0))];
}
