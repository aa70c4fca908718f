using System.Net.Sockets;
using System.Security.Cryptography;
using Holdfast.Disk;
using Holdfast.Disk.Faults;
using Holdfast.Keyspace;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Recovery;
using Holdfast.Server.Auditing;
using Holdfast.Server.Tls;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.Hosting;

/// <summary>
/// One node, whole: its directory, its engine on a loop's thread, its ports. Opens, runs until stopped or failed, and closes in the
/// reverse order.
/// </summary>
internal sealed class NodeHost : IHost
{
    private readonly ServerOptions _options;
    private readonly Endpoint _address;
    private readonly NodeLog _log;
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RealDisk _disk;
    private readonly FaultyDisk? _faulty;
    private readonly EventLoop _loop;
    private readonly EngineTask _task;
    private readonly PeerTransport _transport;
    private readonly DiskLanes _lanes;
    private readonly Engine _engine;
    private readonly DiskMonitor _monitor;
    private readonly AuditLog? _audit;
    private readonly FrontEnds _front;
    private readonly TlsKeeper? _tls;

    private NodeHost(NodeId self, ServerOptions options, Endpoint address, ClusterSecret? secret, TlsKeeper? tls, ClientLimit clients, NodeLog log)
    {
        _tls = tls;
        _options = options;
        _address = address;
        _log = log;
        _disk = new RealDisk(options.Data, options.Fsync);
        _faulty = options.DiskFaults is { } faults ? new FaultyDisk(_disk, options.Fsync, faults, log.Say) : null;
        IDisk disk = _faulty ?? (IDisk)_disk;
        var random = new SeededRandom(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
        var arena = new KeyspaceArena();
        EngineOptions engineOptions = NodeSettings.EngineOptionsOf(self, options, address, _disk.TotalBytes);
        RecoveredNode recovered = NodeRecovery.Open(
            disk, engineOptions, arena, NodeSettings.SegmentBytesFor(_disk.FreeBytes), options.Fsync, random, new PoolWorkers(Environment.ProcessorCount));
        RecoveryReport = recovered.Report;
        _loop = new EventLoop(NodeSettings.LoopOptionsOf(options, $"holdfast {self}", new NodeReporter(_log, Fail)));
        _task = new EngineTask(new Strangers(hasSecret: secret is not null));
        _transport = new PeerTransport(_loop, new PeerTransportOptions { Secret = secret, Tls = tls?.Settings }, _task);
        Engine? engine = null;
        var completed = new CompletedWork(_loop, work => engine!.Complete(work));
        _lanes = new DiskLanes(disk, completed.Add, Fail, NodeSettings.MaxPollMicrosOf(options));
        _engine = engine = new Engine(engineOptions, recovered, _transport, _lanes, random, _loop.NowMicros);
        RecoveryGarbage.Release();
        _engine.WhenRemoved = Fail;
        _task.Attach(_engine, _lanes);
        _loop.SetTask(_task);
        _monitor = new DiskMonitor(disk, () => _disk.TotalBytes, _lanes, _loop, _engine, Fail);
        _audit = AuditLog.Open(options.AuditLog, log.Say);
        _front = new FrontEnds(options, address, _loop, _engine, _task, secret, tls?.Settings, clients, memory: _engine, _audit, options.Data, log.Say, Fail);
        ListenToClusterClients();
    }

    /// <inheritdoc/>
    public ClusterViewSource View => _engine.View;

    /// <summary>What the node found in its directory.</summary>
    public string RecoveryReport { get; }

    /// <inheritdoc/>
    public string Address => _address.ToString();

    /// <inheritdoc cref="FrontEnds.MakeConsoleLink"/>
    public string MakeConsoleLink() => _front.MakeConsoleLink();

    /// <summary>The address that cluster-aware Redis clients reach the node at; null when there is none.</summary>
    public string? ClusterAddress { get; private set; }

    /// <inheritdoc/>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>Opens a node and starts it. Nodes of one process share the limit of clients.</summary>
    /// <exception cref="NodeStoppedException">It can't start.</exception>
    /// <exception cref="DiskException">Its directory can't be used.</exception>
    /// <exception cref="SocketException">Its port can't be bound.</exception>
    public static async Task<NodeHost> StartAsync(NodeId self, ServerOptions options, ClientLimit clients, NodeLog log)
    {
        ClusterSecret? secret = SecretFile.Read(options, makes: !options.Joins, log.Say);
        TlsKeeper? tls = TlsKeeper.Start(options.Tls, log.Say);
        var host = new NodeHost(self, options, await OwnAddress.OfAsync(options), secret, tls, clients, log);
        await host._front.StartAsync();
        host._monitor.Start();
        host._loop.Start();
        return host;
    }

    /// <inheritdoc/>
    public Task StopAsync() => _front.StopAsync(() => _failed.Task is { IsCompletedSuccessfully: true, Result: not NodeStoppedException { IsRemoved: true } });

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _monitor.Dispose();
        _tls?.Dispose();
        await _front.DisposeAsync();
        _audit?.Dispose();
        _loop.Dispose();
        _lanes.Dispose();
        _transport.Dispose();
        _engine.Dispose();
        _faulty?.Dispose();
        _disk.Dispose();
    }

    private void Fail(Exception failure) => _failed.TrySetResult(failure);

    private void ListenToClusterClients()
    {
        if (NodeSettings.ClusterPortOf(_options) is not { } port)
        {
            return;
        }

        string address = (_address with { Port = port }).ToString();
        try
        {
            _front.ListenToClusterClients(port, address, () => _engine.OffersClusterPort);
        }
        catch (SocketException failure) when (_options.RespClusterPort is null)
        {
            // Nobody asked for this port: a node must not fail to start because something else has it.
            _log.Say($"no port for cluster-aware Redis clients: {failure.Message}; --resp-cluster-port takes another, or off");
            return;
        }

        _engine.RespClusterPort = port;
        ClusterAddress = address;
    }
}
