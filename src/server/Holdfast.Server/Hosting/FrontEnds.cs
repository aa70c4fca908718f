using System.Security.Cryptography;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup;
using Holdfast.Backup.Deleting;
using Holdfast.Backup.Stores;
using Holdfast.Buffers;
using Holdfast.Etcd;
using Holdfast.Net.Kestrel;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Net.Tls;
using Holdfast.Resp;
using Holdfast.Rest;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Metrics;
using Holdfast.Rest.Sessions;
using Holdfast.Runtime;
using Holdfast.Server.Auditing;
using Holdfast.Server.Backups;
using Holdfast.Server.Connections;
using Holdfast.Server.Http;
using Holdfast.Server.Logging;
using Holdfast.Server.Telemetry;
using Holdfast.Server.Users;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.Hosting;

/// <summary>The ports of a node or a proxy, with what is spoken on them.</summary>
internal sealed class FrontEnds : IAsyncDisposable
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(3.5);

    /// <summary>Docker kills a container ten seconds after SIGTERM.</summary>
    private static readonly TimeSpan PipelineStopTimeout = TimeSpan.FromSeconds(8);

    /// <summary>A busy HTTP client sends another request within this time, and the response closes its connection.</summary>
    private static readonly TimeSpan HttpTold = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopPoll = TimeSpan.FromMilliseconds(20);

    private readonly FrontOptions _options;
    private readonly IReadOnlyList<RunningEngine> _engines;
    private readonly ClientLoop[] _loops;
    private readonly UndrainedClients _undrained = new();
    private readonly ClientLimit _clientLimit;
    private readonly TlsSettings? _tls;
    private readonly RespOptions _respOptions;
    private readonly HandoffListenerFactory _http;
    private readonly WebApplication _app;
    private readonly List<PortListener> _listeners = [];
    private readonly UserKeeper _users;
    private readonly ConfiguredUsers _configuredUsers;
    private readonly NodeLog _log;
    private readonly AccessControl _access;
    private readonly BackupService _backups;
    private readonly StandbyHost _standby;
    private readonly Endpoint _address;
    private IDisposable? _push;
    private int _turn;

    /// <summary>Binds the ports. Nothing is served before <see cref="StartAsync"/>.</summary>
    /// <param name="options">The ports.</param>
    /// <param name="address">The address that others are told.</param>
    /// <param name="engines">What answers. The first one's loop accepts connections, which are then dealt out.</param>
    /// <param name="secret">What nodes prove first; null where the cluster has no secret.</param>
    /// <param name="tls">How TLS is spoken; null where it isn't.</param>
    /// <param name="clients">How many clients there may be.</param>
    /// <param name="budget">The memory for data in flight.</param>
    /// <param name="audit">Takes what operators may have to account for; null where nobody asked for it.</param>
    /// <param name="files">The node's data directory; null where it has none.</param>
    /// <param name="log">Is told what an operator should know.</param>
    public FrontEnds(
        FrontOptions options,
        Endpoint address,
        IReadOnlyList<RunningEngine> engines,
        ClusterSecret? secret,
        TlsSettings? tls,
        ClientLimit clients,
        BufferBudget budget,
        IAccessLog? audit,
        DataFiles? files,
        NodeLog log)
    {
        _options = options;
        _address = address;
        _engines = engines;
        _http = new HandoffListenerFactory { Loops = [.. engines.Select(static running => running.Loop)] };
        (EventLoop loop, IEngine engine, IFrameReceiver frames, IMemoryControl? memory) = engines[0];
        _clientLimit = clients;
        _tls = tls;
        _respOptions = new RespOptions { MaxKeysReply = options.MaxKeysReply }.Within(budget);
        ConfiguredUsers configured = _configuredUsers = new(options, files, engine, log);
        engine.View.FindOtherWait = () => configured.IsPending ? "the configured users to be stored" : null;
        var gate = new LoopGate(engines, heldBy: configured);
        var clock = new SystemClock();
        var story = new AccessStory(audit, clock);
        engine.EventSource = story;
        var worker = new SlowWorker(engine.Requests.Incidents);
        _access = new AccessControl(() => configured.Current, clock, story) { TakesStrangers = options.Insecure, Worker = worker };
        var resident = new ResidentMemory([.. engines.Select(static running => running.Engine).OfType<Engine>()]);
        var identity = new RespIdentity
        {
            RunId = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(20)),
            Port = options.Port,
            Address = (options.PeerPort is null ? address : address with { Port = options.Port }).ToString(),
            Memory = memory,
            MemoryParts = resident.Measure,
            MaxClients = clients.Most,
            LegacyEventNames = options.LegacyEventNames,
            MasterNames = options.SentinelMasterNames,
            RenamedCommands = options.RenamedCommands,
            AclFile = options.AclFile,
            MinReplicasToWrite = (options as ServerOptions)?.MinReplicasToWrite ?? 0,
            AclFileUsers = options.AclFileUsers,
            RequestStop = options.RequestStop,
            SyncsWrites = options is not ServerOptions { Fsync: false },
            ClientIdBase = Random.Shared.NextInt64(RespIdentity.MaxClientIdBase),
        };
        string scratchDirectory = files?.Directory ?? Path.GetTempPath();
        var cluster = new BackedUpNode(gate, engine.View, _access, () => engine.Libraries, () => engine.Settings);
        _standby = new StandbyHost(cluster, engine, tls, scratchDirectory, log);
        _backups = new BackupService(
            cluster,
            options.Backups is { } place ? BackupStores.Open(place) : null, TimeProvider.System, log.Report,
            shown => engine.Backup = shown)
        {
            ScratchDirectory = scratchDirectory,
        };
        DeletionGate deletions = _backups.Deletions;
        var resp = new RespServer(gate, engine.View, clock, identity)
        {
            Access = _access,
            Budget = budget,
            ScriptLimits = new() { CpuTime = options.ScriptCpuTime, MemoryBytes = options.ScriptMemoryBytes },
            Routes = engine.Routes,
            Slow = engine.Requests.Slow,
            Messages = engine.Requests.Messages,
            Libraries = () => engine.Libraries,
            SharedSettings = () => engine.Settings,
            FoundingLevel = () => engine.FoundingLevel,
            Worker = worker,
            ComputeWorker = new SlowWorker(engine.Requests.Incidents),
            Incidents = engine.Requests.Incidents,
            ScriptLog = new ScriptMessages(log, TimeProvider.System).Write,
            FlushGate = (databases, partition) => deletions.WaitAsync(PlannedDeletion.OfDatabases(databases, partition)),
            RefusedConnections = () => clients.Refused,
        };
        BudgetUpkeep.Start(budget, options.NodesInProcess, [.. engines.Select(static running => running.Loop)]);
        RespUpkeep.Start(options, files, loop, resp, log);
        _loops =
        [
            .. engines.Select((running, number) => new ClientLoop(
                running.Loop,
                number == 0 ? resp : resp.AddEngine(gate.OfEngine(number), running.Engine.Routes, running.Memory),
                new ClientConnections(_undrained))),
        ];
        foreach ((RunningEngine running, ClientLoop served) in engines.Zip(_loops))
        {
            running.Engine.ScriptLoader = served.Resp.ScriptLoader;
        }

        engine.NodeService = new BackupBroadcasts(deletions, resp.NodeService);
        var calls = new RespCalls(_respOptions.ForCalls(), resp, address.ToString(), work => loop.Post(new LoopWork(work)));
        var etcd = new EtcdEndpoints(
            options.EtcdPorts, options.EtcdMetricsPorts, () => LatencyCounts.Sum(engines.Select(static running => running.LogSyncs)),
            scratchDirectory);

        // Without a secret, a client could bypass the users by posing as a node.
        bool RefusesPeers() => options.IsStandalone && (engine.Users.Version > 0 || configured.IsPrivate);
        var restOptions = new RestOptions
        {
            AllowedHosts = [.. options.AllowedHosts, address.Host],
            Joining = () => new JoiningNeeds(
                options.Tls.Mode, options.Tls.AuthorityFile is not null, options.Tls.PeerCertificate,
                secret is { IsOptional: false } || RefusesPeers()),
            Budget = budget,
            Watch = new WatchHubOptions().Within(budget),
            Traffic = resp.Traffic,
            CommandTotals = resp.ReadCommandTotals,
            Clients = () => (clients.Count, clients.Most),
            MemoryParts = resident.Measure,
            DroppedLogLines = log.DroppedLines,
            Settings = () => ReadSettingsAsync(loop, resp, engine.View),
            CertificateEnd = () => tls is null ? null : new DateTimeOffset(tls.Identity.Certificate.NotAfter),
            Commands = calls.CarryOutAsync,
            Streams = calls.StreamAsync,
            Etcd = etcd.ReadActivity,
            EtcdMetrics = http => etcd.ReadMetrics(_app!.Services, http),
        };
        _app = HttpHost.Create(
            _http, gate, _access, engine.View, engine.Routes, engine.Requests, _backups, _standby.Service, restOptions, etcd, log);
        _log = log;
        _users = new UserKeeper(options, files?.Directory, gate, engine.View, _access, secret, log);
        IConnectionHandler? Handle(Protocol protocol) => protocol switch
        {
            Protocol.Resp => new RespConnection(_respOptions, _loops, NextEngine(), address.ToString()),
            Protocol.NativeClient => new NativeConnection(_loops[NextEngine()], _access, deletions),
            Protocol.Peer => new PeerConnectionHandler(frames, secret, tls?.PeerCertificate)
            {
                Place = PlaceOfPeer,
                RefusesAll = options.IsStandalone ? RefusesPeers : null,
                MaxAssembledBytes = Math.Max(PeerTransportOptions.MaxFrameBytes, budget.MaxAssembledBytes),
            },
            _ => null,
        };
        Listen(options.Port, Handle, only: null);
        foreach (int? port in options.EtcdPorts.Keys.Cast<int?>().Prepend(options.HttpPort))
        {
            Listen(port, Handle, new HashSet<Protocol> { Protocol.Http1, Protocol.Http2 });
        }

        foreach (int port in options.EtcdMetricsPorts.Keys)
        {
            // The kubelet's probes have no client certificate.
            Listen(port, Handle, new HashSet<Protocol> { Protocol.Http1 }, offersTls: false);
        }

        Listen(options.RespPort, Handle, new HashSet<Protocol> { Protocol.Resp });
        Listen(options.PeerPort, Handle, new HashSet<Protocol> { Protocol.Peer, Protocol.NativeClient });
        RespOptions sentinel = _respOptions with { Sentinel = true };
        IConnectionHandler HandleSentinel(Protocol protocol) => new RespConnection(sentinel, _loops, engine: 0, address.ToString());
        Listen(options.SentinelPort, HandleSentinel, new HashSet<Protocol> { Protocol.Resp });
        Listen(options.Tls.Port, Handle, only: null, requiresTls: true);
        if (options.UnixSocket is { } path)
        {
            _listeners.Add(PortListener.Open(loop, new ListenerOptions
            {
                Addresses = [],
                UnixSocket = new UnixSocketFile(path, options.UnixSocketMode),
                Handlers = Handle,
                Clients = clients,
                Only = new HashSet<Protocol> { Protocol.Resp },
            }));
        }
    }

    /// <summary>Where the console is. While the default user needs no secret, whoever opens that address within ten minutes is logged in as that, wherever the browser runs.</summary>
    public string MakeConsoleLink()
    {
        string link = !_access.Users.Default.IsProtected ? $"#link={_app.Services.GetRequiredService<LoginLinks>().Make()}" : string.Empty;
        return $"{(_tls is null ? "http" : "https")}://{_address}/console/{link}";
    }

    /// <summary>Serves cluster-aware Redis clients on a port of their own.</summary>
    /// <param name="port">The port.</param>
    /// <param name="address">The address that they reach it at.</param>
    /// <param name="isOffered">Whether they can be served.</param>
    /// <exception cref="System.Net.Sockets.SocketException">The port can't be bound.</exception>
    public void ListenToClusterClients(int port, string address, Func<bool> isOffered)
    {
        RespOptions options = _respOptions with { Cluster = true };
        IConnectionHandler? Handle(Protocol protocol) =>
            protocol == Protocol.Resp && isOffered() ? new RespConnection(options, _loops, NextEngine(), address) : null;
        Listen(port, Handle, new HashSet<Protocol> { Protocol.Resp });
    }

    /// <summary>Serves Sentinel clients that expect a replica on a port of their own.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The port can't be bound.</exception>
    public void ListenToReplicaClients(int port)
    {
        RespOptions options = _respOptions with { Replica = true };
        IConnectionHandler Handle(Protocol protocol) => new RespConnection(options, _loops, NextEngine(), _address.ToString());
        Listen(port, Handle, new HashSet<Protocol> { Protocol.Resp });
    }

    /// <inheritdoc cref="IHost.ReleaseBuffers"/>
    public void ReleaseBuffers()
    {
        BufferPool.Clear();
        foreach (RunningEngine running in _engines)
        {
            running.Loop.Post(new LoopWork(running.Loop.ReleaseBuffers));
            running.Loop.Post(new LoopWork(running.Engine.ReleaseBuffers));
        }
    }

    /// <summary>Starts to serve HTTP; the rest is served once the loop runs.</summary>
    public Task StartAsync()
    {
        if (!_configuredUsers.IsPrivate)
        {
            _users.Start(_configuredUsers, new LoopGate(_engines));
        }

        _loops[0].Resp.Start();
        _push = MetricsPush.Start(_options.OtlpEndpoint, _address.ToString(), _app.Services.GetRequiredService<NodeMetrics>(), _log);
        _backups.Start();
        _standby.Start();
        return _app.StartAsync();
    }

    /// <summary>
    /// Closes the ports, transfers leadership, and drains the clients (docs/adr/0079). Gives up after 3.5 seconds, so that the process
    /// exits within five. Only a Redis pipeline that has had an effect gets longer.
    /// </summary>
    /// <param name="hasFailed">Whether the engine can't go on.</param>
    public async Task StopAsync(Func<bool> hasFailed)
    {
        using var patience = new CancellationTokenSource(StopPatience);
        using var pipelineTimeout = new CancellationTokenSource(PipelineStopTimeout);
        CloseListeners();

        // HTTP responses close their connections from now on. Watches end, since they would last as long as their clients stay.
        _app.Lifetime.StopApplication();
        Stopping[] stopping = [.. _loops.Zip(_engines, static (loop, running) => new Stopping(loop, running.Engine))];
        long beganMs = Environment.TickCount64;
        bool IsHttpTold() => _http.Connections == 0 || Environment.TickCount64 - beganMs >= HttpTold.TotalMilliseconds;
        await UntilAsync(stopping, () => hasFailed() || IsHttpTold(), patience.Token);

        // In parallel, so that a Redis client that doesn't read can't use up the time of the HTTP requests in flight.
        bool IsDrained() => _undrained.TrySeal() || (patience.IsCancellationRequested && !_undrained.HasPipeline);
        await Task.WhenAll(UntilAsync(stopping, () => hasFailed() || IsDrained(), pipelineTimeout.Token), _app.StopAsync(patience.Token));
        await UntilQuietAsync(stopping);
        if (!hasFailed() && !patience.IsCancellationRequested)
        {
            await UntilQuietAsync([.. _loops.Zip(_engines, static (loop, running) => new Stopping(loop, running.Engine, finishes: true))]);
        }

        Task UntilQuietAsync(Stopping[] engines) =>
            UntilAsync(engines, () => hasFailed() || Array.TrueForAll(engines, static one => one.IsQuiet), patience.Token);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        CloseListeners();
        _push?.Dispose();
        await _backups.DisposeAsync();
        await _standby.DisposeAsync();
        await _users.DisposeAsync();
        await _app.DisposeAsync();
    }

    private static async Task UntilAsync(Stopping[] stopping, Func<bool> isReached, CancellationToken patience)
    {
        Array.ForEach(stopping, static one => one.Post());
        while (!isReached() && !patience.IsCancellationRequested)
        {
            await Task.Delay(StopPoll, CancellationToken.None);
            Array.ForEach(stopping, static one => one.Post());
        }
    }

    /// <summary>The runtime settings belong to the first loop's thread.</summary>
    private async Task<SettingsBody> ReadSettingsAsync(EventLoop loop, RespServer resp, IClusterViewSource view)
    {
        var runtime = new TaskCompletionSource<Dictionary<string, string>>(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.Post(new LoopWork(() => runtime.SetResult(resp.RuntimeSettings!.Read())));
        return new SettingsBody(_options is ServerOptions ? view.Current.Self : null, SettingsReport.Of(_options), await runtime.Task)
        {
            Shared = resp.SharedSettings().Values,
        };
    }

    /// <summary>The engines take turns with new clients.</summary>
    private int NextEngine() => _turn = (_turn + 1) % _loops.Length;

    private (EventLoop Loop, IFrameReceiver Receiver) PlaceOfPeer(ReadOnlySpan<byte> frame)
    {
        RunningEngine there = _engines[Engine.ReceiverOf(frame, _engines.Count)];
        return (there.Loop, there.Frames);
    }

    private void CloseListeners() => _listeners.ForEach(listener => listener.Dispose());

    private void Listen(
        int? port, Func<Protocol, IConnectionHandler?> handlers, IReadOnlySet<Protocol>? only, bool requiresTls = false,
        bool offersTls = true)
    {
        if (port is { } number)
        {
            _listeners.Add(PortListener.Open(_loops[0].Loop, new ListenerOptions
            {
                Addresses = ListenerOptions.AddressesFor(_options.Bind, number),
                Handlers = handlers,
                Http = _http,
                Clients = _clientLimit,
                Only = only,
                Tls = offersTls ? _tls : null,
                RequiresTls = requiresTls,
                RequiresClientCertificate = _options.Tls.RequiresClientCertificate,
            }));
        }
    }

    private sealed class Stopping(ClientLoop served, IEngine engine, bool finishes = false) : ILoopWork
    {
        private bool _isQuiet;

        public bool IsQuiet => Volatile.Read(ref _isQuiet);

        public void Post() => served.Loop.Post(this);

        public void Execute()
        {
            long nowMicros = served.Loop.NowMicros;
            ClientConnections clients = served.Clients;
            if (!clients.IsStopping)
            {
                clients.Stop(nowMicros);
                engine.PrepareStop();
            }

            if (finishes)
            {
                engine.FinishStop();
            }

            clients.Drain(nowMicros);
            Volatile.Write(ref _isQuiet, engine.IsQuiet);
        }
    }
}
