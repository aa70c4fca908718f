using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Events;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Metrics;
using Holdfast.Runtime.Control.Resizing;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Storage;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control;

/// <summary>
/// The control plane of a node, and the role of its first engine. It owns group 0, the manifest, the clock and the cluster view, reports
/// to other nodes, and publishes the node's state to the other engines (docs/adr/0048). This class wires and sequences the components.
/// </summary>
internal sealed class NodeController : INodeRole, IReplicaListener
{
    private readonly EngineParts _parts;
    private readonly LocalNode _node;
    private readonly LevelRaiser _levels;
    private readonly NodeProblems _problems;
    private readonly NodeReporter _reporter;
    private readonly DirectoryGuard _directory;
    private readonly SecondClusterGuard _secondCluster;
    private readonly EventRecorder _events;
    private readonly ClusterFounder _founder;
    private readonly SystemFollower _follower;
    private readonly PlacementDriver _placement;
    private readonly ResizeDriver _resize;
    private readonly AutoSplitter _splitter;
    private readonly ProxyService _proxies;
    private readonly NodeViewBuilder _view;
    private readonly ControlReceiver _receiver;
    private readonly UnwatchedMark _unwatched;
    private readonly DiskRank _diskRank = new();
    private NodeFacts _published;
    private uint _reportedDrain;

    public NodeController(EngineParts parts, EngineClock engineClock, ITransport transport)
    {
        (_parts, _node) = (parts, parts.Node);
        (EngineOptions options, RaftClock clock, RequestPath requests) = (parts.Options, parts.Clock, parts.Requests);
        (PeerTable peers, GroupSet groups) = (parts.Peers, parts.Groups);
        (RecoveredNode recovered, ManifestKeeper manifest, NodeTotals totals) = (parts.Recovered, parts.Manifest, parts.Totals);

        var marks = new DirectoryMarks(options.Self.Value, recovered.Manifest.Others)
        {
            Own = recovered.IsCounted ? recovered.Manifest.Mark : null,
        };
        var tally = new LevelTally(options.Self.Value, options.MaxFeatureLevel, [options.Self.Value]);
        var loads = new LoadHistory(options.UnixOffsetMs);
        _problems = new NodeProblems(
            _node, peers, marks, parts.GroupProblems, parts.OtherEngines, parts.Host, parts.Requests.Records, recovered.Damage, clock);
        _reporter = new NodeReporter(parts, marks, tally, loads, _problems);
        _levels = new LevelRaiser(_node, groups, manifest, peers, tally, _reporter, clock);

        var describer = new ClusterDescriber(
            options, () => manifest.Current, groups, requests.Table, peers, _reporter.DescribeSelf, loads, clock);
        var rounds = new PlacementRounds(
            options, new ClusterObserver(clock, describer.FindReport, LastHeardMicros), () => _node.FeatureLevel);
        _directory = new DirectoryGuard(_node, groups, manifest, marks, peers, totals, _reporter, parts.Random, clock);
        _events = new EventRecorder(
            _node, groups, peers, parts.Proposer, parts.Host, recovered.Damage, parts.WallClock, parts.Random, clock);
        var gathering = new LeaderGathering(loads, peers.IsUp);
        _placement = new PlacementDriver(
            _node, groups, peers, rounds, gathering, describer, parts.Proposer, parts.Leadership, parts.WallClock, clock);

        var formation = new FormationMachine(options, manifest.Current, transport, manifest.Save) { WhenFormed = OnFormed };
        var announcer = new MapAnnouncer(_node, groups, formation.SeedConnections, clock);
        _founder = new ClusterFounder(formation, groups, options.MaxValueBytes);
        _follower = new SystemFollower(parts, formation, _levels, _reporter, _events);
        _proxies = new ProxyService(
            _node, parts.Proxies, parts.PeerSessions, requests.Records, announcer, _reporter, _events, requests.Messages);
        var joins = new JoinHandler(_node, groups, peers, formation, _founder, describer, parts.Proposer, clock);
        _secondCluster = new SecondClusterGuard(_node);
        _receiver = new ControlReceiver(
            parts, engineClock, joins, _proxies, announcer, _follower, _directory, _secondCluster, _levels, _events, loads);

        var readiness = new Readiness(_node, groups, peers, formation, totals, parts.OtherEngines, requests.Table, clock);
        _view = new NodeViewBuilder(
            describer, readiness, _levels, _problems, _placement, _events, totals, parts.Memory.Buffers, parts.Host, parts.WallClock,
            clock);
        View = new ClusterViewSource(_view.Build);
        requests.SystemRequests.Placement!.BuildView = _view.Build;
        _resize = new ResizeDriver(parts, describer.Resize, View, announcer);
        _splitter = new AutoSplitter(parts, View);
        _unwatched = new UnwatchedMark(manifest);
    }

