using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Presents the partition of a space as an etcd cluster. Thread-safe.</summary>
internal sealed class ResponseHeaders(SpaceName space, NodeServices node)
{
    private volatile Identity? _identity;

    /// <summary>The space's partition, as this node last saw it; null while the node starts.</summary>
    public PartitionView? Partition => PartitionIn(node.Cluster.Current);

    /// <summary>The member ID of a node. etcd's clients take zero for none.</summary>
    public static ulong MemberIdOf(uint nodeId) => nodeId + 1UL;

    /// <summary>The header for a reply of the space.</summary>
    public ResponseHeader Of(SpaceHeader header) => Create(header.Revision, header.Restores);

    /// <summary>The header for a call that does not read the space.</summary>
    public ResponseHeader WithoutRevision() => Create(revision: 0, _identity?.Restores ?? 0);

    /// <summary>Keeps <see cref="WithoutRevision"/> up to date.</summary>
    public void Remember(SpaceHeader header) => IdentityOf(node.Cluster.Current, header.Restores);

    private static ulong Hash(string text) => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private ResponseHeader Create(long revision, long restores)
    {
        ClusterView view = node.Cluster.Current;
        return new ResponseHeader
        {
            ClusterId = IdentityOf(view, restores).ClusterId,
            MemberId = MemberIdOf(view.Self ?? 0),
            Revision = revision,
            RaftTerm = PartitionIn(view)?.Term ?? 0,
        };
    }

    // Patroni leaves a node whose term goes back, unless the cluster ID has changed. So the ID changes whenever terms may start again.
    private Identity IdentityOf(ClusterView view, long restores) =>
        _identity is { } known && known.Restores == restores && known.Epoch == view.Epoch
            && string.Equals(known.Cluster, view.Id, StringComparison.Ordinal)
            ? known
            : _identity = new Identity(view.Id, view.Epoch, restores, Hash($"{view.Id}/{view.Epoch}/{space}/{restores}"));

    private PartitionView? PartitionIn(ClusterView view) =>
        node.HasStarted && (int)node.Routes.PartitionOf(node.Routes.SlotOf(space.Key.Span)).Value is var id && id < view.Partitions.Count
            ? view.Partitions[id]
            : null;

    private sealed record Identity(string? Cluster, ulong Epoch, long Restores, ulong ClusterId);
}
