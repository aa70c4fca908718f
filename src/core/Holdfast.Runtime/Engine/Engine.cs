using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control;
using Holdfast.Runtime.Data;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Startup;
using Holdfast.Runtime.Durability.Wal;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime;

/// <summary>
/// Runs the consensus, log and state of a node's groups. It has no threads, clock, disk or network of its own. Inputs arrive through
/// <see cref="Tick"/>, <see cref="Receive(ReadOnlySpan{byte})"/>, <see cref="Complete(DiskWork)"/> and sessions. After any number of
/// inputs, <see cref="Flush"/> sends their effects to the ports that the engine was created with. One thread uses it.
/// </summary>
/// <remarks>
/// A node may run several engines, each with some of its partitions (docs/adr/0048). The first one owns the
/// <see cref="NodeController"/>; the others follow it through a <see cref="ControllerClient"/>.
/// <see cref="InvariantViolationException"/> or <see cref="NodeStoppedException"/> from any call means that the node must stop immediately.
/// </remarks>
public sealed partial class Engine : IEngine, IMemoryControl
{
    /// <summary>Reply sinks may submit new requests. One flush serves this many rounds of them before it returns to the loop.</summary>
    private const int MaxRoundsPerFlush = 4;

    private readonly EngineParts _parts;
    private readonly EngineClock _clock;
    private readonly GroupSet _groups;
    private readonly RequestPath _requests;
    private readonly LogPipeline _log;
    private readonly INodeRole _role;
    private readonly ReplicaDriver _driver;
    private readonly FrameDispatcher _frames;
    private readonly EngineStatusExchange _status;
    private readonly PeriodicTasks _tasks;

    // Only the first engine has one, and it is that engine's role.
    private readonly NodeController? _controller;

    // Null if the node has no other engines.
    private readonly EngineOutbox? _outbox;

    /// <summary>Creates an engine that resumes from what the data directory held.</summary>
    /// <param name="options">The node's configuration.</param>
    /// <param name="recovered">The result of <see cref="NodeRecovery.Open"/>. The engine takes ownership of it.</param>
    /// <param name="transport">Sends frames to other nodes.</param>
    /// <param name="lanes">Runs disk work.</param>
    /// <param name="random">The engine's only source of randomness.</param>
    /// <param name="nowMicros">The monotonic time.</param>
    /// <param name="otherEngines">Null if this is the node's only engine.</param>
    public Engine(
        EngineOptions options,
        RecoveredNode recovered,
        ITransport transport,
        IDiskLanes lanes,
        SeededRandom random,
        long nowMicros,
        InterEnginePorts? otherEngines = null)
    {
        _clock = new EngineClock(nowMicros);
        _parts = new EngineParts(options, recovered, transport, lanes, random, _clock.Raft, otherEngines);
        _groups = _parts.Groups;
        _requests = _parts.Requests;
        _log = _parts.Storage.Log;
        _outbox = _parts.OtherEngines.Outbox;

        _controller = recovered.EngineIndex.IsFirst ? new NodeController(_parts, _clock, transport) : null;
        _role = (INodeRole?)_controller ?? new ControllerClient(_parts);
        _driver = new ReplicaDriver(
            _parts.Node, _groups, _parts.Peers, _parts.Storage, _requests, _parts.Loader, _parts.Totals, _parts.Timing, _clock.Raft,
            _controller);
        var consensus = new ConsensusReceiver(_parts.Node, _groups, _parts.Replicas, _driver, _parts.LogMemory, _parts.Relay, _clock.Raft);
        _frames = new FrameDispatcher(_parts.Node, _parts.Peers, _clock, consensus, _parts.PeerSessions, _requests.Router, _role);
        _status = new EngineStatusExchange(
            _parts.Node, _parts.OtherEngines, _parts.Totals, _parts.Storage, _parts.Memory, _requests, _clock.Raft, _role);
        _tasks = new PeriodicTasks(_parts, _clock, _driver, _status, _role, _controller);

        if (recovered.Manifest.Formation is not null)
        {
            _parts.Memory.Watches.Restarted(recovered.WasUnwatched, nowMicros);
        }

        _role.Start();
    }

    /// <summary>The number of partitions; zero until the node can serve them, and on all but the first engine. Thread-safe.</summary>
    public int PartitionCount => _parts.Node.PartitionCount;

    /// <inheritdoc/>
    public SlotLayout? Layout => _parts.Requests.Table.Layout;

    /// <inheritdoc/>
    public int MaxValueBytes => _parts.Node.MaxValueBytes;

