using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Decides when this engine's replicas show the newest state of some keys, so that a run on them is unlikely to be wasted: a follower has
/// caught up, a new leader has applied its predecessor's entries, and no prepared transaction is about to write a key.
/// </summary>
internal sealed class KeyReadiness(ScriptServices services, long deadlineMicros)
{
    private readonly List<(byte[] Key, PartitionReplica Replica)> _keys = [];
    private readonly HashSet<PartitionReplica> _replicas = [];
    private int _requests;
    private int _lastLocked;
    private long _retryMicros;

    /// <summary>The partition that the last check waited for, if that is known.</summary>
    public PartitionId? Obstacle { get; private set; }

    /// <summary>Whether the last check found a key locked. A stream of transactions could keep it so.</summary>
    public bool HasMetLock { get; private set; }

    /// <summary>The partitions of the replicas that it waits for.</summary>
    public IEnumerable<PartitionId> Partitions => _replicas.Select(static replica => replica.Group.Partition);

    /// <summary>Waits for a key.</summary>
    public void Add(byte[] key, PartitionReplica replica)
    {
        _keys.Add((key, replica));
        Add(replica);
    }

    /// <summary>Waits for a replica.</summary>
    public void Add(PartitionReplica replica)
    {
        if (_replicas.Add(replica) && !replica.Serves)
        {
            CatchUp(replica);
        }
    }

    /// <summary>Waits for the followers to apply what their leaders have by now.</summary>
    public void CatchUpAgain()
    {
        foreach (PartitionReplica follower in _replicas.Where(static replica => !replica.Serves))
        {
            CatchUp(follower);
        }
    }

    /// <summary>Whether the wait is over. Called in every turn of the engine until then.</summary>
    public bool IsReady()
    {
        HasMetLock = false;
        if (_requests > 0)
        {
            return false;
        }

        foreach (PartitionReplica replica in _replicas)
        {
            if (IsUsable(replica) && !IsUpToDate(replica))
            {
                Obstacle = replica.Group.Partition;
                return false;
            }
        }

        // The key that was locked at the last check most likely still is.
        for (int i = 0; i < _keys.Count; i++)
        {
            int index = (_lastLocked + i) % _keys.Count;
            (byte[] key, PartitionReplica replica) = _keys[index];
            if (IsUsable(replica) && !replica.Machine.State.IsReadable(key))
            {
                (_lastLocked, Obstacle, HasMetLock) = (index, replica.Group.Partition, true);
                AwaitUnlock(key, replica);
                return false;
            }
        }

        Obstacle = null;
        return true;
    }

    private static bool IsUsable(PartitionReplica replica) => replica is { IsGone: false, IsOpen: true };

    private static bool IsUpToDate(PartitionReplica replica) =>
        replica.Serves ? replica.AppliedTerm == replica.Raft.Term : replica.Raft.Leader is not null || replica.IsLeftOut;

    // A follower may learn only with the next tick that the lock is gone. The leader replies to a read as soon as it is.
    private void AwaitUnlock(byte[] key, PartitionReplica replica)
    {
        if (!replica.Serves && services.NowMicros >= _retryMicros)
        {
            _requests++;
            services.Send(new Request { Operation = Operation.Deadline, Key = key }, deadlineMicros, (in Reply reply) =>
            {
                _requests--;
                if (reply.Fault == FaultCode.None)
                {
                    CatchUp(replica);
                }
                else
                {
                    // Without a reachable leader, the read is refused at once. An immediate retry would keep the engine spinning.
                    _retryMicros = services.NowMicros + (Math.Max(1, reply.RetryAfterMs) * 1_000L);
                }
            });
        }
    }

    // The local replica replies once it has applied what the leader had, or after a short wait if the leader is silent.
    private void CatchUp(PartitionReplica replica)
    {
        var read = new Request
        {
            Operation = Operation.Count,
            Partition = replica.Group.Partition,
            SlotVersion = replica.Machine.State.SlotVersion,
            Flags = RequestFlags.Stale,
            MaxStalenessMs = 0,
        };
        _requests++;
        services.Send(read, deadlineMicros, (in Reply _) => _requests--);
    }
}
