using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Wal;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Keeps the log entries of an engine's groups within the node's budget (docs/adr/0072). It first drops applied entries, which followers
/// can get from the disk, and then delays new writes. It never affects an entry that is committed.
/// </summary>
internal sealed class LogMemory(EngineOptions options, GroupSet groups, EntryBlockPool blocks, LogPipeline log, LogSender sender)
    : IDisposable
{
    private readonly Reservation _reported = new(options.Budget.Replication);
    private long _leaderlessBytes;

    private long LimitBytes => options.LogBudgetOf(groups.All.Count);

    /// <summary>The entries of a partition without a quorum stay, so they must not stop the writes to other partitions.</summary>
    private long UsedBytes => Math.Max(blocks.RentedBytes - _leaderlessBytes, log.PendingBytes) + sender.BufferBytes;

    /// <summary>Whether a write may be proposed now. Each group can always use its equal part of the limit.</summary>
    public bool Admits(PartitionReplica replica, int bytes, bool othersWait) =>
        (!othersWait && UsedBytes < LimitBytes) || replica.Raft.LogBytes + bytes <= LimitBytes / groups.All.Count;

    /// <summary>
    /// Whether a follower takes more entries now. If not, they count as lost, and the leader sends them again. Only entries that this
    /// node can free by itself count, by writing or applying them, so nodes never wait for each other in a circle.
    /// </summary>
    public bool AcceptsEntries()
    {
        long limit = 2 * LimitBytes;
        if (blocks.RentedBytes + log.PendingBytes < limit)
        {
            return true;
        }

        long backlog = log.PendingBytes;
        foreach (PartitionReplica replica in groups.Partitions.Where(static replica => !replica.IsLeader))
        {
            replica.Raft.Compact(replica.Raft.Applied);

            // A replica that awaits a snapshot has a limit of its own, and may need entries to get one.
            backlog += replica.Raft.AwaitsState && !replica.IsLoading ? 0 : replica.Raft.LogBytes - replica.Raft.UncommittedBytes;
        }

        return backlog < limit;
    }

    /// <summary>Frees memory if it is short. Returns whether there is room for writes.</summary>
    public bool Trim()
    {
        long limit = LimitBytes;
        _leaderlessBytes = 0;
        if (blocks.RentedBytes + sender.BufferBytes >= limit - (limit / 4))
        {
            DropEntries(limit);
        }

        return UsedBytes < limit;
    }

    /// <summary>Updates the metrics.</summary>
    public void Report() => _reported.Add(blocks.RentedBytes + sender.BufferBytes - _reported.Bytes);

    /// <inheritdoc/>
    public void Dispose() => _reported.Dispose();

    private void DropEntries(long limit)
    {
        foreach (Replica replica in groups.All)
        {
            replica.Raft.Compact(replica.Raft.HeldByAll);
            _leaderlessBytes += replica.Raft.Leader is null ? replica.Raft.UncommittedBytes : 0;
        }

        _leaderlessBytes = Math.Min(_leaderlessBytes, limit);
        DropLargest(limit / 2);
    }

    /// <summary>Followers go first: they keep applied entries only in case they are elected.</summary>
    private void DropLargest(long targetBytes)
    {
        if (UsedBytes <= targetBytes)
        {
            return;
        }

        IEnumerable<Replica> retaining = groups.All.Where(static replica => replica.Raft.FirstIndex <= replica.Raft.Applied);
        foreach (Replica replica in retaining.OrderBy(static replica => (replica.IsLeader, -replica.Raft.LogBytes)))
        {
            replica.Raft.Compact(replica.Raft.Applied);
            if (UsedBytes <= targetBytes)
            {
                return;
            }
        }
    }
}
