using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Libraries;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Settings;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Control.Users;
using Holdfast.Runtime.Data.Forwarding;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Writes;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Durability.Wal;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Data;

/// <summary>What a <see cref="RequestPath"/> is built from. The optional members are those that a proxy doesn't have.</summary>
internal sealed class RequestPathSetup
{
    public required EngineOptions Options { get; init; }

    public required RoutingTable Table { get; init; }

    public required PeerTable Peers { get; init; }

    /// <summary>Whether proxies are connected to this node.</summary>
    public Func<bool> HasProxies { get; init; } = static () => false;

    public required RaftClock Clock { get; init; }

    public required ClusterClock WallClock { get; init; }

    public required SeededRandom Random { get; init; }

    /// <summary>Holds the scratch keyspaces of scripts and transactions.</summary>
    public required KeyspaceArena Arena { get; init; }

    /// <summary>Returns the current manifest, whose map has the settings for scratch keyspaces.</summary>
    public required Func<Manifest> Manifest { get; init; }

    public required Admission Admission { get; init; }

    public required ISystemGroup SystemGroup { get; init; }

    /// <summary>At a proxy, a live list with the node, if any, that passes on its messages. Null at a node.</summary>
    public IReadOnlyList<Peer>? MessageRelay { get; init; }

    public required RequestCounts Counts { get; init; }

    /// <summary>A live list of the proxies that are connected to this node.</summary>
    public IReadOnlyList<Peer> Proxies { get; init; } = [];

    /// <summary>If null, placement requests are forwarded to a node like requests for a partition.</summary>
    public PlacementRequests? Placement { get; init; }

    /// <summary>Delays writes while the log uses its share of the node's budget.</summary>
    public LogMemory? LogMemory { get; init; }

    /// <summary>When recent log batches were written, to explain slow requests.</summary>
    public BatchTimes? LogTimes { get; init; }

    /// <summary>Null if the node has no other engines.</summary>
    public EngineOutbox? Outbox { get; init; }

    /// <summary>The feature level of scripts. One that runs before the cluster serves clients commits only afterwards.</summary>
    public uint ScratchLevel => Math.Max(SystemGroup.FeatureLevel, FeatureLevels.Oldest);

    /// <summary>Creates an empty keyspace in which a script or a transaction can be tried out.</summary>
    public KeyspaceState NewScratch()
    {
        // What a function accepts and returns depends on the feature level.
        var scratch = new KeyspaceState(Arena, Options.ScratchOptions(Manifest().Map, Table.MaxValueBytes));
        ApplyResult unused = default;
        scratch.Apply(Command.Level(ScratchLevel), ref unused);
        return scratch;
    }
}

/// <summary>
/// Everything between a client's session and the leader that executes its request: routing, forwarding, scripts, pub/sub, and changes
/// to users and function libraries. Nodes and proxies share it; a proxy simply has no local replicas.
/// </summary>
internal sealed class RequestPath
{
    private readonly RequestPathSetup _setup;

    public RequestPath(RequestPathSetup setup)
    {
        _setup = setup;
        (EngineOptions options, RaftClock clock) = (setup.Options, setup.Clock);
        (Table, WallClock, Counts) = (setup.Table, setup.WallClock, setup.Counts);
        Messages = new MessageHub(setup);
        SystemRequests = new SystemRequests(
            new UserRequests(options, Records, setup.SystemGroup, setup.Peers, clock, setup.Random, setup.HasProxies),
            new LibraryRequests(options.Self, Records, setup.SystemGroup, setup.Peers, clock, setup.Random),
            new SettingRequests(options.Self, Records, setup.SystemGroup, setup.Peers, clock),
            setup.Placement);
        Router = new Router(setup, Messages, SystemRequests);
        Router.SetTime(clock.Micros);
        var routes = new LiveRoutes(options.Self, Table, () => clock.Micros, setup.Peers.EngineIndex);
        (Routes, Table.BeforeLayoutChange) = (routes, routes.Follow);
    }

    public RoutingTable Table { get; }

    /// <summary>The cluster's time, which requests are stamped with.</summary>
    public ClusterClock WallClock { get; }

    public Router Router { get; }

    public Forwarder Forwarder => Router.Forwarder;

    public MessageHub Messages { get; }

    public SystemRecords Records { get; } = new();

    public SystemRequests SystemRequests { get; }

    public IRouteMap Routes { get; }

    public RequestCounts Counts { get; }

    public LoadGauge Load { get; } = new();

    /// <summary>Whether keys map to slots as they do in Redis Cluster.</summary>
    public bool HasRedisSlots => Table.PartitionBy == PartitionBy.Key;

    /// <summary>Whether replies or messages wait for <see cref="Deliver"/>.</summary>
    public bool HasUndelivered => Router.HasUndelivered || Messages.HasUndelivered;

    /// <summary>The requests in flight, not counting forwarded polls and blocked clients, which wait on purpose.</summary>
    private int ActiveCount => Router.RequestCount - Forwarder.AsideCount;

    public bool HasActiveRequests()
    {
        Table.CountPending();
        return ActiveCount > 0;
    }

    /// <summary>Samples the requests in flight, given how many other nodes and engines there are.</summary>
    public void SampleLoad(int others) => Load.Sample(ActiveCount, others);

    /// <summary>Delivers messages and replies to the front ends. Returns the number of sessions that got replies.</summary>
    public int Deliver()
    {
        Messages.Deliver();
        int sessions = Router.Deliver();
        Load.Move(sessions);
        return sessions;
    }

    public void TickMessages(bool isIdle) => Messages.Tick(Records.Users, Records.Settings.Site.IsStandby, isIdle);

    /// <summary>Fails the requests whose deadlines have passed, and looks for partitions without a leader.</summary>
    public void ExpireLate()
    {
        Table.Deadlines.Update(_setup.Peers, _setup.Proxies, _setup.Clock.Micros);
        Router.ExpireLate();
        Forwarder.ExpireLate();
        Router.UpdateAvailability();
    }
}
