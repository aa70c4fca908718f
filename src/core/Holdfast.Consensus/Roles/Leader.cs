using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>Orders the log, sends it to all, and decides what is committed (Ongaro §3.5, §3.6).</summary>
internal sealed partial class Leader(RaftReplica replica) : Role(replica, RoleKind.Leader)
{
    private readonly ReadRounds _reads = new(replica.Options, replica.Clock);
    private readonly Replicator _replicator = new(replica);
    private LeadershipTransfer? _transfer;
    private long _nextHeartbeat;
    private bool _hasWork;
    private bool _commitIsNews;
    private bool _committedInTerm;

    /// <inheritdoc/>
    public override long Due => _commitIsNews || _holdsBackEntries || _holdsBackRound || _reads.WaitsToOverlap
        ? Replica.Now
        : Math.Min(_nextHeartbeat, _transfer?.Deadline ?? long.MaxValue);

    /// <inheritdoc/>
    public override bool HasWork => _hasWork;

    /// <summary>What it knows of each replica.</summary>
    public ProgressTable Peers { get; } = new();

    /// <summary>Whom it hands over to, if it does.</summary>
    public ReplicaId? TransferTarget => _transfer?.Target;

    /// <inheritdoc/>
    public override void Enter()
    {
        Replica.LeadTerm();
        OnConfigurationChanged();
        ScheduleHeartbeat();

        // Entries of earlier terms are committed only through one of this term (Ongaro §3.6.2), and what is committed is known
        // only then (§6.4): so the term begins with an entry.
        AppendEntry(EntryKind.NoOp, []);
    }

    /// <inheritdoc/>
    public override void Leave()
    {
        _transfer = null;
        _reads.RejectAll(Replica.Effects);
    }

    /// <inheritdoc/>
    public override void Tick()
    {
        if (Replica.Now >= _transfer?.Deadline)
        {
            _transfer = null;
        }

        if (_holdsBackEntries || _holdsBackRound)
        {
            SendHeldBack();
        }

        if (_commitIsNews)
        {
            FlushCommit();
        }

        _hasWork |= _reads.WantsRound;
        if (Replica.Now >= _nextHeartbeat)
        {
            ScheduleHeartbeat();
            OnHeartbeatDue();
        }
    }

    /// <inheritdoc/>
    public override void OnPersisted()
    {
        Self?.LeaderDurable(Replica.Writes.Durable);
        AdvanceCommit();
    }

    /// <inheritdoc/>
    public override void OnConfigurationChanged()
    {
        Peers.Follow(Replica.Membership.Current, Replica.Log.Last.Index.Next, Replica.Options, Replica.Clock);
        Self?.LeaderDurable(Replica.Writes.Durable);
        NoteHeldByAll();
        if (_transfer is { } transfer && !Replica.Membership.Current.IsIncomingVoter(transfer.Target))
        {
            _transfer = null;
        }

        _prompt.Choose(Peers, Replica.Membership.Current);

        // Those who are left may have answered already, and nobody else may be there to answer.
        ConfirmReads(Replica.Effects);
        _hasWork = true;
    }

    /// <inheritdoc/>
    public override void OnAppendResponse(in Message message)
    {
        if (Hear(message.From) is not { } peer)
        {
            return;
        }

        _hasWork = true;
        LogIndex index = message.LogPosition.Index;
        if (message.Reject)
        {
            EntryId meeting = Replica.Log.LastNotAbove(message.Hint);
            peer.Refused(index, (meeting == default ? Replica.Log.Stored.LastNotAbove(message.Hint) : meeting).Index);
            return;
        }

        if (index > Replica.Log.Last.Index)
        {
            Replica.Refuse(message.From,
                $"acknowledged entry {index} in term {Replica.Term}, although the leader's log ends at {Replica.Log.Last}");
            return;
        }

        bool progressed = peer.Accepted(index, message.Commit, Replica.Log.Stored.Base.Index);
        _commitIsNews |= peer.Commit < Replica.Log.Commit;
        if (progressed)
        {
            PreferIfFirst(peer);
            AdvanceCommit();
            CompleteTransfer();
        }
    }

    /// <inheritdoc/>
    public override void OnHeartbeatResponse(in Message message)
    {
        // A later round than was sent is the answer to a leader that this one was before its log went back.
        if (Hear(message.From) is { } peer && message.Round <= _reads.Round)
        {
            peer.Answered(message.Round);
            PreferIfFirst(peer);
            ConfirmReads(Replica.Effects);
        }
    }