    /// <inheritdoc/>
    public ClusterViewSource View => _role.View;

    /// <inheritdoc/>
    public IRouteMap Routes => _requests.Routes;

    /// <inheritdoc/>
    public UserDirectory Users => _requests.Records.Users;

    /// <inheritdoc/>
    public FunctionLibraries Libraries => _requests.Records.Libraries;

    /// <inheritdoc/>
    public SharedSettings Settings => _requests.Records.Settings;

    /// <inheritdoc/>
    public uint FoundingLevel => _parts.Node.Manifest.Map?.FoundingLevel ?? 0;

    /// <inheritdoc/>
    public IProgramLoader? ScriptLoader { get => _requests.Router.Scripts.Loader; set => _requests.Router.Scripts.Loader = value; }

    /// <summary>Routes requests that pass through no client's session.</summary>
    internal Router Router => _requests.Router;

    /// <inheritdoc/>
    public INodeService? NodeService { get => _requests.Messages.Service; set => _requests.Messages.Service = value; }

    /// <inheritdoc/>
    public RequestCounts Requests => _requests.Counts;

    /// <inheritdoc/>
    public IEventSource? EventSource
    {
        get => _parts.Host.EventSource;
        set => _parts.Host.EventSource = value;
    }

    /// <inheritdoc/>
    public BackupView? Backup
    {
        get => _parts.Host.Backup;
        set => _parts.Host.Backup = value;
    }

    /// <inheritdoc/>
    public StandbyView? Standby
    {
        get => _parts.Host.Standby;
        set => _parts.Host.Standby = value;
    }

    /// <inheritdoc/>
    public Action? OnSiteChanged
    {
        get => _requests.Records.OnSiteChanged;
        set => _requests.Records.OnSiteChanged = value;
    }

    /// <inheritdoc/>
    public IReadOnlyList<HostProblem> HostProblems
    {
        get => _parts.Host.Problems;
        set => _parts.Host.Problems = value;
    }

    /// <summary>Called when the node has been removed from its cluster: it has no replicas left and should stop.</summary>
    public Action<NodeStoppedException>? WhenRemoved
    {
        get => _parts.Host.WhenRemoved;
        set => _parts.Host.WhenRemoved = value;
    }

    /// <summary>
    /// Runs the load of a received snapshot on another thread, and then passes it to <see cref="Complete(StateLoad)"/>. It must not block.
    /// </summary>
    public Action<StateLoad>? StartLoad
    {
        get => _parts.Host.StartLoad;
        set => _parts.Host.StartLoad = value;
    }

    /// <summary>The port that the node advertises for cluster-aware Redis clients; zero if there is none.</summary>
    public int RespClusterPort
    {
        get => _parts.Host.RespClusterPort;
        set => _parts.Host.RespClusterPort = value;
    }

    /// <inheritdoc cref="NodeView.ReplicaPort"/>
    public int ReplicaPort
    {
        get => _parts.Host.ReplicaPort;
        set => _parts.Host.ReplicaPort = value;
    }

    /// <summary>Whether cluster-aware Redis clients can be served. They compute slots themselves, and only the way Redis does.</summary>
    public bool OffersClusterPort => _requests.HasRedisSlots;

    /// <inheritdoc/>
    public MemorySettings MemorySettings
    {
        get => _parts.Memory.Settings;
        set
        {
            _clock.NoteActivity();
            Controller.ChangeMemorySettings(value);
        }
    }

    /// <inheritdoc/>
    public long UsedMemoryBytes => _parts.Memory.Budget.UsedBytes;

    /// <summary>This engine's memory, up to a second ago. Thread-safe.</summary>
    public EngineMemory MeasuredMemory => _parts.Memory.Measured;

    /// <inheritdoc/>
    public long EvictedKeys => _parts.Totals.EvictedKeys;

    /// <inheritdoc/>
    public long AppliedWrites => _parts.Totals.AppliedWrites;

    /// <inheritdoc/>
    public PartitionView Recount(PartitionView partition) =>
        _groups.Find(new PartitionId(partition.Id)) is { IsSound: true, Machine.State: var state }
            ? partition with { Keys = state.Count, Databases = state.Databases, Expired = state.Expired.Tally }
            : partition;

    /// <summary>
    /// The bytes of all completed file writes so far. The host reads this before it measures the disk, and passes it back as
    /// <see cref="DiskHealth.SettledBytes"/>. Thread-safe.
    /// </summary>
    public long SettledDiskBytes => _parts.Storage.Space.SettledBytes;

    /// <inheritdoc/>
    public bool IsLightlyLoaded => _requests.Load.IsLight;

