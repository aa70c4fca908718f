using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Durability;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.Liveness;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>The calls that <see cref="ReplicaDriver"/> makes to the node's controller.</summary>
internal interface IReplicaListener
{
    /// <summary>One of the engine's replicas became leader.</summary>
    void OnElected();

    /// <summary>The replica of group 0 made progress, so its state may have changed.</summary>
    void OnSystemProgress();
}

/// <summary>Drives the Raft nodes of an engine: ticks them, and executes each <see cref="Ready"/> that they produce.</summary>
internal sealed class ReplicaDriver(
    LocalNode node,
    GroupSet groups,
    PeerTable peers,
    ReplicaStorage storage,
    RequestPath requests,
    StateLoader loader,
    NodeTotals totals,
    TimingMonitor timing,
    RaftClock clock,
    IReplicaListener? listener)
{
    /// <summary>If nobody is elected for this much longer, a node with a slow disk campaigns anyway: its log may be the longest.</summary>
    private const long SlowDiskDelayMicros = 1_000_000;

    /// <summary>How many <see cref="Ready"/>s of one replica are executed before the other replicas run.</summary>
    private const int MaxReadiesInARow = 32;

    private readonly Router _router = requests.Router;
    private readonly List<Replica> _due = [];

    /// <summary>The longest that an election normally takes: four of the longest timeouts, which are 5/3 of the shortest.</summary>
    public static long ElectionMicros(Timing timing) => 2_000_000 + (timing.ExtraElectionMicros * 4 * 5 / 3);

    /// <summary>Ticks the replicas whose timers are due.</summary>
    public void TickReplicas()
    {
        groups.TakeDue(clock.Ticks, _due);
        foreach (Replica replica in _due)
        {
            if (node.Participates && clock.Micros >= node.CampaignFromMicros && !DefersForFirstStart(replica)
                && !DefersForSlowDisk(replica) && !DefersForLoad(replica))
            {
                Tick(replica);
            }

            if (replica.Raft.HasReady)
            {
                groups.MarkDirty(replica);
            }

            groups.Schedule(replica);
        }

        _due.Clear();
    }

    /// <summary>
    /// Processes the replicas that have pending work. Entries are applied only while this loop iteration has time, but messages are always
    /// sent: a group whose heartbeats waited for other groups' entries would lose its leader.
    /// </summary>
    public void ProcessDirty()
    {
        while (groups.LongWork.TryResumeDeferred(out PartitionReplica? deferred))
        {
            Drain(deferred);
        }

        int budget = groups.DirtyCount * 2;
        while (budget-- > 0 && groups.TryTakeDirty(out Replica? replica))
        {
            if (replica is PartitionReplica partition && partition.Reads.TryClose(out ulong context, out bool areWitnessed)
                && replica.Raft.RequestRead(context, areWitnessed) == ReadResult.NotLeader)
            {
                _router.Waiters.Resume(partition);
            }

            Drain(replica);
        }
    }

    /// <summary>Executes a replica's <see cref="Ready"/>s until it has none, or has had its share.</summary>
    public void Drain(Replica replica)
    {
        for (int i = 0; i < MaxReadiesInARow; i++)
        {
            if (!replica.Raft.HasReady)
            {
                replica.ObserveProgress();
                groups.Schedule(replica);
                return;
            }

            Execute(replica, replica.Raft.TakeReady());
        }

        groups.MarkDirty(replica);
    }

    /// <summary>Notifies the leaders here that entries in flight to a node may have been lost.</summary>
    public void ReportUnreachable(NodeId peer)
    {
        foreach (Replica replica in groups.All)
        {
            if (!replica.IsLeader)
            {
                continue;
            }

            foreach (ReplicaProgress progress in replica.Raft.Progress)
            {
                if (progress.Replica.Node == peer)
                {
                    replica.Raft.ReportUnreachable(progress.Replica);
                    groups.MarkDirty(replica);
                }
            }
        }
    }

    private void Tick(Replica replica)
    {
        ReplicaId? before = replica.Raft.Leader;
        replica.Raft.Tick();
        if (before is { } leader && replica.Raft.Leader is null)
        {
            timing.OnLeaderTimedOut(replica, leader);
        }
    }

    /// <summary>Requests wait for a partition's leader. Group 0 is elected at once, because they would fail without its map.</summary>
    private bool DefersForFirstStart(Replica replica) => node.IsHeld(replica, clock.Micros) && replica is PartitionReplica;

    private bool DefersForSlowDisk(Replica replica) =>
        node.IsDiskBehind && !replica.IsLeader && clock.Micros - replica.LastLedMicros < ElectionMicros(clock.Timing) + SlowDiskDelayMicros;

    /// <summary>
    /// A replica that is loading could serve nothing as leader. But if its log is longer than those of the replicas that could, none
    /// of them is elected. It then leads until one of them has caught up.
    /// </summary>
    private bool DefersForLoad(Replica replica) =>
        replica is { IsLoading: true, IsLeader: false }
        && (clock.Micros - Math.Max(replica.LastLedMicros, node.StartedMicros) < ElectionMicros(clock.Timing) || !CanAnotherServe(replica));

    private bool CanAnotherServe(Replica replica) => replica.Raft.Configuration.Voters.Any(voter => peers.CanServe(replica.Group, voter));

    /// <summary>Follows the order that <see cref="Ready"/> prescribes.</summary>
    private void Execute(Replica replica, Ready ready)
    {
        if (ready.InstallSnapshot is { } snapshot)
        {
            Install(replica, snapshot, ready.RestartsLog);
        }

        if (ready.Token is not null)
        {
            storage.Log.Write(replica, ready);
            requests.Load.Move(ready.Entries.Length);
        }

        foreach (ref readonly Message message in ready.Messages)
        {
            peers.Find(message.To.Node)?.Send(replica.Group, message);
        }

        var partition = replica as PartitionReplica;
        bool roleChanged = ready.RoleChanged;

        // The entries after a snapshot that was just installed are delivered again when it is loaded.
        LogIndex applied = replica.IsLoading ? LogIndex.Zero : Apply(replica, ready.Committed.Span);
        if (partition is not null)
        {
            foreach (ref readonly ReadGrant grant in ready.ReadGrants)
            {
                partition.Reads.Grant(grant);
            }
        }

        // The next call on the Raft node invalidates the Ready, so the rest of it is copied first.
        SnapshotWriteRequest[] writes = ready.SnapshotWrites.ToArray();
        SnapshotReadRequest[] reads = ready.SnapshotReads.ToArray();
        LogReadRequest[] logReads = ready.LogReads.ToArray();
        bool hasRejectedReads = !ready.RejectedReads.IsEmpty;
        if (applied > LogIndex.Zero)
        {
            replica.Raft.AppliedTo(applied);
        }
        else if (ready.InstallSnapshot is { } installed)
        {
            replica.Raft.AppliedTo(installed.Id.Index);
        }

        if (partition is not null)
        {
            ServeReads(partition, hasRejectedReads);
        }

        TransferSnapshots(replica, writes, reads);
        foreach (LogReadRequest read in logReads)
        {
            storage.LogSender.Read(replica, read, Drain);
        }

        if (roleChanged)
        {
            OnRoleChanged(replica);
        }

        if (partition is null)
        {
            listener?.OnSystemProgress();
            return;
        }

        _router.Waiters.Resume(partition);
        if (applied > LogIndex.Zero)
        {
            _router.Queues.OnApplied(partition.Group.Partition);
        }
    }

    private void Install(Replica replica, SnapshotMeta snapshot, bool restartsLog)
    {
        storage.Snapshots.Cancel(replica);
        if (replica is PartitionReplica partition)
        {
            loader.Install(partition, snapshot);
        }
        else
        {
            ((SystemReplica)replica).Install(storage.Receiver.SystemState.Span);
        }

        replica.StateIndex = snapshot.Id.Index;
        if (!restartsLog)
        {
            storage.Log.Release(replica);
        }
    }

    /// <summary>Returns the index that the state has reached, or zero if there was nothing to apply.</summary>
    private LogIndex Apply(Replica replica, ReadOnlySpan<Entry> committed)
    {
        if (committed.IsEmpty)
        {
            return LogIndex.Zero;
        }

        try
        {
            replica.Apply(committed);
        }
        catch (UnreadableCommandException unreadable)
        {
            throw NodeStoppedException.NeedsNewerProgram(replica.Group, unreadable, DescribeOtherVersions());
        }

        if (replica.IsLeader && committed[^1].Id.Term == replica.Raft.Term)
        {
            replica.HearCommit(committed[^1].Id.Index);
        }

        return replica.StateIndex;
    }

    private void ServeReads(PartitionReplica partition, bool hasRejectedReads)
    {
        partition.LongWork.AfterApply();
        partition.Locks.AfterApply();
        partition.AnswerReads();
        partition.TellNewChanges(clock.Micros);
        if (hasRejectedReads)
        {
            partition.Reads.Strand();
        }
    }

    private void TransferSnapshots(Replica replica, SnapshotWriteRequest[] writes, SnapshotReadRequest[] reads)
    {
        foreach (SnapshotWriteRequest write in writes)
        {
            storage.Receiver.Write(replica, write);
        }

        foreach (SnapshotReadRequest read in reads)
        {
            storage.Sender.Read(replica, read);
        }
    }

    private void OnRoleChanged(Replica replica)
    {
        totals.NoteRoleChange(replica);
        timing.OnRoleChanged(replica);
        if (replica.IsLeader)
        {
            replica.LeaderSinceMicros = clock.Micros;
            replica.LedUntilMicros = null;
            listener?.OnElected();
        }
        else
        {
            replica.LedUntilMicros ??= clock.Micros;
            storage.Sender.StopSending(replica);
        }

        if (replica is PartitionReplica { IsLeader: false } follower)
        {
            // Its proposals may be replaced by fewer entries, and would then still count as in flight when it leads again.
            follower.Copying.Clear();
            follower.Forwarded.Clear();
            _router.Waiters.RerouteBlockedClients(follower);
        }

        if (replica is PartitionReplica && replica.Raft.Leader is not null)
        {
            _router.Release(replica.Group.Partition);
        }
    }

    private string DescribeOtherVersions() => string.Concat(peers.All
        .Where(peer => peer.Report is { Version: var version } && version != node.Options.Version)
        .Select(peer => $"; node {peer.Id} runs {peer.Report!.Version}"));
}
