using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Metrics;
using Holdfast.Runtime.Control.Resizing;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Control.Users;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Writes;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Proxy;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime;

/// <summary>
/// A proxy: forwards requests to the leaders of their partitions, as a node does for partitions that it has no replica of. It stores
/// nothing, has no vote and is not in the map, so any number may come and go. Like <see cref="Engine"/>, it has no threads, clock or
/// network of its own.
/// </summary>
public sealed class ProxyEngine : IEngine
{
    /// <summary>Proxies choose their own ids, and set this bit, which no node's id has.</summary>
    private const uint ProxyIdBit = 1U << 31;

    private const long TickMicros = 50_000;
    private const int TicksPerSecond = 20;
    private const int TicksPerExpiry = 2;

    private readonly EngineOptions _options;
    private readonly RaftClock _clock = new();
    private readonly ClusterClock _wallClock = new();
    private readonly KeyspaceArena _arena = new();
    private readonly GroupSet _noGroups = new();
    private readonly PeerTable _peers;
    private readonly ClusterLink _cluster;
    private readonly RequestPath _requests;
    private readonly ReplicaBudgets _budgets;
    private readonly ProxyEvents _events;
    private readonly LoadHistory _loads;
    private readonly ClusterDescriber _describer;
    private readonly PlacementRounds _rounds;
    private readonly long _startedMicros;

    // A proxy has no directory: this holds only the formation and the newest map.
    private Manifest _manifest = new();
    private long _nextTickMicros;
    private long _ticks;
    private bool _isStopping;

    // Set last, since other threads read it before they look up where keys are.
    private volatile int _partitionCount;

    /// <summary>Creates a proxy for the cluster of the nodes at <see cref="EngineOptions.Peers"/>.</summary>
    public ProxyEngine(EngineOptions options, ITransport transport, SeededRandom random, long nowMicros)
    {
        _options = options = options with { Self = new NodeId((uint)random.NextUInt64() | ProxyIdBit) };
        _clock.Advance(0, nowMicros);
        _nextTickMicros = _startedMicros = nowMicros;
        _peers = new PeerTable(transport, options.Self, _clock);
        _cluster = new ClusterLink(options, new Incarnation(random.NextUInt64()), transport, _peers);

        var memory = new MemoryBudget(options.Self, _noGroups.Partitions);
        _budgets = new ReplicaBudgets(options.Self, options.ReportedBudgetBytes);
        _requests = new RequestPath(new RequestPathSetup
        {
            Options = options,
            Table = new RoutingTable(_noGroups),
            Peers = _peers,
            Clock = _clock,
            WallClock = _wallClock,
            Random = random,
            Arena = _arena,
            Manifest = () => _manifest,
            Admission = new Admission(options.Self, memory, new Evictor(options.Self, _noGroups, memory)) { Buffers = _budgets },
            SystemGroup = _cluster,
            MessageRelay = _cluster.MessageRelay,
            Counts = new RequestCounts(),
        });
        _events = new ProxyEvents(_wallClock, random);
        _loads = new LoadHistory(options.UnixOffsetMs);
        _describer = new ClusterDescriber(options, () => _manifest, _noGroups, _requests.Table, _peers, describeSelf: null, _loads, _clock);
        _rounds = new PlacementRounds(
            options,
            new ClusterObserver(_clock, _describer.FindReport, id => _peers.Find(id)?.LastHeardMicros),
            () => _cluster.FeatureLevel);
        View = new ClusterViewSource(BuildView);
    }

    /// <inheritdoc/>
    public int PartitionCount => _partitionCount;

    /// <inheritdoc/>
    public SlotLayout? Layout => _requests.Table.Layout;

    /// <inheritdoc/>
    public int MaxValueBytes => ValueLimits.Of(_manifest) ?? _options.MaxValueBytes;

    /// <inheritdoc/>
    public ClusterViewSource View { get; }

    /// <inheritdoc/>
    public IRouteMap Routes => _requests.Routes;

    /// <inheritdoc/>
    public UserDirectory Users => _requests.Records.Users;

    /// <inheritdoc/>
    public FunctionLibraries Libraries => _requests.Records.Libraries;

    /// <inheritdoc/>
    public SharedSettings Settings => _requests.Records.Settings;

    /// <inheritdoc/>
    public uint FoundingLevel => _manifest.Map?.FoundingLevel ?? 0;

    /// <inheritdoc/>
    public IProgramLoader? ScriptLoader { get => _requests.Router.Scripts.Loader; set => _requests.Router.Scripts.Loader = value; }

    /// <inheritdoc/>
    public INodeService? NodeService { get => _requests.Messages.Service; set => _requests.Messages.Service = value; }

