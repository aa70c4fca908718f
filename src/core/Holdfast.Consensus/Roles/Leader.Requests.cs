using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>What a leader is asked for by its own node: proposals, reads, snapshots to send, status.</summary>
internal sealed partial class Leader
{
    /// <summary>Puts a command, or a piece of one, in the log.</summary>
    public ProposeResult Propose(EntryKind kind, ReadOnlySpan<byte> command, out EntryId id)
    {
        id = default;
        if (_transfer is not null || IsLeaving)
        {
            return ProposeResult.Transferring;
        }

        // One more is let in, however large: a bound that counted it would keep large ones out as long as small ones come.
        if (Replica.Log.UncommittedBytes >= Replica.Options.MaxUncommittedBytes)
        {
            return ProposeResult.TooMuchUncommitted;
        }

        id = AppendEntry(kind, command);
        return ProposeResult.Accepted;
    }

    /// <summary>Takes a linearizable read.</summary>
    public ReadResult RequestRead(ulong context, bool isWitnessed)
    {
        _hasWork = true;
        return _reads.Request(context, Replica.Log.Commit, Replica.Clock.Micros, isWitnessed, Replica.Effects);
    }

    /// <summary>See <see cref="RaftNode.LogRead"/>.</summary>
    public bool OnLogRead(ReplicaId to, ReadOnlyMemory<Entry> entries)
    {
        if (Peers.Find(to) is not { } peer)
        {
            return true;
        }

        peer.EndRead();
        _hasWork |= !entries.IsEmpty;
        return entries.IsEmpty || _replicator.SendStored(peer, entries, Replica.Effects);
    }

    /// <summary>Bytes of a snapshot that was asked for.</summary>
    public void OnSnapshotRead(ReplicaId to, SnapshotMeta meta, ulong offset, ReadOnlyMemory<byte> data, bool last)
    {
        if (Peers.Find(to) is not { Snapshot: { } snapshot })
        {
            return;
        }

        if (snapshot.Meta is null && meta.Id.Index < (snapshot.AtLeast ?? Replica.Log.Stored.Base.Index))
        {
            // The entries after it were dropped while it was taken or read.
            snapshot.OnUnavailable(Replica.Now);
        }
        else if (snapshot.OnRead(meta, offset, data.Length, last, Replica.Now))
        {
            Replica.Send(Message.SnapshotChunk(Replica.Id, to, Replica.Term, meta, offset, data, last));
        }
    }

    /// <summary>Sends a snapshot to a follower whose state machine begins anew, beside the log.</summary>
    public void OfferState(ReplicaId to, LogIndex atLeast)
    {
        Invariant.Require(atLeast <= Replica.Log.Applied, "only a snapshot that can be taken is offered");
        if (to != Replica.Id && Peers.Find(to) is { } peer)
        {
            _hasWork |= peer.OfferState(atLeast, Replica.SnapshotChunkBytes, Replica.ElectionTicksMin);
        }
    }

    /// <summary>The follower has its state.</summary>
    public void WithdrawState(ReplicaId to) => Peers.Find(to)?.WithdrawState();

    /// <summary>There is no such snapshot now.</summary>
    public void OnSnapshotUnavailable(ReplicaId to) => Peers.Find(to)?.Snapshot?.OnUnavailable(Replica.Now);

    /// <summary>Messages to <paramref name="peer"/> may be lost.</summary>
    public void OnUnreachable(ReplicaId peer)
    {
        if (peer != Replica.Id)
        {
            Peers.Find(peer)?.Unreachable();
            _prompt.Choose(Peers, Replica.Membership.Current);
            SendToAll();
        }
    }

    /// <summary>What it knows of each replica, itself among them.</summary>
    public ReplicaProgress[] DescribeProgress() => [.. Peers.All.Select(peer => new ReplicaProgress(
        peer.Id,
        peer.State,
        peer.Match,
        peer.Next,
        peer.Id == Replica.Id ? Replica.Log.Commit : peer.Commit,
        peer.InflightBytes,
        peer.IsVoter,
        IsActive(peer),
        peer.Snapshot?.Offset ?? 0,
        peer.Snapshot?.Meta?.Id.Index))];
}
