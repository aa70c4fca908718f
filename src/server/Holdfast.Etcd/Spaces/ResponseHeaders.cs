using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Etcd;

/// <summary>Presents the partition of a space as an etcd cluster. Thread-safe.</summary>
internal sealed class ResponseHeaders(SpaceName space, NodeServices node)
{
    private const int IndexBits = 40;

    private Identity? _identity;

    /// <summary>The space's partition, as this node last saw it; null while the node starts.</summary>
    public PartitionView? Partition => PartitionIn(node.Cluster.Current);

    /// <summary>The partition, and what is added to its log indexes so that they don't fall when the space moves to another log.</summary>
    public (PartitionView? Partition, ulong IndexOffset) Log => node.Cluster.Current is var view && PartitionIn(view) is { } partition
        ? (partition, (ulong)(view.Layout?.VersionOf(new(partition.Id)) ?? 0) << IndexBits)
        : default;

    /// <summary>The member ID of a node. etcd's clients take zero for none.</summary>
    public static ulong MemberIdOf(uint nodeId) => nodeId + 1UL;

    /// <summary>The header for a reply of the space.</summary>
    public ResponseHeader Of(SpaceHeader header) => Create(header.Revision, header.Restores);

    /// <summary>The header for a call that does not read the space. <see cref="EtcdSpace.RefreshHeadersAsync"/> makes it current.</summary>
    public ResponseHeader WithoutRevision() => Create(revision: 0, restores: 0);

    /// <summary>Takes what a reply has shown. The node's view of the cluster can be a second older.</summary>
    public void Remember(long restores, ulong term) => Update(node.Cluster.Current, restores, term);

    private static ulong Hash(string text) => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private ResponseHeader Create(long revision, long restores)
    {
        ClusterView view = node.Cluster.Current;
        Identity identity = Update(view, restores, TermIn(view));
        return new ResponseHeader
        {
            ClusterId = identity.ClusterId,
            MemberId = MemberIdOf(view.Self ?? 0),
            Revision = revision,
            RaftTerm = identity.Term,
        };
    }

    // Patroni leaves a node whose term goes back, unless the cluster ID has changed. So the ID changes whenever terms may start again.
    // Within an epoch, neither number goes back for a reply that is older than others.
    private Identity Update(ClusterView view, long restores, ulong term)
    {
        while (true)
        {
            Identity? known = Volatile.Read(ref _identity);
            Identity? same = known?.Epoch == view.Epoch && string.Equals(known.Cluster, view.Id, StringComparison.Ordinal) ? known : null;
            if (same?.Restores >= restores && same.Term >= term)
            {
                return same;
            }

            long newest = Math.Max(restores, same?.Restores ?? 0);
            ulong clusterId = Hash($"{view.Id}/{view.Epoch}/{space}/{newest}");
            Interlocked.CompareExchange(ref _identity, new(view.Id, view.Epoch, newest, clusterId, Math.Max(term, same?.Term ?? 0)), known);
        }
    }

    private ulong TermIn(ClusterView view) =>
        PartitionIn(view) is { } partition ? SpaceCalls.TermOf(view.Layout?.VersionOf(new(partition.Id)) ?? 0, partition.Term) : 0;

    // The view's own layout comes first, so that the owner and its version belong together.
    private PartitionView? PartitionIn(ClusterView view)
    {
        if (!node.HasStarted)
        {
            return null;
        }

        int slot = node.Routes.SlotOf(space.Key.Span);
        PartitionId owner = view.Layout?.PartitionOf(new Slot((ushort)slot)) ?? node.Routes.PartitionOf(slot);
        return view.Partitions.ElementAtOrDefault((int)owner.Value);
    }

    private sealed record Identity(string? Cluster, ulong Epoch, long Restores, ulong ClusterId, ulong Term);
}
