using Holdfast.Consensus;
using Holdfast.Runtime.Control;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Durability.Wal;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime;

/// <summary>
/// The engine's schedule: what runs every tick (10 ms), every 50 ms, every 100 ms and every second, and in which order. The order
/// determines that of frames and disk work, so changing it changes what a simulator seed does. An idle engine runs the whole
/// schedule only once a second, and <see cref="RunIdleTick"/> in between.
/// </summary>
internal sealed class PeriodicTasks(
    EngineParts parts, EngineClock clock, ReplicaDriver driver, EngineStatusExchange status, INodeRole role, NodeController? controller)
{
    private const int RetryTicks = EngineClock.MaxSleepTicks;
    private const int ControlTicks = 10;
    private const int SecondTicks = 100;

    private readonly RaftClock _time = clock.Raft;
    private readonly Router _router = parts.Requests.Router;
    private readonly LogPipeline _log = parts.Storage.Log;
    private readonly KeyExpirer _expirer = new(
        parts.Groups,
        parts.WallClock,
        new SpaceUpkeep(parts.Groups, parts.WallClock, clock, parts.Memory.Budget, parts.Options.SpaceHistoryMs),
        parts.Options.WaveKeys);

    private readonly PartitionUpkeep _upkeep = new(parts.Node, parts.Groups, parts.Clock);
    private long _previousTick;
    private long _tick;

    /// <summary>Whether the node is stopping, and so gives up leadership and seals its log.</summary>
    public bool IsStopping { get; set; }

    /// <inheritdoc cref="IEngine.NextTickMicros"/>
    public long NextTickMicros
    {
        get
        {
            bool needsEveryTick = controller is { IsForming: true } or { IsResizing: true } || _log.WaitsForTick || _expirer.IsDueSoon
                || _router.Transactions.IsBusy || _router.Scripts.IsBusy || _router.Waiters.NeedsTick || parts.OtherEngines.IsStatusDue;
            long limit = needsEveryTick ? _time.Ticks + 1 : ((_time.Ticks / RetryTicks) + 1) * RetryTicks;
            return Math.Min(clock.MicrosOf(parts.Groups.NextDue(limit)), _log.SubmitDueMicros);
        }
    }

    /// <summary>Runs what has become due since the last call. A task whose interval passed several times runs once.</summary>
    public void RunDue()
    {
        if (_time.Ticks > _tick)
        {
            (_previousTick, _tick) = (_tick, _time.Ticks);
            bool isSecond = IsDue(SecondTicks);
            if (_router.TakeWasUsed() || _expirer.HasNearDeadline || controller is { IsResizing: true }
                || (isSecond && HasPendingWork()))
            {
                clock.NoteActivity();
            }

            if (clock.IsIdle && !isSecond)
            {
                RunIdleTick();
            }
            else
            {
                RunTick();
            }
        }
    }

    private bool IsDue(int intervalTicks) => _tick / intervalTicks > _previousTick / intervalTicks;

    /// <summary>Whether anything needs the whole schedule although no input arrives.</summary>
    private bool HasPendingWork()
    {
        if (IsStopping || parts.OtherEngines.Outbox is not null || parts.Node is not { Participates: true, IsDiskBehind: false }
            || !parts.WallClock.IsSettled || !_log.IsIdle || _log.WaitsForTick || parts.Memory.IsReclaiming
            || _router.RequestCount > 0 || _router.Transactions.IsBusy || _router.Scripts.IsBusy || _router.Waiters.NeedsTick)
        {
            return true;
        }

        foreach (Replica replica in parts.Groups.All)
        {
            if (replica.Raft.Leader is null || replica is PartitionReplica { IsSound: false } or PartitionReplica { HasWaiters: true })
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Runs what must keep its pace on an idle engine: Raft, memory scrubbing, and whatever has timeouts of its own.</summary>
    private void RunIdleTick()
    {
        if (IsDue(RetryTicks))
        {
            parts.Requests.Load.Sample(requests: 0, parts.Peers.All.Count);
            if (parts.Options.AlignsIdleTicks)
            {
                clock.Align();
            }
        }

        if (IsDue(ControlTicks))
        {
            _upkeep.NoteLeaders();
            parts.Requests.SystemRequests.Placement!.Process();
            parts.Requests.SystemRequests.ProcessRecordChanges();
            controller?.UpdateView(isSecond: false);
            ReportIf(_time.Micros >= parts.Guard.PausesUntilMicros && parts.Guard.Tick(_time.Micros, parts.Memory.Budget.IsShort));
        }

        parts.Requests.TickMessages(isIdle: true);
        TickRaft();
    }

    private void RunTick()
    {
        controller?.TickFormation();
        _log.Tick(_time.Micros);
        parts.Memory.Tick();
        parts.Capacity.UpdateAdmission();
        controller?.AdoptMapAndUsers();

        // These run before the replicas are ticked: some skip a group with pending work, which every leader has right after a tick.
        if (IsDue(RetryTicks))
        {
            Every50Ms();
        }

        if (IsDue(ControlTicks))
        {
            Every100Ms(isSecond: IsDue(SecondTicks));
        }

        if (IsDue(SecondTicks))
        {
            EverySecond();
        }

        _expirer.Tick();
        parts.Requests.TickMessages(isIdle: false);
        _router.Transactions.Tick();
        _router.Scripts.Tick();
        _router.Waiters.Tick(_time.Micros);
        TickRaft();
        if (parts.OtherEngines.Outbox is not null)
        {
            controller?.PublishStatus(isDue: IsDue(ControlTicks));
            status.Send(isDue: IsDue(ControlTicks));
        }
    }

    private void TickRaft()
    {
        if (IsDue(parts.Options.Raft.HeartbeatTicks))
        {
            parts.Peers.Beat();
        }

        // With the default interval, the replies share a packet with this node's own heartbeats.
        if (IsDue(RetryTicks))
        {
            parts.Peers.SendHeldAnswers();
        }

        // Other nodes may have a longer heartbeat interval, and must not seem silent between two of their heartbeats.
        if (IsDue(Math.Max(parts.Options.Raft.HeartbeatTicks, RetryTicks)))
        {
            parts.Peers.RenewAnswers();
        }

        driver.TickReplicas();
    }

    private void Every50Ms()
    {
        parts.Requests.Table.CountPending();
        parts.Requests.SampleLoad(parts.Peers.All.Count + parts.OtherEngines.Statuses.Length);

        // A watch may resume at any other node, so all of them have to keep their history from now on.
        ReportIf(parts.Memory.DetectFirstWatch());
        controller?.SaveWatchInterest();
        parts.Memory.Reclaim();
        _upkeep.UpdateIndexes(parts.Memory.Budget.IndexRoomBytes);
        ReportIf(parts.Memory.Evict(mayPropose: !parts.Capacity.IsLogHeld));
        _router.ReleaseAll();
    }

    private void Every100Ms(bool isSecond)
    {
        parts.PeerSessions.NoteSilent(parts.Peers, _time.Micros);
        parts.Requests.ExpireLate();
        _upkeep.NoteLeaders();
        controller?.AdvanceNode();
        _upkeep.RaiseLevels();
        controller?.AdvanceCluster(isSecond);
        if (parts.Storage.Retention.Update())
        {
            parts.Storage.Space.LetLogGo();
        }

        ReportIf(_upkeep.DetectNewMembers());
        parts.Requests.SystemRequests.Placement!.Process();
        parts.Replicas.ChangeMembers();
        parts.Requests.SystemRequests.ProcessRecordChanges();
        controller?.RecordEvents(isSecond);
        controller?.UpdateView(isSecond);
        ReportIf(parts.Guard.Tick(_time.Micros, parts.Memory.Budget.IsShort));
        controller?.RankDisk();
        TransferLeadership(isSecond);
        if (IsStopping)
        {
            _log.Seal(_time.Micros);
        }
    }

    private void EverySecond()
    {
        parts.Timing.EverySecond();
        parts.PeerTracker.ForgetMemoryOfDownPeers();
        parts.Memory.TrimIdle();
        parts.Memory.ShareLogMemory();
        parts.Memory.Measure();
        parts.LogMemory.Report();
        role.EverySecond();
        parts.Storage.Space.LetLogGo();
        _router.Transactions.Recovery.FinishLeftBehind();
        _upkeep.EndIdleCuts();
    }

    private void TransferLeadership(bool isSecond)
    {
        Leadership leadership = parts.Leadership;
        if (parts.Node.IsDiskBehind)
        {
            leadership.HandOver(parts.Groups.All, node => !parts.Peers.IsDiskBehind(node));
        }

        leadership.HandOver(parts.Groups.Partitions.Where(replica => !replica.Leads));
        if (IsStopping)
        {
            leadership.HandOver(parts.Groups.All);
        }
        else if (parts.Node.Map is { } map)
        {
            leadership.Balance(map, isSecond);
        }
    }

    private void ReportIf(bool hasChanged)
    {
        if (hasChanged)
        {
            role.ReportNow();
        }
    }
}
