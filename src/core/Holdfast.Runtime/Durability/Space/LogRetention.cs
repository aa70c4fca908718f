using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Snapshots;
using Holdfast.Runtime.Durability.Wal;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>A follower that needs entries from its leader's disk.</summary>
/// <param name="Progress">Its last known progress.</param>
/// <param name="NeedsLogAfter">It needs the entries after this one.</param>
/// <param name="CopiedBytes">The most that it has had of the snapshot that it is getting.</param>
/// <param name="CreditBytes">The size of the log that it needed when its snapshot last advanced. That much more is kept for it.</param>
/// <param name="KeepsLog">False if it needs too much. It stays listed, so that a stalled transfer doesn't get credit again.</param>
internal readonly record struct LaggingFollower(
    ReplicaProgress Progress, LogIndex NeedsLogAfter, ulong CopiedBytes, long CreditBytes, bool KeepsLog);

/// <summary>
/// Decides how much log the leaders of an engine keep for lagging followers, although their own snapshots cover it (docs/adr/0002). The
/// limit is the size of the engine's data plus <paramref name="extraBytes"/>, since a snapshot is cheaper beyond that.
/// </summary>
internal sealed class LogRetention(GroupSet groups, LogPipeline log, DiskSpace space, SnapshotSender sender, long extraBytes)
{
    /// <summary>Whether a follower is getting the newest snapshot. Another one would free no log, and the old file would stay.</summary>
    public static bool DefersSnapshot(Replica replica) =>
        Array.Exists(replica.LaggingFollowers, follower => follower.KeepsLog && follower.Progress.SnapshotIndex == replica.SnapshotIndex);

    /// <summary>Frees what followers no longer need, or can't have. Returns true if a snapshot is no longer deferred.</summary>
    public bool Update()
    {
        bool endedDeferral = false;
        for (int i = 0; i < groups.All.Count; i++)
        {
            Replica replica = groups.All[i];
            if (replica.LaggingFollowers.Length > 0 || sender.IsSending(replica))
            {
                bool deferred = DefersSnapshot(replica);
                Update(replica);
                endedDeferral |= deferred && !DefersSnapshot(replica);
            }
        }

        return endedDeferral;
    }

    /// <summary>Updates one replica. Call it when that has a new snapshot.</summary>
    public void Update(Replica replica)
    {
        List<LaggingFollower> lagging = [];
        if (replica.IsLeader && space.HasRoomForFollowers && !log.LacksRoom)
        {
            long maxBytes = extraBytes + groups.All.Sum(static each => each.SnapshotBytes);
            foreach (ReplicaProgress progress in replica.Raft.Progress)
            {
                if (progress.Replica != replica.Raft.Id && FindLag(replica, progress, maxBytes) is { } follower)
                {
                    lagging.Add(follower);
                }
            }
        }

        replica.LaggingFollowers = [.. lagging];
        log.Release(replica);
        sender.CloseUnneeded(replica);
    }

    private LaggingFollower? FindLag(Replica replica, ReplicaProgress progress, long maxBytes)
    {
        // A follower that hasn't replied to this leader yet may need any entry.
        LogIndex oldest = replica.Raft.FirstStoredIndex.Previous;
        LogIndex after = progress.State == ProgressState.Snapshot ? progress.SnapshotIndex ?? replica.SnapshotIndex
            : progress.Match == LogIndex.Zero ? oldest
            : progress.Match;
        bool lags = progress.SnapshotIndex is not null || after < LogIndex.Max(replica.SnapshotIndex, replica.Raft.FirstIndex.Previous);
        if (!lags || after < oldest)
        {
            return null;
        }

        // The writes during a transfer don't count, or a follower with a large snapshot would need one after another.
        LaggingFollower before = Array.Find(replica.LaggingFollowers, follower => follower.Progress.Replica == progress.Replica);
        ulong copied = before.Progress.SnapshotIndex == progress.SnapshotIndex ? before.CopiedBytes : 0;
        long bytes = log.BytesKeptAfter(replica, after);
        long credit = progress.SnapshotOffset > copied ? bytes : before.CreditBytes;
        return new LaggingFollower(progress, after, Math.Max(copied, progress.SnapshotOffset), credit, bytes <= maxBytes + credit);
    }
}
