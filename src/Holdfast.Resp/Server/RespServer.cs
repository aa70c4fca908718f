using System.Collections.Concurrent;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Changes;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Scripts.Functions;
using Holdfast.Resp.Server;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp;

/// <summary>What the sessions of a node share. Thread-safe, though each session is used by one thread.</summary>
public sealed class RespServer(IRequestGate gate, IClusterViewSource cluster, IRespClock clock, RespIdentity identity)
{
    private const long RelieveMs = 1_000;
    private const long ReportMs = 60_000;

    private readonly ConcurrentDictionary<long, RespClient> _clients = new();
    private readonly long _startedMs = clock.MonotonicMs;
    private RedisNodes _nodes = new(cluster.Current);
    private long _lastClientId;
    private long _relievedMs;
    private long _nextReportMs;
    private long _connectionsAtReset;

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

    /// <summary>Who may do what.</summary>
    public AccessControl Access { get; init; } = AccessControl.Open;

    /// <summary>How many connections were refused, since there were as many as there may be. Any thread asks.</summary>
    public Func<long> RefusedConnections { get; init; } = static () => 0;

    /// <summary>Is told what an operator should know.</summary>
    public Action<string> Say { get; init; } = static _ => { };

    /// <summary>The time.</summary>
    public IRespClock Clock { get; } = clock;

    /// <summary>What INFO says of the process.</summary>
    public RespIdentity Identity { get; } = identity;

    /// <summary>Whether the node is stopping: commands on keys are refused from then on, while those before are still answered.</summary>
    public bool IsStopping { get; set; }

    /// <summary>How many sessions are open.</summary>
    public int ConnectedClients => _clients.Count;

    /// <summary>How many commands were carried out since the start, or since CONFIG RESETSTAT.</summary>
    public long CommandsProcessed => Statistics.Calls;

    /// <summary>How many sessions were opened since the start, or since CONFIG RESETSTAT.</summary>
    public long ConnectionsReceived => Interlocked.Read(ref _lastClientId) - Interlocked.Read(ref _connectionsAtReset);

    /// <summary>What INFO counts.</summary>
    internal CommandStatistics Statistics { get; } = new();

    /// <summary>The scripts that are known here.</summary>
    internal ScriptStore Scripts => field ??= new ScriptStore(new RespOptions(), this);

    /// <summary>The libraries of functions, as the node knows them.</summary>
    public Func<FunctionLibraries> Libraries { get; init; } = static () => FunctionLibraries.None;

    /// <summary>The functions that they have.</summary>
    internal FunctionStore Functions => field ??= new FunctionStore(Libraries);

    /// <summary>The changes of all partitions, while somebody here needs them.</summary>
    internal ChangeFeed Changes { get; } = new(gate, clock);

    /// <summary>What is told of changes of keys.</summary>
    internal KeyEvents KeyEvents => field ??= new KeyEvents(Changes);

    /// <summary>Which clients cache which keys.</summary>
    internal Tracker Tracker => field ??= new Tracker(Changes);

    /// <summary>The last commands that took long.</summary>
    internal SlowLog SlowLog { get; } = new();

    /// <summary>When commands took so long that somebody wants to know.</summary>
    internal LatencyMonitor Latency { get; } = new();

    /// <summary>The settings that choose the forms of values in Redis.</summary>
    internal FormLimits FormLimits { get; } = new();

    /// <summary>What clients have left unread of their replies.</summary>
    internal BacklogSum Unread { get; } = new();

    /// <summary>What waits for clients that listen to channels and are behind.</summary>
    internal BacklogSum Backlogs { get; } = new();

    /// <summary>The errors that were answered.</summary>
    internal ErrorStatistics Errors { get; } = new();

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

    /// <summary>How long the server has run, in ms.</summary>
    internal long UptimeMs => Clock.MonotonicMs - _startedMs;

    /// <summary>The open sessions by number.</summary>
    internal IEnumerable<RespClient> Clients => _clients.Values.OrderBy(client => client.Id);

    /// <summary>The open session of a number; null when there is none.</summary>
    internal RespClient? FindClient(long id) => _clients.GetValueOrDefault(id);

    /// <summary>Takes a new session in. One for a call is no connection that INFO counts.</summary>
    internal RespClient Register(string remoteAddress, string localAddress, IRespOutput output, UnreadReplies unread, bool isCall)
    {
        if (isCall)
        {
            Interlocked.Increment(ref _connectionsAtReset);
        }

        RespClient client = new(Interlocked.Increment(ref _lastClientId), remoteAddress, localAddress, output, unread, Clock.MonotonicMs);
        _clients[client.Id] = client;
        return client;
    }

    /// <summary>Where far more is unread than clients are to leave, cuts off those that have stopped reading, those with most first.</summary>
    internal void Relieve(RespOptions options, long nowMs)
    {
        if (Unread.Bytes > 2 * options.MaxUnsentBytesOfAll && nowMs - Volatile.Read(ref _relievedMs) >= RelieveMs)
        {
            Volatile.Write(ref _relievedMs, nowMs);
            CutOffStuck(2 * options.MaxUnsentBytesOfAll, nowMs);
        }
    }

    /// <summary>Hears from now on which scripts the other nodes load.</summary>
    public void Start() => new ScriptNews(Gate, Scripts).Start();

    /// <summary>Tells of a fault of the program, once a minute: who met it may do so again and again.</summary>
    internal void ReportFault(string what)
    {
        if (Clock.MonotonicMs >= _nextReportMs)
        {
            _nextReportMs = Clock.MonotonicMs + ReportMs;
            Say(what);
        }
    }

    /// <summary>Lets a session go.</summary>
    internal void Unregister(RespClient client) => _clients.TryRemove(client.Id, out _);

    /// <summary>Sets the counters of INFO back.</summary>
    internal void ResetStatistics()
    {
        Statistics.Reset();
        Errors.Reset();
        Interlocked.Exchange(ref _connectionsAtReset, Interlocked.Read(ref _lastClientId));
    }

    private void CutOffStuck(long most, long nowMs)
    {
        long left = Unread.Bytes;
        foreach (RespClient stuck in _clients.Values.Where(client => client.Unread.IsStuck(nowMs)).OrderByDescending(client => client.Unread.Bytes))
        {
            if (left <= most)
            {
                return;
            }

            left -= stuck.Unread.Bytes;
            stuck.Kill();
        }
    }
}
