using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Views;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>
/// Stops a node whose cluster has taken the place of nodes of another. That happens when the founders of a cluster that has grown lose
/// their disks: their settings don't name the later nodes, so they form a new cluster. The later nodes keep connecting to them.
/// </summary>
internal sealed class SecondClusterGuard(LocalNode node)
{
    private (ulong Tag, string[] Addresses)? _other;

    /// <summary>Takes a report that is not from this node's cluster, or came before it had one.</summary>
    public void Receive(in PeerFrame header, ReadOnlySpan<byte> body)
    {
        // A sender among the configured peers takes part in the formation. If it has a cluster, this node joins that.
        if (header.ClusterTag != 0 && NodeReports.TryRead(body, out NodeReport? report) && report.Addresses is [var sender, ..]
            && node.Options.Peers.All(peer => NodeAddress.Of(peer).IsSurelyNot(NodeAddress.Of(sender))))
        {
            _other = (header.ClusterTag, [.. report.Addresses]);
            Check();
        }
    }

    /// <exception cref="NodeStoppedException">Another cluster lists the addresses of all nodes of this one.</exception>
    public void Check()
    {
        if (node.ClusterTag == 0 || _other is not var (tag, addresses) || tag == node.ClusterTag)
        {
            return;
        }

        // A sole node may have moved since its map was written.
        Member self = node.Manifest.Self;
        IEnumerable<Member> peers = ClusterNodes.MembersOf(node.Manifest).Where(member => member.Id != self.Id);
        HashSet<NodeAddress> own = [.. peers.Append(self).Select(static member => NodeAddress.Of(member.Address))];
        if (own.IsSubsetOf(addresses.Select(NodeAddress.Of)) && !own.Contains(NodeAddress.Of(addresses[0])))
        {
            string others = string.Join(',', addresses.Where(address => !own.Contains(NodeAddress.Of(address))));
            throw new NodeStoppedException(
                $"the cluster of {others} has a node at {self.Address}, but this data directory belongs to a separate cluster, "
                + "so neither would get the other's writes. If the node has lost its disk, "
                + $"empty the directory and start the node with --id {self.Id} --join {others}")
            {
                IsInSecondCluster = true,
            };
        }
    }
}
