using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Changes;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Cluster;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Saving;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Scripts.Functions;
using Holdfast.Resp.Search;
using Holdfast.Resp.Sentinel;
using Holdfast.Resp.Settings;
using Holdfast.Resp.Streams;
using Holdfast.Resp.Tracking;
using Holdfast.Search;

namespace Holdfast.Resp;

/// <summary>What the sessions on one engine share. Most of it is the whole node's, and the same for the servers of its other engines.</summary>
public sealed class RespServer(IRequestGate gate, IClusterViewSource cluster, IRespClock clock, RespIdentity identity)
{
    private readonly long _startedMs = clock.MonotonicMs;
    private RedisNodes _nodes = new(cluster.Current);

    /// <summary>The way to the store.</summary>
    public IRequestGate Gate { get; } = gate;

    /// <summary>What the node knows of its cluster.</summary>
    public IClusterViewSource Cluster { get; } = cluster;

    /// <summary>
    /// Who serves which keys, where the front end runs on a node's own thread; null elsewhere, where there is no Redis Cluster to
    /// speak of.
    /// </summary>
    public IRouteMap? Routes { get; init; }

    /// <summary>The last requests that took long, which the node keeps for all protocols: it keeps what is logged here.</summary>
    public SlowRequests Slow { get; init; } = new();

    /// <summary>What was said in channels.</summary>
    public MessageCounts Messages { get; init; } = new();

    /// <summary>Receives the completed commands while hot keys are measured over HTTP.</summary>
    public TrafficTap Traffic { get; private init; } = new();

    /// <summary>The node's memory for data in flight.</summary>
    public BufferBudget Budget { get; init; } = new(BufferBudget.AmpleBytes);

    /// <summary>The configured limits of a running script.</summary>
    public ScriptLimits ScriptLimits { get; init; } = ScriptLimits.Default;

    /// <summary>Who may do what.</summary>
    public AccessControl Access { get; init; } = AccessControl.Open;

    /// <summary>Lets the backups catch up before a flush; null where there are none.</summary>
    public FlushGate? FlushGate { get; init; }

    /// <summary>How many connections were refused, since there were as many as there may be. Any thread asks.</summary>
    public Func<long> RefusedConnections { get; init; } = static () => 0;

    /// <summary>Counts and logs internal errors and forced disconnects.</summary>
    public Incidents Incidents { get; init; } = new();

    /// <summary>Takes the messages of <c>redis.log</c> on any thread; null if the process has no log.</summary>
    public Action<ScriptLogLevel, string>? ScriptLog { get; init; }

    /// <summary>The time.</summary>
    public IRespClock Clock { get; } = clock;

    /// <summary>What INFO says of the process.</summary>
    public RespIdentity Identity { get; } = identity;

    /// <summary>How many sessions are open.</summary>
    public int ConnectedClients => Clients.Count;

    /// <summary>How many commands were carried out since the start, or since CONFIG RESETSTAT.</summary>
    public long CommandsProcessed => Statistics.Calls;

    /// <summary>How many sessions were opened since the start, or since CONFIG RESETSTAT.</summary>
    public long ConnectionsReceived => Clients.Received;

    /// <summary>The number of its engine.</summary>
    public int Engine { get; private init; }

    /// <summary>The servers of all engines of the node.</summary>
    internal List<RespServer> Engines { get => field ??= [this]; private init; }

    /// <summary>A number that tells this process from the others of the cluster.</summary>
    internal uint RunTag { get; } = Crc32C.Compute(Encoding.ASCII.GetBytes(identity.RunId));

    /// <summary>The commands by the names that this process's clients use.</summary>
    internal CommandCatalog Commands { get; } = identity.Commands;

    /// <summary>The open sessions.</summary>
    internal ClientList Clients { get; private init; } = new(identity.ClientIdBase);

    /// <summary>The seconds after which an idle client is disconnected. Zero means never.</summary>
    internal long IdleTimeoutSeconds => SharedSettings().Number(Api.SharedSettings.IdleTimeout) ?? Clients.OwnIdleTimeoutSeconds;

    /// <summary>Limits the pipelines of this engine's sessions.</summary>
    internal PipelineLoad PipelineLoad => field ??= new(Budget, Engines.Count);

    /// <summary>Serves the requests of other nodes' front ends.</summary>
    public INodeService NodeService => field ??= new NodeService(this);