    /// <inheritdoc/>
    public override void OnSnapshotChunkResponse(in Message message)
    {
        if (Hear(message.From) is not { Snapshot: { } snapshot } peer)
        {
            return;
        }

        if (peer.State == ProgressState.Snapshot && snapshot.Meta?.Id.Index < Replica.Log.Stored.Base.Index)
        {
            // The log after this snapshot is gone, so the follower needs a newer one.
            snapshot.OnUnavailable(Replica.Now);
        }
        else
        {
            snapshot.OnResponse(message.LogPosition, message.Offset, Replica.Now);
        }

        _hasWork = true;
    }

    private PeerProgress? Self => Peers.Find(Replica.Id);

    /// <summary>Puts an entry of this term at the end of the log.</summary>
    private EntryId AppendEntry(EntryKind kind, ReadOnlySpan<byte> data)
    {
        var id = new EntryId(Replica.Term, Replica.Log.Last.Index.Next);
        Replica.Append(id, kind, data);
        _heldBackBytes += data.Length;
        _hasWork = true;
        return id;
    }

    private PeerProgress? Hear(ReplicaId from)
    {
        PeerProgress? peer = Peers.Find(from);
        peer?.Heard(Replica.Now);
        return peer;
    }

    /// <summary>
    /// Commits what is durable at a quorum, if it is of this term: an entry of an earlier one may yet be overwritten though a
    /// quorum holds it (Ongaro §3.6.2, figure 3.7).
    /// </summary>
    private void AdvanceCommit()
    {
        NoteHeldByAll();
        LogIndex reached = Peers.QuorumMatch(Replica.Membership.Current);
        if (reached <= Replica.Log.Commit || (Replica.Log.IdAt(reached).Term != Replica.Term && !Replica.Options.Bugs.CommitsOldTermEntries))
        {
            return;
        }

        Replica.Log.CommitTo(reached);
        _commitIsNews = true;
        _hasWork = true;
        if (!_committedInTerm)
        {
            _committedInTerm = true;
            _reads.Open(reached);
        }

        OnConfigurationCommitted();
    }

    private void NoteHeldByAll() => Replica.HeldByAll = Peers.LowestMatch(heardAfter: Replica.Now - Replica.ElectionTicksMax);

    /// <summary>All leaders that share a clock beat at the same ticks, whenever each was elected: so their heartbeats share frames.</summary>
    private void ScheduleHeartbeat()
    {
        int each = Replica.Options.HeartbeatTicks;
        _nextHeartbeat = ((Replica.Now / each) + 1) * each;
    }

    private void OnHeartbeatDue()
    {
        long heardAt = Peers.QuorumHeardAt(Replica.Membership.Current, Replica.Id, Replica.Now);
        if (Replica.Now - heardAt >= Replica.ElectionTicksMax)
        {
            // Check-quorum (Ongaro §6.2): clients must not wait for a leader that can't commit.
            Replica.BecomeFollower(Replica.Term, leader: null);
            return;
        }

        if (_reads.IsGathering)
        {
            _reads.Start(Replica.Clock.Micros);
            ConfirmReads(Replica.Effects);
        }

        _prompt.RoundSentToAll = _reads.Round;
        foreach (PeerProgress peer in Peers.All)
        {
            if (peer.Id != Replica.Id)
            {
                bool active = IsActive(peer);
                SendHeartbeat(peer.Id);
                peer.OnHeartbeat(Replica.Log.Commit, active);
                peer.Snapshot?.OnHeartbeat(Replica.Now, active);
            }
        }

        CompleteTransfer();
        _hasWork = true;
    }

    /// <summary>
    /// The commit index goes with the next entries; where none follow within a tick, alone. So a busy group spends no message
    /// on it, and an idle one learns it soon.
    /// </summary>
    private void FlushCommit()
    {
        _commitIsNews = false;
        foreach (PeerProgress peer in Peers.All)
        {
            _commitIsNews |= peer.Id != Replica.Id && !peer.FlushCommit(Replica.Log.Commit);
        }

        _hasWork = true;
    }

    private bool IsActive(PeerProgress peer) =>
        peer.Id == Replica.Id || Replica.Now - peer.HeardAt < Replica.ElectionTicksMax;

    private void SendHeartbeat(ReplicaId to) =>
        Replica.Send(Message.Heartbeat(Replica.Id, to, Replica.Term, _reads.Round));

    private void ConfirmReads(Ready ready)
    {
        if (_reads.IsUnderway)
        {
            _reads.Confirm(Peers.QuorumRound(Replica.Membership.Current, Replica.Id, _reads.Round), ready);
            _hasWork |= _reads.WantsRound;
        }
    }
}
