using Holdfast.Api;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>Decides whether a leader has room for a write: in its log, and in the memory for entries and replies (docs/adr/0072).</summary>
internal sealed class WriteRoom(RequestPathSetup setup, PartitionQueues queues)
{
    /// <summary>The bytes that the entries in flight may copy when they are applied, as BITOP does. One write may exceed it.</summary>
    private const long MaxCopiedBytes = 16 << 20;

    /// <summary>With a larger budget for replies, writes are neither estimated nor delayed.</summary>
    private const long MaxPacedReplyBytes = 128 << 20;

    private readonly EngineOptions _options = setup.Options;
    private readonly long _logBytes = setup.Options.Raft.MaxUncommittedBytes;
    private readonly bool _pacesReplies = setup.Options.Budget.Replies.LimitBytes <= MaxPacedReplyBytes;

    /// <summary>The part of the log that a write uses.</summary>
    public static Resource LogOf(in LeaderRequest write) => write.Session.IsForwarder ? Resource.ForwardedLog : Resource.LocalLog;

    /// <summary>Whether others wait for a write, or it would lose its turn at a lock, its result or its pieces.</summary>
    public static bool HasPriority(in LeaderRequest write) =>
        write.Request.Row() is { IsStep: true } or { IsHandOver: true } || write.Session.IsInternal(write.Request.Operation)
        || write.Replica.Locks.HasAge(write.Session, write.Request)
        || write.Replica.LongWork.Early.Has(write.Session, write.Request) || write.Replica.LongWork.Large.Has(write.Key);

    /// <summary>Whether a write must let others go first that wait for a resource.</summary>
    public bool IsBehindOthers(in LeaderRequest write, Resource resource) =>
        queues.FindAwaited(write.Partition, resource) != Resource.None && !HasPriority(write);

    /// <summary>
    /// Local and forwarded writes each have a quarter of the uncommitted log, or half of it while the others don't wait. In one line, a
    /// backlog of local writes would starve the forwarded ones, of which only a window can wait here. The rest of the log is for pieces,
    /// the leader's own entries and writes with priority, except for the steps and commits that this engine keeps sending.
    /// </summary>
    public bool HasLogRoom(in LeaderRequest write, int entryBytes)
    {
        PartitionReplica replica = write.Replica;
        (long used, long forwarded) = (replica.Raft.UncommittedBytes, replica.Forwarded.BytesAfter(replica.Raft.Applied));
        (long own, Resource other) = write.Session.IsForwarder ? (forwarded, Resource.LocalLog) : (used - forwarded, Resource.ForwardedLog);
        bool fits = own < _logBytes / 4
            ? used < _logBytes / 2 || used + entryBytes < _logBytes
            : used < _logBytes / 2 && !queues.IsContended(write.Partition, other);
        return fits || (HasPriority(write) && !write.Session.IsInternal(write.Request.Operation));
    }

    /// <summary>The memory that a write lacks to be proposed now. A write of any size is admitted while there is some.</summary>
    public Resource FindMissing(in LeaderRequest write, int valueBytes, out ReplyEstimate reply)
    {
        PartitionReplica replica = write.Replica;
        reply = _pacesReplies ? replica.ReplyEstimates.Estimate(write.Request) : default;
        if (replica.Copying.BytesAfter(replica.Raft.Applied) >= MaxCopiedBytes)
        {
            return LogOf(write);
        }

        // The replies of a transaction's steps count, but a step would keep its locks while it waits.
        if (reply.Bytes > 0 && !write.Request.Row().IsStep && !write.Session.IsOfTransactions
            && (IsBehindOthers(write, Resource.ReplyMemory) || !HasReplyRoom()))
        {
            _options.Budget.Replies.CountWait();
            return Resource.ReplyMemory;
        }

        if (!setup.LogMemory!.Admits(replica, valueBytes, IsBehindOthers(write, Resource.LogMemory)))
        {
            _options.Budget.Replication.CountWait();
            return Resource.LogMemory;
        }

        return Resource.None;
    }

    // A leader without a quorum steps down, so its writes don't stop those of other partitions for long.
    private bool HasReplyRoom() =>
        setup.Table.LocalReplicas.Sum(static replica => replica.IsLeader ? replica.ReplyEstimates.BytesIn(replica.Raft.Term) : 0)
        <= _options.Budget.Replies.LimitBytes / _options.PartitionEngines / 2;
}