    /// <summary>The state of CLIENT PAUSE.</summary>
    internal ClientPause Pause { get; private init; } = new();

    /// <summary>Sends broadcasts that need no reply.</summary>
    internal BroadcastQueue Broadcasts { get => field ??= new(Gate); private init; }

    /// <summary>Who runs MONITOR, here and on other nodes.</summary>
    internal MonitorList Monitors { get => field ??= new(Broadcasts, Clock); private init; }

    /// <summary>Collects this engine's commands for the monitors.</summary>
    internal MonitorFeed MonitorFeed => field ??= new(Monitors, Clock);

    /// <summary>The measurement of HOTKEYS.</summary>
    internal HotKeys HotKeys { get; private init; } = new();

    /// <summary>The most memory that the node's keys have used.</summary>
    internal MemoryPeak MemoryPeak { get; private init; } = new();

    /// <summary>What INFO counts.</summary>
    internal CommandStatistics Statistics { get; private init; } = new();

    /// <summary>The index definitions as this engine last read them. Partitions refuse requests that were made for others.</summary>
    internal IndexCatalog Indexes { get; set; } = IndexCatalog.Empty;

    /// <summary>The snapshots of this engine's queries.</summary>
    internal SharedSnapshots QuerySnapshots => field ??= new(Gate);

    /// <summary>The open cursors of FT.AGGREGATE.</summary>
    internal CursorStore Cursors
    {
        get => field ??= new(Budget.Replies, Clock, ((ulong)RunTag << 32) ^ (ulong)StartedUnixMicros);
        init;
    }

    /// <summary>The scripts that are known here.</summary>
    internal ScriptStore Scripts { get => field ??= new(Budget.Scripts.LimitBytes); private init; }

    /// <summary>What runs them, on this engine's thread.</summary>
    internal ScriptHost ScriptHost => field ??= new ScriptHost(new RespOptions().Within(Budget), this);

    /// <summary>Decodes the scripts that other nodes forward to this engine.</summary>
    public IProgramLoader ScriptLoader => field ??= new ScriptLoader(this);

    /// <summary>The libraries of functions, as the node knows them.</summary>
    public Func<FunctionLibraries> Libraries { get; init; } = static () => FunctionLibraries.None;

    /// <summary>The settings that the cluster stores for all nodes, as this node knows them.</summary>
    public Func<SharedSettings> SharedSettings { get; init; } = static () => Api.SharedSettings.None;

    /// <summary>Whether the cluster is a standby. It refuses a write or a message before that is queued or blocks.</summary>
    internal bool IsStandby => SharedSettings().Site.IsStandby;

    /// <summary>The feature level at which the cluster was created; 0 if that was before 0.4.0.</summary>
    public Func<uint> FoundingLevel { get; init; } = static () => FeatureLevels.Newest;

    /// <summary>Saves the runtime settings for CONFIG REWRITE; null where nothing does. Set on the first engine's server.</summary>
    public RuntimeSettings? RuntimeSettings { get; set; }

    /// <summary>Writes the RDB file; null without a data directory. Set before further engines are added.</summary>
    public DumpSaver? Saver { get; set; }

    /// <summary>Runs work that is too slow for the event loop; null refuses such work.</summary>
    public ISlowWorker? Worker { get; init; }

    /// <summary>Converts large requests and replies, so that they delay neither the event loop nor logins. Null: do it inline.</summary>
    public ISlowWorker? ComputeWorker { get; init; }

    /// <summary>What Sentinel clients are told.</summary>
    public SentinelService Sentinel { get => field ??= new(this); private init; }

    /// <summary>The functions that they have.</summary>
    internal FunctionStore Functions => field ??= new FunctionStore(Libraries, 2 * Budget.Scripts.LimitBytes, new LibraryLoader(ScriptLog));

    /// <summary>The changes of all partitions, while somebody here needs them. Who does is served by the first engine.</summary>
    internal ChangeFeed Changes { get => field ??= new(Gate, Clock, Incidents); private init; }

    /// <summary>What is told of changes of keys.</summary>
    internal KeyEvents KeyEvents
    {
        get => field ??= new(Changes, SharedSettings) { UsesLegacyNames = Identity.LegacyEventNames };
        private init;
    }