    /// <summary>Whether <see cref="EngineOptions.FirstStartDelayMicros"/> has yet to pass.</summary>
    public bool IsInFirstStartDelay => _parts.Node.IsInFirstStartDelay(_clock.Raft.Micros);

    /// <inheritdoc/>
    public bool IsHeavilyLoaded => _requests.Load.IsHeavy;

    /// <inheritdoc/>
    public bool HasWork => _groups.DirtyCount > 0 || _groups.LongWork.HasWork || _requests.HasUndelivered || _outbox is { HasUnsent: true }
        || _parts.Loader.HasWork;

    /// <summary>Whether a prepared stop is complete: all requests have replies, no group is led here, and all writes are durable.</summary>
    public bool IsQuiet => _tasks.IsStopping
        && _log.IsIdle
        && !_requests.HasActiveRequests()
        && _requests.Messages.IsSettled
        && !_groups.All.Any(replica => replica.IsLeader && _parts.Leadership.CanHandOver(replica));

    /// <inheritdoc/>
    public long NextTickMicros => _tasks.NextTickMicros;

    private NodeController Controller => _controller ?? throw Invariant.Unreachable("only the first engine controls the node");

    /// <summary>The engine that should take the connection on which a frame arrived. Any other would have to relay the frames.</summary>
    public static int ReceiverOf(ReadOnlySpan<byte> frame, int engines) =>
        PeerFrame.TryRead(frame, out PeerFrame header, out _) ? header.EngineIndex.CounterpartAmong(engines) : 0;

    /// <inheritdoc/>
    public IRequestSession Open(IReplySink sink) => _requests.Router.Open(sink);

    /// <summary>Sets the time of the inputs that follow. An input more than 10 ms later would seem older than it is.</summary>
    public void SetTime(long nowMicros)
    {
        _requests.Router.SetTime(nowMicros);
        _clock.Advance(nowMicros);
    }

    /// <summary>Sets the wall clock, in ms since the Unix epoch. Call it about as often as <see cref="SetTime"/>.</summary>
    public void SetWallClock(long unixMs) => _role.SetWallClock(unixMs);

    /// <summary>
    /// Runs the timers that are due. Call it after the pending inputs, so that no peer seems silent whose frames are merely unread.
    /// With lease reads, call it before each <see cref="Flush"/> that follows requests, with a time that was read after they arrived.
    /// A lease that holds at that time grants them, and a later pause of the process does no harm (docs/adr/0006).
    /// </summary>
    public void Tick(long nowMicros)
    {
        SetTime(nowMicros);
        _clock.EndInputs();
        _tasks.RunDue();
    }

    /// <summary>Handles a frame from another node. Ignores malformed ones, other clusters and unknown incarnations.</summary>
    /// <returns>The sender, if the frame was accepted.</returns>
    public PeerHandle? Receive(ReadOnlySpan<byte> frame) => _frames.Receive(frame, isRelayed: false);

    /// <summary>Handles a message from another engine of this node.</summary>
    public void Receive(EngineMessage message)
    {
        switch (message)
        {
            case MessageBatch batch:
                _frames.Receive(batch);
                break;
            case RepliesLost lost:
                OnConnectionEnded(lost.Node);
                break;
            case WorkAdvanced:
                _groups.LongWork.Progress.Note();
                break;
            case EngineStatus status:
                _status.Receive(status);
                _role.Receive(status);
                break;
            default:
                _role.Receive(message);
                break;
        }
    }

    /// <summary>Handles finished disk work.</summary>
    public void Complete(DiskWork work)
    {
        _clock.NoteActivity();
        _parts.Storage.Complete(work);
    }

    /// <summary>Installs partition states that were loaded in the background (docs/adr/0046).</summary>
    /// <exception cref="NodeStoppedException">The disk failed, or a newer version wrote the data.</exception>
    public void Complete(StateLoad load)
    {
        _parts.Loader.Finish(load);
        _role.ReportNow();
    }

    /// <summary>Takes a measurement of the disk. The host calls it once before the node starts, and then about once a second.</summary>
    public void ReportDisk(DiskHealth health) => _parts.Capacity.ReportDisk(health);

    /// <inheritdoc/>
    public void PeerConnected(PeerHandle handle, TransportLane lane)
    {
        if (lane == TransportLane.Liveness)
        {
            _parts.Peers.Find(handle)?.Heartbeats.Reset();
            _controller?.Greet(handle);
        }
    }

