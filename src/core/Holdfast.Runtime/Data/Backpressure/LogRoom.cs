using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// Divides the room for uncommitted entries among three kinds of writes: those of this node's clients, small forwarded ones and large
/// forwarded ones (docs/adr/0016). Any kind may use the first half. Beyond that, a write must fit, and its kind gets a quarter. So no kind
/// starves another, and steps and pieces still find room.
/// </summary>
internal sealed class LogRoom(EngineOptions options)
{
    private readonly long _maxBytes = options.Raft.MaxUncommittedBytes;
    private readonly int _largeBytes = options.LargeRequestBytes;

    public bool IsLarge(int bytes) => bytes >= _largeBytes;

    public bool IsFull(PartitionReplica replica) => replica.Raft.UncommittedBytes >= _maxBytes;

    public bool AdmitsLocal(PartitionReplica replica, int bytes)
    {
        long used = replica.Raft.UncommittedBytes;
        return used < _maxBytes / 2
            || (used + bytes < _maxBytes && used - replica.Forwarded.BytesAfter(replica.Raft.Applied) < _maxBytes / 4);
    }

    /// <summary>Forwarded writes are resumed first, so they leave the first half to local ones if <paramref name="localsWait"/>.</summary>
    public bool AdmitsForwarded(PartitionReplica replica, int bytes, bool localsWait)
    {
        long used = replica.Raft.UncommittedBytes;
        bool isBelowShare = replica.Forwarded.BytesAfter(replica.Raft.Applied, IsLarge(bytes)) < _maxBytes / 4;
        return used < _maxBytes / 2 ? isBelowShare || !localsWait : isBelowShare && used + bytes < _maxBytes;
    }
}