    /// <inheritdoc/>
    public ClusterViewSource View { get; }

    /// <summary>Whether the cluster has no map yet, so that <see cref="TickFormation"/> has work.</summary>
    public bool IsForming => _founder.IsForming;

    /// <inheritdoc cref="ResizeDriver.IsActive"/>
    public bool IsResizing => _resize.IsActive;

    /// <inheritdoc/>
    public void Start()
    {
        if (_node.Manifest.Formation is { } formation)
        {
            EnterCluster(formation);
        }

        if (_parts.Recovered.Loads.Count > 0)
        {
            // Redis clients check right away whether the server is loading.
            View.Refresh();
        }
    }

    /// <inheritdoc/>
    public void SetWallClock(long unixMs) => _parts.WallClock.Advance(_parts.Clock.Micros, unixMs);

    /// <inheritdoc/>
    public PeerHandle? Receive(ReadOnlySpan<byte> frame, in PeerFrame header, ReadOnlySpan<byte> body, bool isRelayed) =>
        _receiver.Receive(header, body);

    /// <inheritdoc/>
    public void Receive(EngineMessage message)
    {
        switch (message)
        {
            case EngineStatus status:
                _parts.WallClock.Stamped(status.StampedMs);
                _follower.UpdatePartitionCount();
                if (status.IsUrgent)
                {
                    ReportNow();
                }

                break;
            case PeerConfirmed confirmed when _parts.Peers.Find(confirmed.Node) is { } peer:
                RememberConfirmed(peer, confirmed.From, confirmed.Led);
                break;
            case OlderCopyDetected older:
                _directory.Reject(older.Evidence);
                break;
            case ManifestChange change:
                _parts.Manifest.Write(change.Change, failure =>
                {
                    PublishStatus();
                    _parts.OtherEngines.Outbox!.Send(change.From, new ManifestChanged(change, failure));
                });
                break;
            default:
                break;
        }
    }

    /// <inheritdoc/>
    public void ReportNow() => _reporter.Broadcast();

    /// <inheritdoc/>
    public void RememberConfirmed(Peer peer, GroupReport[] led) => RememberConfirmed(peer, _node.EngineIndex.Number, led);

    /// <summary>Nothing: the controller puts its own engine's groups into reports directly.</summary>
    public GroupDetails DescribeGroups() => GroupDetails.None;

    /// <inheritdoc/>
    public void OnElected() => _founder.ProposeFirstMap();

    /// <inheritdoc/>
    public void OnSystemProgress()
    {
        // The first clients must find the level in the view.
        if (_node is { PartitionCount: 0, IsOpen: true } && View.Latest.FeatureLevel?.Active != _node.FeatureLevel)
        {
            View.Refresh();
        }

        _follower.AdoptAll();
    }

    /// <summary>
    /// A liveness connection is up. The report goes first on it, so that a starting node knows the cluster's time before it gets any
    /// votes (docs/adr/0007).
    /// </summary>
    public void Greet(PeerHandle handle)
    {
        if (_parts.Peers.Find(handle) is { } peer)
        {
            _reporter.Greet([peer]);
        }
        else if (_parts.Proxies.Find(handle) is { } proxy)
        {
            _proxies.Welcome(proxy);
        }
    }

    /// <summary>Every tick.</summary>
    public void TickFormation() => _founder.Tick(_parts.Clock.Micros);

    /// <summary>Every tick: a new map may have been waiting for the log to reach the disk, and the users for group 0 to catch up.</summary>
    public void AdoptMapAndUsers()
    {
        _follower.AdoptMap();
        _follower.AdoptUsers();
    }

    /// <summary>Every 50 ms.</summary>
    public void SaveWatchInterest() => _unwatched.Keep(
        _parts.Memory.Watches.IsWanted(_parts.Clock.Micros), _parts.Groups, hasSiblings: _node.EngineIndex.Count > 1);