    /// <summary>Which pipelined commands keep their order.</summary>
    internal PipelineOrderSetting PipelineOrder { get => field ??= new(SharedSettings); private init; }

    internal DialectSetting SearchDialect { get => field ??= new(SharedSettings); init; }

    /// <summary>Which clients cache which keys.</summary>
    internal Tracker Tracker { get => field ??= new Tracker(Changes, Budget.Bytes / 2, SharedSettings); private init; }

    /// <summary>The last commands that took long.</summary>
    internal SlowLog SlowLog { get; private init; } = new();

    /// <summary>When commands took so long that somebody wants to know.</summary>
    internal LatencyMonitor Latency { get; private init; } = new();

    /// <summary>The settings for trimming and for new streams.</summary>
    internal StreamConfig Streams { get => field ??= new(SharedSettings); init; }

    /// <summary>The memory that the node's subscriptions use.</summary>
    internal SubscriptionMemory SubscriptionMemory { get; private init; } = new();

    /// <summary>The errors that were answered.</summary>
    internal ErrorStatistics Errors { get; private init; } = new();

    /// <summary>The nodes of the latest view.</summary>
    internal RedisNodes Nodes
    {
        get
        {
            // Two threads may make the same twice, which does no harm.
            ClusterView view = Cluster.Current;
            RedisNodes nodes = Volatile.Read(ref _nodes);
            if (!ReferenceEquals(nodes.View, view))
            {
                nodes = new RedisNodes(view);
                Volatile.Write(ref _nodes, nodes);
            }

            return nodes;
        }
    }

    /// <summary>The port that a client connected to.</summary>
    internal int PortOf(bool cluster) => cluster ? Nodes.Self?.Port ?? 0 : Identity.Port;

    /// <summary>When the server started, in µs since the Unix epoch.</summary>
    internal long StartedUnixMicros { get; private init; } = clock.UnixTimeMicroseconds;

    /// <summary>How long the server has run, in ms.</summary>
    internal long UptimeMs => Clock.MonotonicMs - _startedMs;

    /// <summary>The server of the node's next engine. Before any session is opened.</summary>
    public RespServer AddEngine(IRequestGate engineGate, IRouteMap routes, IMemoryControl? memory)
    {
        var server = new RespServer(engineGate, Cluster, Clock, Identity with { Memory = memory })
        {
            Engine = Engines.Count,
            Engines = Engines,
            Routes = routes,
            Statistics = Statistics.AddPart(),
            Slow = Slow,
            Messages = Messages,
            Access = Access,
            FlushGate = FlushGate,
            RefusedConnections = RefusedConnections,
            Incidents = Incidents,
            ScriptLog = ScriptLog,
            Libraries = Libraries,
            SharedSettings = SharedSettings,
            FoundingLevel = FoundingLevel,
            Saver = Saver,
            Worker = Worker,
            ComputeWorker = ComputeWorker,
            Sentinel = Sentinel,
            Clients = Clients,
            Pause = Pause,
            HotKeys = HotKeys,
            Traffic = Traffic,
            Broadcasts = Broadcasts,
            Monitors = Monitors,
            MemoryPeak = MemoryPeak,
            StartedUnixMicros = StartedUnixMicros,
            Cursors = Cursors,
            Scripts = Scripts,
            Changes = Changes,
            KeyEvents = KeyEvents,
            PipelineOrder = PipelineOrder,
            SearchDialect = SearchDialect,
            Tracker = Tracker,
            SlowLog = SlowLog,
            Latency = Latency,
            Streams = Streams,
            Budget = Budget,
            ScriptLimits = ScriptLimits,
            SubscriptionMemory = SubscriptionMemory,
            Errors = Errors,
        };
        Engines.Add(server);
        return server;
    }

    /// <summary>Hears from now on which scripts the other nodes load.</summary>
    public void Start() => new ScriptNews(Gate, Scripts, Incidents).Start();

    /// <summary>The calls and latencies of each command that was called. Thread-safe.</summary>
    public IEnumerable<CommandTotals> ReadCommandTotals() => Statistics.Totals;

    /// <summary>Sets the counters of INFO back.</summary>
    internal void ResetStatistics()
    {
        Statistics.Reset();
        Errors.Reset();
        Clients.ResetReceived();
        MemoryPeak.Reset();
        Statistics.ExpiredBefore = ServerInfo.Expired(this);
    }
}
