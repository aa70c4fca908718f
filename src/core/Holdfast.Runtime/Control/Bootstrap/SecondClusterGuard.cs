using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Views;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>
/// Stops a node that has formed a new cluster at an address that belongs to an existing one. That happens when the first nodes of a grown
/// cluster lose their disks: their settings don't list the nodes that joined later. Those nodes keep connecting, which reveals the mistake.
/// </summary>
internal sealed class SecondClusterGuard(LocalNode node)
{
    private (ulong Tag, string[] Addresses)? _other;

    /// <summary>Handles a report from another cluster, or one that arrived before this node had formed its own.</summary>
    public void Receive(in PeerFrame header, ReadOnlySpan<byte> body)
    {
        // Configured peers are no conflict: if one of them already has a cluster, this node joins it.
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

        // A single node's address may have changed since the cluster map was written, so use the current one.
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
