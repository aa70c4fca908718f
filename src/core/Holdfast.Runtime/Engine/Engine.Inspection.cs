using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime;

/// <content>What tests and the simulator inspect, and make an engine do. The server uses none of it.</content>
public sealed partial class Engine
{
    /// <summary>The memory of the log entries of all groups.</summary>
    internal long LogBytesInMemory => _parts.Memory.EntryBlocks.RentedBytes;

    /// <inheritdoc cref="Durability.Wal.LogSender.EntriesRead"/>
    internal long EntriesReadFromDisk => _parts.Storage.LogSender.EntriesRead;

    /// <summary>The groups that are receiving a snapshot.</summary>
    internal IEnumerable<GroupId> ReceivingGroups => _parts.Storage.Receiver.Groups;

    /// <summary>The engine's replicas, in the order in which they started.</summary>
    internal IReadOnlyList<Replica> Replicas => _groups.All;

    /// <summary>The proxies that send requests to this node.</summary>
    internal IReadOnlyList<Peer> Proxies => _parts.Proxies.All;

    internal LocalNode Node => _parts.Node;

    /// <inheritdoc cref="LocalNode.ClusterTag"/>
    internal ulong ClusterTag => Node.ClusterTag;

    /// <inheritdoc cref="Control.Time.ClusterClock.SettledMs"/>
    internal long ClusterMs => _parts.WallClock.SettledMs;

    /// <summary>The number of cross-partition transactions that the replicas here still hold state for.</summary>
    internal int OpenTransactions => _groups.Partitions.Sum(replica => replica.Machine.State.OpenTransactions.Count);

    /// <summary>Whether writes to some keys wait for a script or command.</summary>
    internal bool HasDraftLocks => _parts.Groups.Partitions.Any(static replica => !replica.Locks.Drafts.IsEmpty);

    /// <summary>The size of the large transactions and scripts of other nodes that count against this engine's budget.</summary>
    internal long ForwardedBytes =>
        _parts.Requests.Router.Transactions.ForwardedBytes + _parts.Requests.Router.Scripts.CountForwardedBytes();

    /// <summary>How many requests wait for a leader, or for room.</summary>
    internal int QueuedRequests => _parts.Requests.Router.Queues.Count;

    /// <summary>Whether large work has advanced so recently that requests may outlive their timeouts.</summary>
    internal bool PostponesTimeouts => _parts.Requests.Table.Deadlines.MayExtend(_clock.Raft.Micros);

    /// <inheritdoc cref="EngineClock.IsIdle"/>
    internal bool IsIdle => _clock.IsIdle;

    /// <summary>Opens a session like those of the engine's own requests.</summary>
    internal IRequestSession OpenForCluster(IReplySink sink) =>
        new EngineSession(_parts.Requests.Router, sink, isForwarder: false) { IsCounted = false };

    internal void ReportNow() => _role.ReportNow();

    internal ClusterView BuildView() => Controller.BuildView();

    internal Replica? FindReplica(GroupId group) => _groups.Find(group);

    /// <summary>Proposes a map to group 0 once, without retries.</summary>
    internal void Propose(ClusterMap map) => _parts.Proposer.Propose(new SystemCommand { Map = map });

    /// <summary>Starts to transfer the leadership of a group to another voter.</summary>
    internal bool TryTransfer(Replica replica, ReplicaId to)
    {
        bool started = replica.Raft.TransferLeadership(to);
        _groups.MarkDirty(replica);
        return started;
    }

    /// <summary>
    /// Changes a group's voters, unless one of its replicas is down or being rebuilt, and so may need any of the others. A replica that
    /// has never replied gets no vote: it may not have started, and starts only when a leader contacts it.
    /// </summary>
    internal bool TryConfigure(Replica replica, ConfigurationChange change)
    {
        bool started = replica.IsSound
            && !replica.Raft.Configuration.Members.Any(member => _parts.Peers.IsQuarantined(replica.Group, member))
            && replica.Raft.Progress.All(progress => progress.RecentlyActive || progress.Replica == replica.Raft.Id)
            && !replica.Raft.Progress.Any(progress => progress.Match == LogIndex.Zero && change.AddVoters.Contains(progress.Replica))
            && replica.Raft.ProposeConfiguration(change, out _) == ProposeResult.Accepted;
        _groups.MarkDirty(replica);
        return started;
    }

    internal void TakeSnapshot(Replica replica) => _parts.Storage.Snapshots.Want(replica);

    /// <summary>Takes a snapshot of a group and gives up its applied entries, so that a lagging follower needs the snapshot.</summary>
    internal void ForceSnapshot(Replica replica)
    {
        TakeSnapshot(replica);
        replica.Raft.Compact(replica.Raft.Applied);
        replica.Raft.ForgetStored(replica.Raft.Applied);
    }
}
