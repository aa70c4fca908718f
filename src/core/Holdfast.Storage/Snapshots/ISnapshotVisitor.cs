using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>Is told of the newest snapshot of each group at recovery. Spans are valid during the call.</summary>
public interface ISnapshotVisitor : IGroupShares
{
    /// <summary>A snapshot that was verified whole. <see cref="SnapshotStore.OpenNewest"/> gives its payload.</summary>
    void Found(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta, long payloadBytes);

    /// <summary>
    /// The newest snapshot of a group does not verify. It stays where it is; what it held is not to be trusted. <paramref name="meta"/> is empty where that
    /// does not verify either.
    /// </summary>
    void Damaged(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta, string what);
}