    /// <summary>Every 100 ms: works toward participating in the cluster, and toward the next feature level.</summary>
    public void AdvanceNode()
    {
        _directory.Tick();
        _levels.Advance();
    }

    /// <summary>Every 100 ms: updates the proxies and, on the leader of group 0, moves replicas and plans splits.</summary>
    public void AdvanceCluster(bool isSecond)
    {
        _proxies.AnnounceChanges();
        _placement.Tick(isSecond);
        if (isSecond)
        {
            _splitter.Tick();
        }
    }

    /// <summary>In every loop iteration of a cluster that has been resized.</summary>
    public void AdvanceResize()
    {
        if (_parts.Totals.DrainedMove > _reportedDrain)
        {
            _reportedDrain = _parts.Totals.DrainedMove;
            ReportNow();
        }

        _resize.Advance();
    }

    /// <summary>Every 100 ms.</summary>
    public void RecordEvents(bool isSecond) => _events.Tick(View.Latest, isSecond);

    /// <summary>Every 100 ms.</summary>
    public void UpdateView(bool isSecond) => _view.Refresh(View, isSecond);

    /// <summary>Every 100 ms: compares this node's disk with the others', since a node with a far slower one should not lead.</summary>
    public void RankDisk()
    {
        PeerTable peers = _parts.Peers;
        IEnumerable<long> others = peers.All.Where(peer => peers.IsUp(peer) && peer.Report is not null).Select(peer => peer.Report!.SyncUs);
        (long usualMicros, long inProgressMicros) = _parts.Totals.SyncMicros;
        if (_diskRank.Judge(usualMicros, inProgressMicros, others, peers.All.Count + 1, _parts.Clock.Micros))
        {
            // The other nodes decide by this whether to transfer leadership here.
            _node.IsDiskBehind = _diskRank.IsBehind;
            ReportNow();
        }
    }

    /// <inheritdoc/>
    public void EverySecond()
    {
        _problems.Update();
        _proxies.RemoveSilent();
        _reporter.Send([.. _parts.Peers.All, .. _parts.Proxies.All]);
        _directory.SavePeerMarks(isStopping: false);
    }

    public void PrepareStop() => _directory.SavePeerMarks(isStopping: true);

    public void ChangeMemorySettings(MemorySettings settings)
    {
        _parts.Memory.Settings = settings;
        PublishStatus();
        ReportNow();
    }

    /// <summary>Every tick: sends the node's state to the other engines if its interval has passed or the clock has moved.</summary>
    public void PublishStatus(bool isDue)
    {
        if (isDue || _parts.WallClock.TakeHasMoved())
        {
            PublishStatus();
        }
    }

    /// <summary>At the end of every loop iteration.</summary>
    public void PublishStatusIfChanged()
    {
        if (!_published.IsSameAs(_node.Describe(_parts.Memory.Settings)))
        {
            PublishStatus();
        }
    }

    public ClusterView BuildView() => _view.Build();

    private void PublishStatus()
    {
        _published = _node.Describe(_parts.Memory.Settings);
        _parts.OtherEngines.Outbox?.SendAll(new NodeStatus(_published, _parts.WallClock.Reading));
    }

    private void OnFormed(Formation formation)
    {
        EnterCluster(formation);

        // The connections are older than the cluster, so they didn't start with a report.
        ReportNow();
    }

    private void EnterCluster(Formation formation)
    {
        _node.ClusterTag = ClusterMaps.TagOf(formation);
        _secondCluster.Check();
        if (_parts.Recovered.HasDamagedFiles)
        {
            // The cluster accepted this directory in their place, which it does only when a majority has all that they held.
            _parts.Storage.Bulk.Submit(DamagedFiles.Deletion(), static _ => { });
        }

        _levels.Start();
        _follower.Start();
        _events.Start();
        _placement.Start();
        _directory.Start();
    }

    private long? LastHeardMicros(NodeId node) => node == _node.Id ? _parts.Clock.Micros : _parts.Peers.Find(node)?.LastHeardMicros;

    private void RememberConfirmed(Peer peer, int engine, GroupReport[] led) =>
        peer.Confirmed = [.. peer.Confirmed.Where(known => _node.EngineOf(new GroupId(known.Group)) != engine), .. led];
}
