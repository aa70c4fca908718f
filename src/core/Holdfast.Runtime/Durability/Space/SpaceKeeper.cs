using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Snapshots;
using Holdfast.Runtime.Durability.Wal;
using Holdfast.Storage;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Sees to it that there is room on the disk: takes snapshots that let the log go, sooner when little is free, and deletes what is not needed any more.
/// </summary>
internal sealed class SpaceKeeper(
    GroupSet groups,
    DiskSpace space,
    LogPipeline log,
    SnapshotStore store,
    SnapshotTaker snapshots,
    SnapshotSender sender,
    SnapshotReceiver receiver,
    BulkWork bulk,
    long snapshotLogBytes)
{
    /// <summary>
    /// A group's log that is small is written again rather than snapshotted, to free the segment that holds its beginning. That needs it in
    /// memory, so this is less than <see cref="RaftOptions.MinLogBytes"/>.
    /// </summary>
    public const long RewriteBytes = 256 * 1024;

    private const int SegmentsAtEase = 4;

    /// <summary>How much may wait in memory for room in the log, and no more than a segment, before deletes are refused too.</summary>
    private const int MaxHeldLogBytes = 16 * 1024 * 1024;

    /// <summary>A state that has shrunk by less is not worth a snapshot: even the smallest node has that much memory to load it.</summary>
    private const long MinShrinkBytes = 32 << 20;

    private bool _snapshotLacksRoom;

    /// <summary>How the disk was when it was last looked at.</summary>
    public DiskHealth Health { get; private set; }

    /// <summary>The bytes that files were given so far whose writing has ended. Any thread.</summary>
    public long SettledBytes => space.Settled;

    /// <summary>Whether so little is free that writes are to be refused.</summary>
    public bool IsFull => space.IsLow || log.LacksRoom || _snapshotLacksRoom;

    /// <summary>Whether so much waits for room in the log that deletes are to be refused too.</summary>
    public bool IsLogHeld => log.HeldBytes > Math.Min(MaxHeldLogBytes, log.SegmentBytes);

    /// <summary>What others are told of the disk.</summary>
    public DiskState State => IsFull ? DiskState.Full : Health.IsSlow ? DiskState.Slow : DiskState.Ok;

    /// <inheritdoc cref="DiskSpace.Reserve"/>
    public long ReservedBytes => space.Reserve;

    /// <summary>The disk was looked at. Of what is free each engine of the node gets what its snapshots need, and an equal part of the rest.</summary>
    /// <param name="health">What was found.</param>
    /// <param name="reservedByOthers">What the other engines' snapshots need, in bytes.</param>
    /// <param name="engines">How many engines own partitions.</param>
    public void Measured(DiskHealth health, long reservedByOthers, int engines)
    {
        Health = health;
        long own = engines == 1 ? 0 : space.Reserve;
        long share = own + ((health.FreeBytes - own - reservedByOthers) / engines);
        space.Measured(Math.Clamp(share, 0, Math.Max(0, health.FreeBytes)), health.SettledBytes);
        _snapshotLacksRoom = receiver.LacksRoom();
        if (IsFull)
        {
            MakeRoom();
        }

        space.LetDip(log.HeldBytes > 0 && snapshots.IsIdle && !receiver.IsReceiving);
    }

    /// <summary>Runs each second, regardless of the free space, and when a follower's log is no longer kept.</summary>
    public void LetLogGo()
    {
        foreach (Replica replica in groups.All)
        {
            // A start rebuilds the deleted data before it replays the deletions, and the node may have less memory by then.
            long memoryBytes = replica.MemoryBytes;
            replica.PeakMemoryBytes = Math.Max(replica.PeakMemoryBytes, memoryBytes);
            bool hasShrunk = replica.PeakMemoryBytes - memoryBytes > Math.Max(MinShrinkBytes, memoryBytes);

            // Short entries such as SORT can take long to replay. A step takes about as long as a byte of ordinary entries.
            CallRunner? calls = (replica as PartitionReplica)?.Machine.State.Calls;
            bool isLogLong = Math.Max(replica.LoggedBytes, calls?.AppliedSteps ?? 0) > MaxLogBytesOf(replica);
            if (hasShrunk || (isLogLong && !LogRetention.DefersSnapshot(replica)))
            {
                snapshots.Want(replica);
                calls?.AppliedSteps = 0;
            }
        }

        long allowed = groups.All.Sum(replica => Math.Min(store.StoredBytes(replica.StoredAs), MaxLogBytesOf(replica)));
        long excess = log.RetainedBytes - Math.Max(SegmentsAtEase * log.SegmentBytes, allowed);
        if (excess > 0)
        {
            FreeSegments(excess, RewriteBytes * groups.All.Count);
        }

        DeleteUnneeded();
    }

    /// <summary>Deletes the files that newer ones replaced.</summary>
    public void DeleteUnneeded()
    {
        while (store.TakeUpkeep() is { } upkeep)
        {
            long bytes = (upkeep as SnapshotDeletion)?.Bytes ?? 0;
            space.BeginDeletion(bytes);
            bulk.Submit(upkeep, _ => space.EndDeletion(bytes));
        }
    }

    /// <summary>
    /// The log that triggers a snapshot. The manual's disk size leaves the log as much as the data, and 1 GiB. Half of that stays free for
    /// the writes during the snapshot, and for a follower that catches up.
    /// </summary>
    private long MaxLogBytesOf(Replica replica) =>
        Math.Max(snapshotLogBytes, Math.Min(replica.SnapshotBytes, (replica.SnapshotBytes / 2) + (2 * snapshotLogBytes)));

    /// <summary>
    /// Little is free: gives back what can be had, by snapshots sooner than usual. The smallest come first: they fit where others don't,
    /// and what they let go of makes room for those.
    /// </summary>
    private void MakeRoom()
    {
        sender.MakeRoom();
        receiver.MakeRoom(groups.All);
        foreach (Replica replica in groups.All.OrderBy(replica => replica.SnapshotBytes))
        {
            // Its state has shrunk, by deletes: so will what is stored of it.
            if (store.StoredBytes(replica.StoredAs) + replica.LoggedBytes - SnapshotReserve.NextOf(replica) >= log.SegmentBytes)
            {
                snapshots.Want(replica);
            }
        }

        FreeSegments(space.Lacking, maxRewritten: log.SegmentBytes / 4);
        DeleteUnneeded();
    }

    /// <summary>
    /// Groups that pin the oldest segments, of so many bytes together, are snapshotted or rewritten, so that idle groups beside a busy one do
    /// not keep its whole log. Rewriting costs the log at most so many bytes.
    /// </summary>
    private void FreeSegments(long bytes, long maxRewritten)
    {
        foreach (LogPin pin in log.CollectPins(bytes))
        {
            if (groups.Find(StoredGroup.GroupOf(pin.Group)) is not { } replica || replica.StoredAs != pin.Group)
            {
                continue;
            }

            if (pin.ByState)
            {
                log.RewriteState(replica);
            }

            if (pin.ByEntries && pin.LastEntry > log.Release(replica) && !LogRetention.DefersSnapshot(replica))
            {
                FreeEntries(replica, ref maxRewritten);
            }
        }
    }

    private void FreeEntries(Replica replica, ref long maxRewritten)
    {
        LogIndex first = replica.SnapshotIndex.Next;
        bool isOld = IsFull && replica.RewrittenAfter == replica.SnapshotIndex;
        bool isLarge = replica.LoggedBytes > Math.Min(RewriteBytes, maxRewritten);
        if (isOld || isLarge || log.LacksRoom || first < replica.Raft.FirstIndex || first > replica.Raft.LastIndex)
        {
            snapshots.Want(replica);
        }
        else if (!replica.Raft.HasReady && replica.Raft.Durable == replica.Raft.LastIndex)
        {
            // Else entries whose term is not durable yet would come before it: next second.
            maxRewritten -= replica.LoggedBytes;
            replica.LoggedBytes = 0;
            replica.RewrittenAfter = replica.SnapshotIndex;
            log.RewriteEntries(replica, replica.Raft.EntriesFrom(first).Span);
        }
    }
}
