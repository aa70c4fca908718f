using System.Diagnostics.CodeAnalysis;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.LongWork;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>The groups that have a replica on this node, which of them have something to do, and which are due for a tick.</summary>
internal sealed class GroupSet
{
    private readonly List<Replica> _all = [];
    private readonly List<PartitionReplica> _partitions = [];
    private PartitionReplica?[] _byPartition = [];
    private readonly Queue<Replica> _dirty = new();
    private readonly TickSchedule _schedule = new();
    private readonly IndexResources _indexResources = new();

    /// <summary>All replicas, in the order in which they began.</summary>
    public IReadOnlyList<Replica> All => _all;

    /// <summary>Those of partitions.</summary>
    public IReadOnlyList<PartitionReplica> Partitions => _partitions;

    /// <summary>The one of group 0; null until the cluster is formed.</summary>
    public SystemReplica? System { get; private set; }

    /// <summary>Shares the engine's time between long commands and all else.</summary>
    public LongWorkScheduler LongWork { get; } = new();

    /// <summary>Whether the node's map shows that slots have moved, or are about to.</summary>
    public bool HasLayoutChanged
    {
        get;
        set
        {
            field = value;
            _partitions.ForEach(replica => replica.Machine.MayHaveOtherSlots = value);
        }
    }

    /// <summary>How many have something to do.</summary>
    public int DirtyCount => _dirty.Count;

    /// <summary>Adds a replica, which has something to do at once.</summary>
    public void Add(Replica replica)
    {
        Invariant.Require(Find(replica.Group) is null, "an engine has one replica of a group");
        _all.Add(replica);
        if (replica is PartitionReplica partition)
        {
            int id = (int)replica.Group.Partition.Value;
            Array.Resize(ref _byPartition, Math.Max(_byPartition.Length, id + 1));
            _byPartition[id] = partition;
            _partitions.Add(partition);
            partition.LongWork.Scheduler = LongWork;
            partition.Machine.MayHaveOtherSlots = HasLayoutChanged;
            partition.Machine.State.Indexes.Resources = _indexResources;
        }

        System ??= replica as SystemReplica;
        MarkDirty(replica);
    }

    /// <summary>Takes a replica out: it has nothing to do any more.</summary>
    public void Remove(PartitionReplica replica)
    {
        replica.IsGone = true;
        replica.Raft.ReleaseMemory();
        replica.ScheduledTick = long.MaxValue;
        _all.Remove(replica);
        _partitions.Remove(replica);
        _byPartition[replica.Group.Partition.Value] = null;
    }

    /// <summary>The replica of a group; null when there is none here.</summary>
    public Replica? Find(GroupId group) => group.IsSystem ? System : Find(group.Partition);

    /// <summary>The replica of a partition; null when there is none here.</summary>
    public PartitionReplica? Find(PartitionId partition) =>
        partition.Value < (uint)_byPartition.Length ? _byPartition[partition.Value] : null;

    /// <summary>A replica has something to do.</summary>
    public void MarkDirty(Replica replica)
    {
        if (!replica.IsDirty && !replica.IsGone)
        {
            replica.IsDirty = true;
            _dirty.Enqueue(replica);
        }
    }

    /// <summary>Takes the replica that has waited longest with something to do.</summary>
    public bool TryTakeDirty([NotNullWhen(true)] out Replica? replica)
    {
        while (_dirty.TryDequeue(out replica))
        {
            replica.IsDirty = false;
            if (!replica.IsGone)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Sees to it that a replica is given a tick when it is due.</summary>
    public void Schedule(Replica replica)
    {
        if (!replica.IsGone)
        {
            _schedule.Add(replica);
        }
    }

    /// <summary>Takes all that is due for a tick; each is to be scheduled again.</summary>
    public void TakeDue(long tick, List<Replica> due) => _schedule.TakeDue(tick, due);

    /// <summary>The first tick, up to <paramref name="limit"/>, at which a replica is due; else the limit.</summary>
    public long NextDue(long limit) => _schedule.NextDue(limit);
}
