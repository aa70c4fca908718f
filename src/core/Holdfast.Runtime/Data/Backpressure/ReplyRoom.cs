using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>Keeps the expected replies of an engine's writes in flight within its share of the node's budget (docs/adr/0072).</summary>
internal sealed class ReplyRoom(EngineOptions options, RoutingTable table)
{
    /// <summary>With a larger share, writes are neither estimated nor delayed.</summary>
    private const long MaxPacedShareBytes = 128 << 20;

    private readonly bool _isPaced = options.Budget.Replies.LimitBytes <= MaxPacedShareBytes;
    private readonly Queue<PartitionId> _waiting = new();

    private long LimitBytes => options.Budget.Replies.LimitBytes / options.PartitionEngines;

    /// <summary>
    /// Whether a write may be proposed now. One of any size may while there is some room. Local writes use only half of it, because they
    /// would always be faster than the retries of forwarded ones.
    /// </summary>
    public bool Admits(EngineSession session, PartitionReplica replica, in Request write, out ReplyEstimate estimate)
    {
        estimate = _isPaced ? replica.ReplyEstimates.Estimate(write) : default;

        // These would fail instead of waiting, or keep their locks meanwhile. They still count.
        if (estimate.Bytes == 0 || session.IsOfTransactions || (session.IsForwarder && write is { IsInOrder: false, Follows: null })
            || CountBytes() <= (session.IsForwarder ? LimitBytes : LimitBytes / 2))
        {
            return true;
        }

        options.Budget.Replies.CountWait();
        if (!session.IsForwarder && !_waiting.Contains(replica.Group.Partition))
        {
            _waiting.Enqueue(replica.Group.Partition);
        }

        return false;
    }

    /// <summary>Takes the partition whose local writes have waited longest, if there is room for one.</summary>
    public bool TryTakeWaiting(out PartitionId partition)
    {
        partition = default;
        return _waiting.Count > 0 && CountBytes() <= LimitBytes / 2 && _waiting.TryDequeue(out partition);
    }

    // A leader without a quorum steps down, so its writes don't stop those of other partitions for long.
    private long CountBytes() =>
        table.LocalReplicas.Sum(static replica => replica.IsLeader ? replica.ReplyEstimates.BytesIn(replica.Raft.Term) : 0);
}
