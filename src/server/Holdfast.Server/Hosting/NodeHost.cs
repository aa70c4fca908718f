using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Disk;
using Holdfast.Disk.Faults;
using Holdfast.Keyspace;
using Holdfast.Net.Listening;
using Holdfast.Net.Peers;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Server.Auditing;
using Holdfast.Server.Logging;
using Holdfast.Server.Tls;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.Hosting;

/// <summary>
/// One node, whole: its directory, its engines, each on a loop's thread, its ports. Opens, runs until stopped or failed, and closes in the
/// reverse order.
/// </summary>
internal sealed class NodeHost : IHost, IEngineChannel
{
    /// <summary>Has the reason why the directory must not serve, and is deleted by the operator.</summary>
    private const string SecondClusterFile = "second-cluster";

    private readonly ServerOptions _options;
    private readonly Endpoint _address;
    private readonly NodeLog _log;
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RealDisk _disk;
    private readonly FaultyDisk? _faulty;
    private readonly EngineHost[] _engines;
    private readonly LoadThreads _loads;
    private readonly AuditLog? _audit;
    private readonly FrontEnds _front;
    private readonly TlsKeeper? _tls;

    private NodeHost(
        NodeId self, ServerOptions options, Endpoint address, ClusterSecret? secret, TlsKeeper? tls, ClientLimit clients, NodeLog log,
        MemoryGuard? guard, FirstStartGuard firstStart)
    {
        _tls = tls;
        _options = options;
        _address = address;
        _log = log;
        _disk = new RealDisk(options.Data, options.Fsync);
        _faulty = options.DiskFaults is { } faults ? new FaultyDisk(_disk, options.Fsync, faults, log.DiskFaultsInjected) : null;
        IDisk disk = _faulty ?? (IDisk)_disk;
        var random = new SeededRandom(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
        var arena = new KeyspaceArena();
        BufferBudget budget = NodeBudget.Of(options);
        EngineOptions engineOptions = NodeSettings.EngineOptionsOf(self, options, address, _disk.TotalBytes, budget) with
        {
            CheckMemory = guard is null ? null : guard.Check,
            RepeatsFirstStart = firstStart.IsRepeated,
            OnDamagedEntry = (partition, index) => log.DamagedEntrySkipped(partition.Value, index.Value),
            OnUnreadableLog = (group, reason) => log.LogUnreadable(group.Value, reason),
        };
        var workers = new ThreadWorkers(NodeSettings.RecoveryThreadsOf(Environment.ProcessorCount, budget.Bytes, engineOptions.Engines));
        long segmentBytes = NodeSettings.SegmentBytesFor(_disk.FreeBytes / engineOptions.Engines);
        RecoveredNode recovered = NodeRecovery.Open(disk, engineOptions, arena, segmentBytes, options.Fsync, random, workers);
        RecoveryReport = recovered.Report;
        PeerTransportOptions transport = NodeSettings.TransportOptionsOf(options.Timing, budget) with { Secret = secret, Tls = tls?.Settings };
        var parts = new NodeParts(options, engineOptions, disk, () => _disk.TotalBytes, transport, log, Fail, firstStart);
        var counts = new RequestCounts();
        InterEnginePorts? PortsOf(EngineIndex seat) => seat.Count == 1 ? null : new InterEnginePorts(this, seat.IsFirst ? counts : counts.AddPart());
        _engines = [.. recovered.Others.Prepend(recovered).Select(part => new EngineHost(parts, part, random.Fork(), PortsOf(part.EngineIndex)))];
        RecoveryGarbage.Release();

        // With the JIT compiler, creating the front ends takes most of a second, on one core. The other cores load meanwhile.
        _loads = new LoadThreads(workers.Count, load => _engines[load.EngineIndex.Number].Loaded.Add(load));
        Array.ForEach([.. recovered.Loads], _loads.Add);
        Array.ForEach(_engines, engine => engine.Engine.StartLoad = _loads.Add);
        _audit = AuditLog.Open(options.AuditLog, log);
        RunningEngine[] running = [.. _engines.Select(static engine => engine.Running)];
        var files = new DataFiles(options.Data, _disk);
        _front = new FrontEnds(options, address, running, secret, tls?.Settings, clients, budget, _audit, files, log);
        ListenToClusterClients();
        ListenToReplicaClients();
    }

    /// <inheritdoc/>
    public ClusterViewSource View => First.View;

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

    private Engine First => _engines[0].Engine;

    /// <summary>Opens a node and starts it. Nodes of one process share the limit of clients.</summary>
    /// <remarks><paramref name="exit"/> logs a failure and ends the process, on any thread.</remarks>
    /// <exception cref="NodeStoppedException">It can't start.</exception>
    /// <exception cref="DiskException">Its directory can't be used.</exception>
    /// <exception cref="SocketException">Its port can't be bound.</exception>
    public static async Task<NodeHost> StartAsync(
        NodeId self, ServerOptions options, ClientLimit clients, NodeLog log, Action<Exception> exit)
    {
        if (Path.Combine(options.Data, SecondClusterFile) is var refusal && File.Exists(refusal))
        {
            throw new NodeStoppedException(await File.ReadAllTextAsync(refusal));
        }

        MemoryGuard? guard = options.NodesInProcess == 1 ? MemoryGuard.OfProcess(exit) : null;
        var firstStart = new FirstStartGuard(options);
        ClusterSecret? secret = SecretFile.Read(options, makes: !options.Joins, log);
        TlsKeeper? tls = TlsKeeper.Start(options.Tls, log);
        try
        {
            var host = new NodeHost(self, options, await OwnAddress.OfAsync(options), secret, tls, clients, log, guard, firstStart);
            await host._front.StartAsync();
            firstStart.ClearMarker();
            Array.ForEach(host._engines, static engine => engine.Start());
            return host;
        }
        catch (OutOfMemoryException failure)
        {
            throw OutOfMemory(options, failure);
        }
    }

    /// <inheritdoc/>
    public void ReleaseBuffers() => _front.ReleaseBuffers();

    /// <inheritdoc/>
    public Task StopAsync() => _front.StopAsync(() => _failed.Task is { IsCompletedSuccessfully: true, Result: not NodeStoppedException { IsRemoved: true } });

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _loads.Dispose();
        _tls?.Dispose();
        await _front.DisposeAsync();
        _audit?.Dispose();
        Array.ForEach(_engines, static engine => engine.Dispose());
        _faulty?.Dispose();
        _disk.Dispose();
    }