    /// <inheritdoc/>
    public RequestCounts Requests => _requests.Counts;

    /// <inheritdoc/>
    public IEventSource? EventSource { get; set; }

    /// <inheritdoc/>
    public BackupView? Backup { get; set; }

    /// <inheritdoc/>
    public StandbyView? Standby { get; set; }

    /// <inheritdoc/>
    public Action? OnSiteChanged
    {
        get => _requests.Records.OnSiteChanged;
        set => _requests.Records.OnSiteChanged = value;
    }

    /// <inheritdoc/>
    public IReadOnlyList<HostProblem> HostProblems { get; set; } = [];

    /// <inheritdoc/>
    public bool IsLightlyLoaded => _requests.Load.IsLight;

    /// <inheritdoc/>
    public bool IsHeavilyLoaded => _requests.Load.IsHeavy;

    /// <inheritdoc/>
    public bool HasWork => _requests.HasUndelivered || _noGroups.LongWork.HasWork;

    /// <inheritdoc/>
    public bool IsQuiet => _isStopping && !_requests.HasActiveRequests();

    /// <inheritdoc/>
    public long NextTickMicros => Math.Min(
        _nextTickMicros,
        _requests.Router.Scripts.IsBusy ? _clock.Micros + EngineOptions.TickMicros : long.MaxValue);

    /// <inheritdoc/>
    public IRequestSession Open(IReplySink sink) => _requests.Router.Open(sink);

    /// <inheritdoc/>
    public void SetTime(long nowMicros)
    {
        _clock.Advance(0, nowMicros);
        _wallClock.FollowNodes(nowMicros);
        _requests.Router.SetTime(nowMicros);
    }

    /// <inheritdoc/>
    public void SetWallClock(long unixMs)
    {
        // Only the clocks of nodes count.
    }

    /// <inheritdoc/>
    public PeerHandle? Receive(ReadOnlySpan<byte> frame)
    {
        if (!PeerFrame.TryRead(frame, out PeerFrame header, out ReadOnlySpan<byte> body))
        {
            return null;
        }

        if (header.Kind == FrameKind.Welcome && ControlFrames.TryDecode(Welcome.Parser, body) is { } welcome)
        {
            Adopt(header.From, welcome);
        }

        if (header.ClusterTag != _cluster.Tag || _peers.Find(header.From) is not { } peer || peer.Incarnation != header.Incarnation)
        {
            return null;
        }

        peer.LastHeardMicros = _clock.Micros;
        switch (header.Kind)
        {
            case FrameKind.Replies:
                _requests.Forwarder.OnReplies(body);
                break;
            case FrameKind.Report when NodeReports.TryRead(body, out NodeReport? report):
                Apply(peer, report);
                break;
            case FrameKind.Events when ControlFrames.TryDecode(EventState.Parser, body) is { } events:
                _events.Hear(events);
                break;
            case FrameKind.Messages:
                _requests.Messages.Receive(peer, body, passesOn: false);
                _cluster.ChooseMessageRelay();
                break;
            case FrameKind.Progress:
                _noGroups.LongWork.Progress.Note();
                break;
            case FrameKind.MessageReplies:
                _requests.Messages.HearReplies(peer, body);
                break;
            default:
                break;
        }

        return peer.Handle;
    }

    /// <inheritdoc/>
    public void PeerConnected(PeerHandle handle, TransportLane lane)
    {
        // If the node has left meanwhile, its handle is closed.
        if (lane == TransportLane.Liveness && (_cluster.Tag == 0 || _peers.Find(handle) is not null))
        {
            _cluster.SendHello(handle);
        }
    }

    /// <summary>The node may have restarted and forgotten this proxy. Requests wait until it sends a new welcome.</summary>
    public void PeerDisconnected(PeerHandle handle, TransportLane lane)
    {
        if (_peers.Find(handle) is not { } peer)
        {
            return;
        }

        peer.TakesRequests = false;
        _cluster.ChooseMessageRelay();
        if (lane is TransportLane.Entries or TransportLane.Requests)
        {
            _requests.Forwarder.Broken(peer.Id);
        }
    }

    /// <inheritdoc/>
    public void PeerEnded(PeerHandle handle, TransportLane lane) => PeerDisconnected(handle, lane);

