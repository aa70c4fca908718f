using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Snapshots;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>The stage of a replica's copy of its partition.</summary>
internal enum CopyStage
{
    /// <summary>Its leader writes the snapshot that it will get.</summary>
    Taking,

    /// <summary>It gets the snapshot.</summary>
    Sending,

    /// <summary>It gets the log from there on.</summary>
    Following,
}

/// <summary>How far a replica's copy of its partition is, as its leader sees it.</summary>
/// <param name="Stage">What happens.</param>
/// <param name="Done">How much of that is done, in units that only grow while it goes on.</param>
/// <param name="UnitBytes">How many bytes such a unit is.</param>
/// <param name="LeftBytes">How many bytes are left to copy.</param>
/// <param name="KeptBytes">How much of the log is kept for it, in bytes.</param>
/// <param name="HasCaughtUp">Whether it is as far as it has to be.</param>
internal readonly record struct CopyStep(CopyStage Stage, long Done, double UnitBytes, long LeftBytes, long KeptBytes, bool HasCaughtUp = false)
{
    /// <summary>The copy needs the log after this entry.</summary>
    public LogIndex NeedsLogAfter { get; init; }

    /// <summary>How far a follower is; null while its copy waits to begin, and needs no log.</summary>
    public static CopyStep? Of(PartitionReplica replica, in ReplicaProgress follower, SnapshotTaker taker)
    {
        RaftNode raft = replica.Raft;
        if (follower.State != ProgressState.Snapshot)
        {
            if (follower.Match == LogIndex.Zero)
            {
                return null;
            }

            double entryBytes = (double)raft.LogBytes / Math.Max(1, raft.LastIndex.Next - raft.FirstIndex);
            ulong behind = raft.Commit > follower.Match ? raft.Commit - follower.Match : 0;
            bool hasCaughtUp = !follower.IsVoter && MemberPlan.HasCaughtUp(follower, raft.Commit);
            return new(CopyStage.Following, (long)follower.Match.Value, entryBytes, (long)(behind * entryBytes), raft.LogBytes, hasCaughtUp)
            {
                NeedsLogAfter = follower.Match,
            };
        }

        // The follower gets the newest snapshot if the log after it is still there. Otherwise it waits for the next one.
        long left = Math.Max(0, replica.SnapshotBytes - (long)follower.SnapshotOffset);
        LogIndex? sent = follower.SnapshotIndex ?? (replica.SnapshotIndex.Next >= raft.FirstIndex ? replica.SnapshotIndex : null);
        if (sent is { } snapshot)
        {
            return new(CopyStage.Sending, (long)follower.SnapshotOffset, 1, left, raft.LogBytes) { NeedsLogAfter = snapshot };
        }

        return taker.FindProgress(replica) is var (index, written, logged)
            ? new(CopyStage.Taking, written, 1, left + Math.Max(0, left - written), logged) { NeedsLogAfter = index }
            : null;
    }
}
