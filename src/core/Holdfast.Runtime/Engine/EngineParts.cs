using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Writes;
using Holdfast.Runtime.Durability;
using Holdfast.Runtime.Durability.Checksums;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Runtime.Peers.Liveness;

namespace Holdfast.Runtime;

/// <summary>
/// Creates and owns the components that every engine has, whatever its role. Each depends only on those created before it, so none
/// of them knows the engine or the controller.
/// </summary>
internal sealed class EngineParts : IDisposable
{
    public EngineParts(
        EngineOptions options,
        RecoveredNode recovered,
        ITransport transport,
        IDiskLanes lanes,
        SeededRandom random,
        RaftClock clock,
        InterEnginePorts? ports)
    {
        EngineIndex index = recovered.EngineIndex;
        Invariant.Require(ports is null == (index.Count == 1), "an engine has a channel exactly if its node has other engines");
        options = options with
        {
            Engines = index.Count,
            CountPartitions = () => ClusterMaps.CountActivePartitions(Manifest?.Current ?? recovered.Manifest),
        };
        (Options, Recovered, Random, Clock) = (options, recovered, random, clock);
        WallClock = new ClusterClock { Bugs = options.Bugs };
        Groups.LongWork.SliceSteps = options.SliceSteps;
        Groups.LongWork.MaxWorkingBytes = options.Budget.UnfinishedReplyBytes;

        EngineOutbox? outbox = ports is null ? null : new EngineOutbox(index, ports.Channel);
        OtherEngines = new OtherEngines(outbox, recovered.WrittenByOthers, clock);
        Peers = new PeerTable(transport, options.Self, clock) { EngineIndex = index };
        Proxies = new ProxyTable(transport, clock);
        Memory = new MemoryManager(options, Groups, recovered.Arena, clock);
        Storage = new ReplicaStorage(options, recovered, lanes, Groups, clock);
        Timing = new TimingMonitor(options, Peers, Storage.Log.Pace, clock);
        Manifest = new ManifestKeeper(recovered.Manifest, Storage.Bulk, index.IsFirst ? null : outbox);
        Node = new LocalNode(options, recovered, Manifest, Groups, clock.Micros);
        ProgressSigns = new ProgressSigns(transport, Node, Peers, Proxies, outbox);
        Groups.LongWork.KeepHeartbeats = ProgressSigns.Renew;
        Relay = outbox is null ? null : new FrameRelay(Node, outbox);
        LogMemory = new LogMemory(options, Groups, Memory.EntryBlocks, Storage.Log, Storage.LogSender);
        Totals = new NodeTotals(Node, Groups, OtherEngines, Storage, Memory.Evictor, Timing, loadsAtStart: recovered.Loads.Count > 0);
        Leadership = new Leadership(Groups, Peers, clock, maxLagBytes: 2 * options.Raft.MaxInflightBytes);
        Proposer = new SystemProposer(Node, Groups, Peers);

        var admission = new Admission(options.Self, Memory.Budget, Memory.Evictor)
        {
            CountEngines = () => options.PartitionEngines,
            Buffers = Memory.Buffers,
            Tokens = new TokenLimit(Groups.Partitions, Memory.Buffers, options),
        };
        Capacity = new CapacityMonitor(admission, Storage.Space, Totals, OtherEngines, Peers, options);
        Requests = new RequestPath(new RequestPathSetup
        {
            Options = options,
            Table = new RoutingTable(Groups) { Node = Node },
            Peers = Peers,
            HasProxies = () => Proxies.All.Count > 0,
            Clock = clock,
            WallClock = WallClock,
            Random = random,
            Arena = recovered.Arena,
            Manifest = () => Manifest.Current,
            Admission = admission,
            SystemGroup = Proposer,
            Counts = ports?.Counts ?? new RequestCounts(),
            Proxies = Proxies.All,
            Placement = new PlacementRequests(Node, Proposer, clock, WallClock),
            LogMemory = LogMemory,
            LogTimes = Storage.Log.Times,
            Outbox = outbox,
        });

        Groups.LongWork.HasReplyBacklog = () => Requests.Router.Replies.HasBacklog;
        RoutingTable table = Requests.Table;
        var quarantined = new QuarantineMarks([.. recovered.Manifest.SpoiledStates], Manifest.TrySave);
        Guard = new StateGuard(table, Requests.Router, Storage.Snapshots, Storage.Sender, quarantined, options.CompareMicros);
        var starter = new GroupStarter(options, recovered, Manifest, recovered.Arena, Storage.Log, table, clock, WallClock, random)
        {
            EntryBlocks = Memory.EntryBlocks,
        };
        Replicas = new ReplicaHost(
            Node, recovered, Manifest, Groups, starter, Storage, Memory, Requests, Guard, Peers, OtherEngines, clock);
        Loader = new StateLoader(Node, recovered, Groups, Requests.Router.Waiters, Guard, Memory.Budget, Host);
        PeerSessions = new PeerSessions(Requests.Router, options.MaxWholeBytes);
        PeerTracker = new PeerTracker(Node, Peers, Proxies, PeerSessions, Requests, Memory, Guard, Replicas, Totals);
        GroupProblems = new GroupProblems(options.Self, Groups, Guard, Requests.Router.Transactions, clock);
    }

    public EngineOptions Options { get; }

    public RecoveredNode Recovered { get; }

    public SeededRandom Random { get; }

    public RaftClock Clock { get; }

    public ClusterClock WallClock { get; }

    public HostBindings Host { get; } = new();

    public GroupSet Groups { get; } = new();

    public OtherEngines OtherEngines { get; }

    public PeerTable Peers { get; }

    public ProxyTable Proxies { get; }

    public ProgressSigns ProgressSigns { get; }

    public ReplicaStorage Storage { get; }

    public TimingMonitor Timing { get; }

    public ManifestKeeper Manifest { get; }

    public LocalNode Node { get; }

    /// <summary>Null if the node has no other engines.</summary>
    public FrameRelay? Relay { get; }

    public MemoryManager Memory { get; }

    public LogMemory LogMemory { get; }

    public NodeTotals Totals { get; }

    public Leadership Leadership { get; }

    public SystemProposer Proposer { get; }

    public CapacityMonitor Capacity { get; }

    public RequestPath Requests { get; }

    public StateGuard Guard { get; }

    public ReplicaHost Replicas { get; }

    public StateLoader Loader { get; }

    public PeerSessions PeerSessions { get; }

    public PeerTracker PeerTracker { get; }

    public GroupProblems GroupProblems { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        // Long commands and snapshots refer to the states, which live in the arena.
        Requests.Router.Scripts.Dispose();
        LogMemory.Dispose();
        Storage.Dispose();
        Replicas.Dispose();
        Loader.Dispose();
        Recovered.Arena.Dispose();
        Recovered.Log.Dispose();
    }
}
