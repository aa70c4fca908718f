using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Snapshots;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Durability.Wal;
using Holdfast.Storage;

namespace Holdfast.Runtime.Durability;

/// <summary>The disk side of an engine's replicas: the write-ahead log, snapshots, and the space that they take.</summary>
internal sealed class ReplicaStorage : IDisposable
{
    private readonly GroupSet _groups;
    private readonly SnapshotStore _store;
    private readonly RaftClock _clock;
    private readonly Action<GroupId, string>? _reportUnreadable;

    public ReplicaStorage(EngineOptions options, RecoveredNode recovered, IDiskLanes lanes, GroupSet groups, RaftClock clock)
    {
        (_groups, _store, _clock) = (groups, recovered.Snapshots, clock);
        Bulk = new BulkWork(lanes);
        Log = new LogPipeline(recovered.Log, lanes, clock, options.MaxCommitDelayMicros, groups.MarkDirty);
        var space = new DiskSpace(recovered.Log.SegmentBytes, recovered.Log.SmallSegmentBytes, SnapshotReserveBytes);
        recovered.Log.Space = space;
        Snapshots = new SnapshotTaker(_store, Bulk, space, options.ReplicationBytes, OnSnapshotTaken, OnSnapshotFailed)
        {
            StepBytes = options.SnapshotStepBytes,
        };
        Sender = new SnapshotSender(_store, Bulk, Snapshots, () => options.MaxSnapshotPieceBytesOf(groups.All.Count), groups.MarkDirty);
        Receiver = new SnapshotReceiver(_store, Bulk, space, options.ReplicationBytes, clock, groups.MarkDirty);
        LogSender = new LogSender(recovered.Log, Bulk, (int)Math.Min(options.ReplicationBytes / 4, int.MaxValue), OnLogUnreadable);
        Retention = new LogRetention(groups, Log, space, Sender, options.MaxLogBytes);
        Space = new SpaceKeeper(groups, space, Log, _store, Snapshots, Sender, Receiver, Bulk, options.SnapshotLogBytes);
        _reportUnreadable = options.OnUnreadableLog;
    }

    /// <summary>Runs all disk work other than the log's.</summary>
    public BulkWork Bulk { get; }

    public LogPipeline Log { get; }

    public LogSender LogSender { get; }

    public LogRetention Retention { get; }

    public SnapshotTaker Snapshots { get; }

    public SnapshotSender Sender { get; }

    public SnapshotReceiver Receiver { get; }

    public SpaceKeeper Space { get; }

    /// <summary>Handles finished disk work.</summary>
    public void Complete(DiskWork work)
    {
        switch (work)
        {
            case LogBatch batch:
                Log.Complete(batch, _clock.Micros);
                break;
            case LogUpkeep upkeep:
                Log.Complete(upkeep);
                break;
            default:
                bool known = Bulk.TryComplete(work);
                Invariant.Require(known, "disk work completes once, at the engine that submitted it");
                break;
        }
    }

    /// <summary>Cancels a removed replica's snapshot work and frees its space.</summary>
    public void Remove(Replica replica)
    {
        Snapshots.Cancel(replica);
        Sender.StopSending(replica);
        Receiver.Forget(replica.Group);
        Delete(replica.StoredAs);
        Space.DeleteUnneeded();
    }

    /// <summary>Drops the log records and snapshots that are stored under a group number.</summary>
    public void Delete(GroupId storedAs)
    {
        Log.Forget(storedAs);
        _store.Remove(storedAs);
    }

    /// <summary>Abandons the snapshots in progress.</summary>
    public void Dispose() => Snapshots.Dispose();

    private long SnapshotReserveBytes() => SnapshotReserve.Of(_groups.All, _store) - Snapshots.WrittenBytes;

    private void OnSnapshotFailed(Replica replica) => Sender.NotTaken(replica);

    private void OnSnapshotTaken(Replica replica)
    {
        // The replaced file must count as free at once: before the room for followers is judged, or after its last reader was closed.
        Space.DeleteUnneeded();
        Retention.Update(replica);
        Space.DeleteUnneeded();
        Sender.Taken(replica);
        _groups.MarkDirty(replica);
    }

    /// <summary>The follower needs a snapshot now, and so does this node's next start, which would find the damage too.</summary>
    private void OnLogUnreadable(Replica replica, string problem)
    {
        _reportUnreadable?.Invoke(replica.Group, problem);
        Retention.Update(replica);
        Snapshots.Want(replica);
    }
}
