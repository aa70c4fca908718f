using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>
/// Makes the appends that are due, when the caller takes them: so all that was proposed in between goes in one, and the
/// entries are shown in place instead of copied.
/// </summary>
internal sealed class Replicator(RaftReplica replica)
{
    /// <summary>Puts into <paramref name="ready"/> all that may be sent to <paramref name="peer"/> now.</summary>
    public void Send(PeerProgress peer, Ready ready)
    {
        RaftLog log = replica.Log;
        while (IsDue(peer))
        {
            LogIndex previous = peer.Next.Previous;
            if (!log.TryTerm(previous, out Term previousTerm))
            {
                peer.BecomeSnapshot(replica.SnapshotChunkBytes, replica.ElectionTicksMin);
                break;
            }

            int bytes = 0;
            ReadOnlyMemory<Entry> entries = peer.MaySendEntries
                ? log.Slice(peer.Next, LastFor(peer), replica.Options.MaxBytesPerAppend, out bytes)
                : default;
            ready.MessageList.Add(Message.Append(
                replica.Id, peer.Id, replica.Term, new EntryId(previousTerm, previous), log.Commit, entries, replica.HeldByAll));
            peer.Sent(previous + (ulong)entries.Length, bytes, log.Commit);
        }

        if (peer.State == ProgressState.Replicate && peer.Next > LastFor(peer))
        {
            peer.CaughtUp();
        }

        if (peer.Snapshot?.TakeRequest() is not { } request)
        {
            return;
        }

        // Without the log after it, another snapshot would be sent in vain, unless the group is idle or needs this voter for its quorum.
        bool lacksLog = request.Meta is null && !replica.ServesOutrunVoters
            && peer is { IsVoter: true, IsOutrun: true, State: ProgressState.Snapshot };
        if (!lacksLog || !peer.TryPostponeSnapshot(log.Commit, replica.Now))
        {
            ready.SnapshotReadList.Add(request);
        }
    }

    /// <summary>
    /// Up to where <paramref name="peer"/> may get the log. A learner gets only committed entries, which all replicas that can be elected have:
    /// with others it might refuse them all once it votes. A replica gets everything as soon as a configuration in this log gives it a vote,
    /// committed or not, since that commit may need it. Whoever counts on its vote then holds that configuration, and so all that is before it.
    /// What is after it reaches the new voter only with it, so that the new voter can be elected itself.
    /// </summary>
    public LogIndex LastFor(PeerProgress peer) =>
        peer.IsVoter || replica.Options.Bugs.SendsUncommittedToLearners ? replica.Log.Last.Index : replica.Log.Commit;

    private bool IsDue(PeerProgress peer) =>
        peer.MustSend || (peer.State == ProgressState.Replicate && peer.MaySendEntries && peer.Next <= LastFor(peer));
}