    /// <inheritdoc/>
    void IEngineChannel.Send(int engine, EngineMessage letter) => _engines[engine].Letters.Add(letter);

    private static NodeStoppedException OutOfMemory(ServerOptions options, Exception failure)
    {
        var folder = new DirectoryInfo(Path.Combine(options.Data, "log"));
        long logBytes = folder.Exists ? folder.EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length) : 0;
        return new(NodeBudget.DescribeOutOfMemory(logBytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes), failure);
    }

    private void Fail(Exception failure) => _failed.TrySetResult(
        failure is NodeStoppedException { IsInSecondCluster: true } ? RefuseRestarts(failure)
        : failure.GetBaseException() is OutOfMemoryException ? OutOfMemory(_options, failure)
        : failure);

    /// <summary>Otherwise each restart by a supervisor would acknowledge more writes, until the other cluster has connected.</summary>
    private NodeStoppedException RefuseRestarts(Exception failure)
    {
        string message = $"{failure.Message}. To keep the separate cluster, remove this address from the other one, "
            + $"and delete {Path.GetFullPath(Path.Combine(_options.Data, SecondClusterFile))}";
        try
        {
            new DataFiles(_options.Data, _disk).Replace(SecondClusterFile, Encoding.UTF8.GetBytes(message));
            return new(message, failure);
        }
        catch (IOException)
        {
            return new(failure.Message, failure);
        }
    }

    private void ListenToReplicaClients()
    {
        if (NodeSettings.ReplicaPortOf(_options) is not { } port)
        {
            return;
        }

        try
        {
            _front.ListenToReplicaClients(port);
            First.ReplicaPort = OwnAddress.AdvertisedPortOf(_options, port);
        }
        catch (SocketException failure) when (_options.SentinelReplicaPort is null)
        {
            _log.ReplicaPortUnavailable(failure.Message);
        }
    }

    private void ListenToClusterClients()
    {
        if (NodeSettings.ClusterPortOf(_options) is not { } port)
        {
            return;
        }

        int advertised = OwnAddress.AdvertisedPortOf(_options, port);
        string address = (_address with { Port = advertised }).ToString();
        try
        {
            _front.ListenToClusterClients(port, address, () => First.OffersClusterPort);
        }
        catch (SocketException failure) when (_options.RespClusterPort is null)
        {
            // Nobody asked for this port: a node must not fail to start because something else has it.
            _log.ClusterPortUnavailable(failure.Message);
            return;
        }

        First.RespClusterPort = advertised;
        ClusterAddress = address;
    }
}
