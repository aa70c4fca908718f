using Holdfast.Consensus;
using Holdfast.Runtime.Data;
using Holdfast.Runtime.Durability;
using Holdfast.Runtime.Durability.Space;

namespace Holdfast.Runtime.Peers.InterEngine;

/// <summary>Sends this engine's status to the node's other engines, and applies theirs.</summary>
internal sealed class EngineStatusExchange(
    LocalNode node,
    OtherEngines others,
    NodeTotals totals,
    ReplicaStorage storage,
    MemoryManager memory,
    RequestPath requests,
    RaftClock clock,
    INodeRole role)
{
    /// <summary>A change in memory use of more than the limit divided by this is sent with the next tick.</summary>
    private const int MemoryChangeDivisor = 256;

    private long _sentMemoryBytes;

    /// <summary>Called every tick. Sends the status if its interval has passed, or if something important changed.</summary>
    public void Send(bool isDue)
    {
        if (isDue || others.IsStatusDue || HasMemoryChanged())
        {
            _sentMemoryBytes = memory.Budget.OwnBytes;
            others.Send(Describe());
        }
    }

    public void Receive(EngineStatus status)
    {
        EngineStatus previous = others.Replace(status);
        requests.Table.Deadlines.Progress.Compare(previous.WorkCount, status.WorkCount);
        if (requests.Table.Layout is not null)
        {
            requests.Table.HearSibling(previous.Replicas, status.Replicas, status.Groups.Led, clock.Micros);
        }

        memory.Apply(status, others.Statuses);
    }

    private bool HasMemoryChanged() =>
        memory.Budget.Limit is { } limit && Math.Abs(memory.Budget.OwnBytes - _sentMemoryBytes) > limit / MemoryChangeDivisor;

    private EngineStatus Describe() => new()
    {
        AtMicros = clock.Micros,
        Written = storage.Log.CompletedThrough,
        IsUrgent = others.IsStatusUrgent,
        KnowsMap = node.Map is not null,
        DrainedMove = totals.OwnDrainedMove,
        Replicas = [.. totals.OwnReplicas],
        Groups = role.DescribeGroups(),
        ElectionsWon = totals.OwnElectionsWon,
        ElectionsStarted = totals.OwnElectionsStarted,
        ElectionTimeout = totals.OwnElectionTimeout,
        StampedMs = requests.WallClock.StampedMs,
        WatchedAgoMs = memory.Watches.AgoMs(clock.Micros),
        MemoryBytes = _sentMemoryBytes,
        SpareHistoryBytes = memory.Budget.OwnSpareBytes,
        AppliedWrites = totals.OwnAppliedWrites,
        WorkCount = requests.Table.Deadlines.Progress.OwnCount,
        EvictedKeys = memory.Evictor.EvictedKeys,
        EvictedMicros = memory.Evictor.EvictedMicros,
        HasEvictable = memory.Evictor.HasEvictable,
        ReservedBytes = storage.Space.ReservedBytes,
        DiskState = storage.Space.State,
        Disk = storage.Space.Health,
        UsualSyncMicros = storage.Log.Pace.UsualMicros,
        SyncInProgressMicros = storage.Log.Pace.UnderWayMicros,
    };
}