    /// <inheritdoc/>
    public void Tick(long nowMicros)
    {
        SetTime(nowMicros);
        _requests.Router.Scripts.Tick();
        if (nowMicros < _nextTickMicros)
        {
            return;
        }

        _nextTickMicros = nowMicros + TickMicros;
        _ticks++;
        _requests.SampleLoad(_peers.All.Count);
        _requests.Router.ReleaseAll();
        _requests.TickMessages(isIdle: false);
        _cluster.ChooseMessageRelay();
        if (_ticks % TicksPerExpiry == 0)
        {
            _requests.ExpireLate();
            _requests.SystemRequests.ProcessRecordChanges();
            View.Refresh();
        }

        bool isSecond = _ticks % TicksPerSecond == 0;
        _cluster.SendHellos(isSecond, _events.Version);
        if (isSecond && _events.Look(EventSource) is { } unrecorded)
        {
            _cluster.Propose(new SystemCommand { Events = unrecorded });
        }
    }

    /// <inheritdoc/>
    public void Flush()
    {
        _noGroups.LongWork.BeginTurn(_noGroups, _clock.Micros);
        _requests.Router.BeginTurn();
        _requests.Deliver();
        _requests.Load.EndTurn();
        _cluster.ReportDrained(_requests.Table.DrainedMove);
        _peers.Flush();
    }

    /// <inheritdoc/>
    public void SubmitLog()
    {
        // There is no log.
    }

    /// <inheritdoc/>
    public void PrepareStop() => _isStopping = true;

    /// <inheritdoc/>
    public void FinishStop()
    {
        // Nobody waits for a proxy's messages: each is acknowledged or fails.
    }

    /// <inheritdoc/>
    public void ReleaseBuffers() => _requests.Router.Buffers.Clear();

    /// <inheritdoc/>
    public void Dispose()
    {
        _requests.Router.Scripts.Dispose();
        _arena.Dispose();
    }

    internal ClusterView BuildView()
    {
        FeatureLevelView? level = _cluster.Tag == 0 ? null : new FeatureLevelView(_cluster.FeatureLevel, FeatureLevels.Newest, []);
        long nowMs = (_clock.Micros / 1_000) + _options.UnixOffsetMs;
        IEnumerable<(uint?, NodeProblem)> own = HostProblems.Select(static problem => ((uint?)null, problem.About("this proxy")));
        ClusterView view = _describer.Describe(_cluster.WaitingFor(), level, UserProblems.Find(Users).Concat(own));
        PlacementView? placement = _manifest.Map is { } map ? _rounds.Describe(map, _manifest.Formation, _startedMicros, nowMs) : null;
        return view with
        {
            Events = _events.All,
            ReplyLimit = _budgets.ReplyLimit,
            Placement = ResizeStatus.WithProgress(placement, view.Resize),
        };
    }

    private void Adopt(NodeId sender, Welcome welcome)
    {
        // A proxy must not start to serve without the users.
        if ((welcome.IsMapOnly && _manifest.Map is null) || !_cluster.TryAccept(welcome))
        {
            return;
        }

        if (welcome.Users?.Version > Users.Version)
        {
            _requests.Records.SetUsers(welcome.Users);
            _requests.SystemRequests.Users.Process();
        }

        if (welcome.Libraries?.Version > Libraries.Version)
        {
            _requests.Records.SetLibraries(welcome.Libraries);
            _requests.SystemRequests.Libraries.Process();
        }

        if (welcome.Settings?.Version > Settings.Version)
        {
            _requests.Records.SetSettings(welcome.Settings);
            _requests.SystemRequests.Settings.Process();
        }

        if (_manifest.Map is null || welcome.Map.Version > _manifest.Map.Version)
        {
            Follow(welcome.Formation, welcome.Map);
        }

        _peers.Find(sender)?.TakesRequests |= !welcome.IsMapOnly;
    }

    private void Follow(Formation formation, ClusterMap map)
    {
        _manifest = new Manifest { Formation = formation, Map = map };
        _cluster.AdoptNodes(ClusterNodes.MembersOf(_manifest));
        _wallClock.Others = _peers.All.Count;
        if (_requests.Table.Layout is null)
        {
            _requests.Table.Begin(
                (int)formation.Settings.Partitions, ClusterMaps.PartitionByOf(formation.Settings), () => MaxValueBytes);
        }

        _requests.Table.Place(map);
        _budgets.Follow(map);
        _partitionCount = map.Partitions.Count;
    }

    private void Apply(Peer peer, NodeReport report)
    {
        _requests.Table.Deadlines.Hear(peer, report.WorkCount);
        peer.Report = report;
        peer.TakesMessages = true;
        _cluster.ChooseMessageRelay();
        _budgets.Heard(peer.Id, report.BufferBudgetBytes);
        _loads.Hear(peer.Id, report, _clock.Micros);
        _wallClock.Heard(peer.Id, report.UnixMs, report.ClusterMs);
        _requests.Table.Hint(report.Led, peer.Id);
        _requests.SystemRequests.OnPeerReport();
    }
}
