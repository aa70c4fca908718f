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
        if (peer.State != ProgressState.Snapshot && peer.Next <= log.Stored.Base.Index && IsDue(peer))
        {
            peer.BecomeSnapshot(replica.SnapshotChunkBytes, replica.ElectionTicksMin);
        }

        if (peer.Next >= log.First)
        {
            SendFromMemory(peer, ready);
        }
        else if (peer.Next > log.Stored.Base.Index)
        {
            RequestStored(peer, ready);
        }

        if (peer.Snapshot?.TakeRequest() is { } request)
        {
            ready.SnapshotReadList.Add(request);
        }
    }

    /// <summary>
    /// Sends entries that were read from the disk, if the follower still needs them. An index and a term identify an entry, so comparing
    /// those rules out one that a later leader has replaced. Returns false if there is such an entry.
    /// </summary>
    public bool SendStored(PeerProgress peer, ReadOnlyMemory<Entry> entries, Ready ready)
    {
        if (peer.State != ProgressState.Replicate || entries.Span[0].Id.Index != peer.Next
            || !TryTerm(peer.Next.Previous, out Term previousTerm))
        {
            return true;
        }

        LogIndex index = peer.Next;
        foreach (ref readonly Entry entry in entries.Span)
        {
            if (!TryTerm(index, out Term term) || entry.Id != new EntryId(term, index))
            {
                return false;
            }

            index = index.Next;
        }

        while (!entries.IsEmpty && peer.MaySendEntries)
        {
            int count = Entry.CountFitting(entries.Span, replica.Options.MaxBytesPerAppend, out int bytes);
            Append(peer, previousTerm, entries[..count], bytes, ready);
            previousTerm = entries.Span[count - 1].Id.Term;
            entries = entries[count..];
        }

        return true;
    }

    /// <summary>
    /// Up to where <paramref name="peer"/> may get the log. A learner gets only committed entries, which all replicas that can be elected have:
    /// with others it might refuse them all once it votes. A replica gets everything as soon as a configuration in this log gives it a vote,
    /// committed or not, since that commit may need it. Whoever counts on its vote then holds that configuration, and so all that is before it.
    /// What is after it reaches the new voter only with it, so that the new voter can be elected itself.
    /// </summary>
    public LogIndex LastFor(PeerProgress peer) =>
        peer.IsVoter || replica.Options.Bugs.SendsUncommittedToLearners ? replica.Log.Last.Index : replica.Log.Commit;

    private void SendFromMemory(PeerProgress peer, Ready ready)
    {
        while (IsDue(peer))
        {
            int bytes = 0;
            ReadOnlyMemory<Entry> entries = peer.MaySendEntries
                ? replica.Log.Slice(peer.Next, LastFor(peer), replica.Options.MaxBytesPerAppend, out bytes)
                : default;
            Append(peer, replica.Log.IdAt(peer.Next.Previous).Term, entries, bytes, ready);
        }
    }

    /// <summary>A probe goes without entries, so nothing is read for a follower that is down.</summary>
    private void RequestStored(PeerProgress peer, Ready ready)
    {
        if (peer.MustSend && TryTerm(peer.Next.Previous, out Term previousTerm))
        {
            Append(peer, previousTerm, entries: default, bytes: 0, ready);
        }

        // Followers can commit an entry before it is durable here. Until then, the disk may have an older one in its place.
        // The read continues into the log in memory, whose start moves meanwhile. Otherwise the follower would never reach it.
        if (peer.TryStartRead(LogIndex.Min(replica.Log.Commit, replica.Writes.Durable)) is { } request)
        {
            ready.LogReadList.Add(request);
        }
    }

    private bool TryTerm(LogIndex index, out Term term) =>
        replica.Log.TryTerm(index, out term) || replica.Log.Stored.TryTerm(index, out term);

    private void Append(PeerProgress peer, Term previousTerm, ReadOnlyMemory<Entry> entries, int bytes, Ready ready)
    {
        var previous = new EntryId(previousTerm, peer.Next.Previous);
        ready.MessageList.Add(Message.Append(replica.Id, peer.Id, replica.Term, previous, replica.Log.Commit, entries, replica.HeldByAll));
        peer.Sent(previous.Index + (ulong)entries.Length, bytes, replica.Log.Commit);
    }

    private bool IsDue(PeerProgress peer) =>
        peer.MustSend || (peer.State == ProgressState.Replicate && peer.MaySendEntries && peer.Next <= LastFor(peer));
}
