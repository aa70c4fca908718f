using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Durability.Checksums;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Durability.Startup;
using Holdfast.Storage;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>
/// Gives an engine's partition replicas the states that other threads load from disk (docs/adr/0046). A received snapshot is loaded only
/// after the state that it replaces is freed, so a node never holds a partition twice.
/// </summary>
internal sealed class StateLoader(
    LocalNode node,
    RecoveredNode recovered,
    GroupSet groups,
    ReplicaWaiters waiters,
    StateGuard guard,
    MemoryBudget memory,
    HostBindings host) : IDisposable
{
    /// <summary>A few ms of work.</summary>
    private const long FreedBytesPerTurn = 16 << 20;

    /// <summary>The memory that a state takes for each byte of its snapshot, generously.</summary>
    private const int MemoryPerStoredByte = 2;

    private readonly List<StateLoad> _running = [.. recovered.Loads.Where(load => load.EngineIndex == node.EngineIndex)];
    private readonly List<GroupLoad> _waiting = [];
    private readonly Queue<KeyspaceState> _dropped = new();
    private bool _hasNews;

    /// <summary>Whether <see cref="Continue"/> has something to do.</summary>
    public bool HasWork { get; private set; }

    /// <summary>Drops a replica's state for the snapshot that Raft has accepted, and schedules its load.</summary>
    public void Install(PartitionReplica replica, SnapshotMeta meta)
    {
        SnapshotReader? snapshot = recovered.Snapshots.OpenNewest(replica.StoredAs);
        Invariant.Require(snapshot?.Info.Id == new SnapshotId(meta.Id.Index, meta.Id.Term), "Raft installs the snapshot that was stored");
        var load = new GroupLoad(replica.Group, recovered: null, snapshot);
        replica.SettleWrites(meta);
        replica.AwaitLoad(load);
        waiters.Leave(replica);
        _dropped.Enqueue(replica.DropState(new KeyspaceState(recovered.Arena, NewShape().Options)));
        guard.Installed(replica);
        _waiting.Add(load);
        HasWork = _hasNews = true;
    }

    /// <summary>Frees a part of the dropped states, and then starts the next load. Returns true if peers need a report.</summary>
    public bool Continue()
    {
        if (!HasWork)
        {
            return false;
        }

        long budget = FreedBytesPerTurn;
        while (_dropped.TryPeek(out KeyspaceState? state) && !state.Reclaim(ref budget))
        {
            _dropped.Dequeue();
        }

        recovered.Arena.Trim(FreedBytesPerTurn);
        if (_dropped.Count == 0)
        {
            HasWork = false;
            StartNext();
        }

        (bool hasNews, _hasNews) = (_hasNews, false);
        return hasNews;
    }

    /// <summary>Takes back a load that has run.</summary>
    /// <exception cref="NodeStoppedException">The disk failed, or a newer version wrote the data.</exception>
    public void Finish(StateLoad load)
    {
        foreach (GroupLoad loaded in load.Finish(recovered.Arena))
        {
            // Raft may have accepted a snapshot meanwhile that is not installed yet.
            if (!loaded.IsAbandoned && groups.Find(loaded.Group) is PartitionReplica { Raft.AwaitsState: true } replica)
            {
                replica.EndLoad(loaded.Keyspace);
                if (!loaded.IsReceived || loaded.IsSpoiled)
                {
                    guard.Recovered(replica, loaded.IsSpoiled, loaded.Compared);
                }

                groups.MarkDirty(replica);
            }
            else if (loaded.Keyspace is { } unused)
            {
                unused.Close();
                _dropped.Enqueue(unused);
            }
        }

        _running.Remove(load);
        HasWork = true;
    }

    /// <summary>Frees the states that no replica has. No load may be running on its thread.</summary>
    public void Dispose()
    {
        _running.ForEach(load => load.Discard(recovered.Arena));
        while (_dropped.TryDequeue(out KeyspaceState? state))
        {
            state.Dispose();
        }
    }

    private void StartNext()
    {
        _waiting.FindAll(static load => load.IsAbandoned).ForEach(static load => load.Close());
        _waiting.RemoveAll(static load => load.IsAbandoned);
        if (_waiting.Find(MayStart) is { } next)
        {
            _waiting.Remove(next);
            next.Workers = LoadWorkers.For(recovered.Workers, recovered.Workers?.Count ?? 1, node.Options.LoadJobBytes, next.Bytes);
            KeyspaceArena branch = recovered.Arena.BranchOff(MemoryPerStoredByte * next.Bytes);
            var load = new StateLoad(recovered.Disk, node.EngineIndex, NewShape(), branch, records: null, [next]);
            _running.Add(load);
            (host.StartLoad ?? throw Invariant.Unreachable("the host of a node with peers runs its loads"))(load);
        }
    }

    /// <summary>Received snapshots load one at a time. An abandoned load of the same group holds memory until it is back.</summary>
    private bool MayStart(GroupLoad load) =>
        !_running.SelectMany(static running => running.Groups).Any(other => other.IsReceived || other.Group == load.Group);

    /// <summary>The manifest's mark about watches is for a start. The running engine shortens histories by itself.</summary>
    private KeyspaceShape NewShape() => new(node.Manifest, node.Options) { HistoryBytes = long.MaxValue, MaxMemoryBytes = memory.MaxBytes };
}