    /// <inheritdoc/>
    public void PeerDisconnected(PeerHandle handle, TransportLane lane)
    {
        if (lane == TransportLane.Bulk)
        {
            (_parts.Peers.Find(handle) ?? _parts.Proxies.Find(handle))?.Outgoing?.OnDisconnected();
        }

        if (_parts.Peers.Find(handle) is not { } peer)
        {
            return;
        }

        switch (lane)
        {
            case TransportLane.Liveness:
                peer.Heartbeats.Reset();
                peer.SuspectedMicros = null;
                break;
            case TransportLane.Entries:
                // A leader that loses its followers steps down and forgets their progress, which no other node knows.
                if (_groups.DescribeLed() is { Length: > 0 } led)
                {
                    _role.RememberConfirmed(peer, led);
                }

                _driver.ReportUnreachable(peer.Id);
                break;
            case TransportLane.Requests:
                _requests.Forwarder.Broken(peer.Id);
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// A connection from another node ended. Replies may have been lost, so their requests are retried. The lane is the connection's
    /// first: entries share a connection with requests and replies.
    /// </summary>
    public void PeerEnded(PeerHandle handle, TransportLane lane)
    {
        if (lane is TransportLane.Entries or TransportLane.Requests && _parts.Peers.Find(handle) is { } peer)
        {
            OnConnectionEnded(peer.Id);
            _outbox?.SendAll(new RepliesLost(peer.Id));
        }
    }

    /// <summary>Logs, sends and applies what the inputs led to, and delivers replies. Call <see cref="SubmitLog"/> next.</summary>
    public void Flush()
    {
        Router router = _requests.Router;
        PartitionReplica? finished = _groups.LongWork.BeginTurn(_groups, _clock.Raft.Micros);
        router.BeginTurn();
        if (finished is not null)
        {
            router.Waiters.Resume(finished);
        }

        _parts.Storage.Receiver.StartWaiting();
        for (int round = 0; round < MaxRoundsPerFlush; round++)
        {
            _driver.ProcessDirty();
            router.Queues.ResumeAfterApply();
            if (_requests.Deliver() == 0)
            {
                break;
            }
        }

        if (_parts.Loader.Continue())
        {
            _role.ReportNow();
        }

        AdvanceResize();
        if (_parts.LogMemory.Trim())
        {
            router.Queues.ResumeAll(Resource.LogMemory);
        }

        _requests.Load.EndTurn();
        if (!IsLightlyLoaded)
        {
            SubmitLog();
        }

        _parts.ProgressSigns.EndTurn();
        _parts.Peers.Flush();
        _parts.Proxies.Flush();
        if (_outbox is not null)
        {
            _controller?.PublishStatusIfChanged();
            router.ProxySessions!.SendCredits();
            _outbox.Flush();
        }
    }

    /// <summary>
    /// Call it after <see cref="Flush"/>, once the frames have left. Under load the disk has its batch by then. With a single client it
    /// gets the batch only now: the client waits for the follower's disk, which starts one message later than this one, and waking the
    /// disk thread earlier would take the core that sends that message.
    /// </summary>
    public void SubmitLog() => _log.Submit(_clock.Raft.Micros);

    /// <inheritdoc/>
    public void ReleaseBuffers()
    {
        _parts.Memory.EntryBlocks.Clear();
        _requests.Router.Buffers.Clear();
    }

    /// <summary>Starts a clean stop: transfers leadership of all groups, and seals the log.</summary>
    public void PrepareStop()
    {
        _tasks.IsStopping = true;
        _clock.NoteActivity();
        _parts.Leadership.HandOver(_groups.All);
        _controller?.PrepareStop();
        _requests.Messages.Announce(LinkState.Stopping);
    }

    /// <inheritdoc/>
    public void FinishStop() => _requests.Router.CloseMessages();

    /// <inheritdoc/>
    public void Dispose() => _parts.Dispose();

    /// <summary>Clients wait during a move of slots, so none of its steps waits for a tick.</summary>
    private void AdvanceResize()
    {
        if (_parts.Node.Map?.Resize is null)
        {
            return;
        }

        if (_requests.Table.DrainedMove > _parts.Totals.OwnDrainedMove)
        {
            _parts.Totals.OwnDrainedMove = _requests.Table.DrainedMove;
            if (_controller is null)
            {
                _status.Send(isDue: true);
            }
        }

        _controller?.AdvanceResize();
    }

    private void OnConnectionEnded(NodeId node)
    {
        _requests.Forwarder.Broken(node);
        foreach (PartitionReplica replica in _groups.Partitions)
        {
            replica.Cuts.ForgetReaders();
        }
    }
}
