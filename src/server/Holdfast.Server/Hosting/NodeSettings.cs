using System.Reflection;
using Holdfast.Buffers;
using Holdfast.Client;
using Holdfast.Consensus;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Server.Hosting;

/// <summary>What the engine and the listener need to know, from what the operator said.</summary>
internal static class NodeSettings
{
    private const long MaxSegmentBytes = 64L * 1024 * 1024;
    private const long MinSegmentBytes = 1024 * 1024;

    /// <summary>What a follower that no commit waits for may be behind before it is sent to earlier than with the next tick.</summary>
    private const int MaxTrailingBytes = 64 * 1024;

    /// <summary>On a disk where waking up counts at all, each step of a lone write comes in less.</summary>
    private const int MaxPollMicros = 1_000;

    /// <summary>What Redis adds for its cluster bus, so that operators know the number.</summary>
    private const int ClusterPortOffset = 10_000;

    /// <summary>On a small disk a segment is smaller, so that the reserve of four does not take most of it.</summary>
    private const long SegmentsADisk = 64;

    /// <summary>An engine keeps a core busy, and its log, the kernel's network and HTTP need some beside it.</summary>
    private const int CoresAnEngine = 4;

    /// <summary>With more, each would have a single one of the 16 partitions of a split cluster.</summary>
    private const int MostEnginesByCores = 8;

    /// <summary>Each engine has its own buffers for the log and the network.</summary>
    private const long BudgetBytesPerEngine = 32 << 20;

    /// <summary>A read buffer holds an eighth of a segment, or a whole batch if that is larger.</summary>
    private const long ReadBufferBytes = MaxSegmentBytes / 4;

    /// <summary>Room for the small requests of all clients, which don't count toward the share for requests.</summary>
    private const long UncountedRequestBytes = 128L << 20;

    /// <summary>The longest pause between attempts to connect to a peer. It is short, because every first start waits for it.</summary>
    private const long RedialMicros = 250_000;

    /// <summary>For the handshake and the first report on a new connection.</summary>
    private const long GreetingMicros = 250_000;

    /// <summary>A machine that was down refused no connection, so TCP sends the pending attempt again only after this time.</summary>
    private const long SynRetryMicros = 1_000_000;

    /// <summary>The program's version.</summary>
    public static string Version { get; } =
        typeof(NodeSettings).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "0.0.0";

    /// <summary>The engine's options for a node that others reach at an address, on a disk of so many bytes.</summary>
    public static EngineOptions EngineOptionsOf(NodeId self, ServerOptions options, Endpoint address, long diskBytes, BufferBudget budget)
    {
        WatchHistory history = options.WatchHistory ?? new WatchHistory(WatchHistory.DefaultBytes, WatchHistory.DefaultTime);
        long memoryBytes = options.MaxMemoryBytes ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        return EngineOptionsOf(options, address, budget) with
        {
            Self = self,
            Joins = options.Joins,
            FirstStartDelayMicros = options.Peers.Count > 0 || options.PrivateSecret is not null ? 0
                : RedialMicros + GreetingMicros + (OwnAddress.IsLoopback(address.Host) ? 0 : SynRetryMicros),
            Zone = options.Zone,
            Weight = options.Weight,
            DeadAfterMs = (long)(options.DeadAfter?.TotalMilliseconds ?? 0),
            Partitions = options.Partitions ?? EngineOptions.AutoPartitions,
            Replicas = options.Replicas,
            PartitionBy = options.PartitionBy,
            MaxValueBytes = options.MaxValueBytes,
            Engines = EnginesOf(options),
            Given = options.Given,
            MaxMemoryBytes = options.MaxMemoryBytes ?? 0,
            KeyCapacityBytes = NodeBudget.KeyCapacityOf(options),
            OlderClusterMaxMemoryBytes = options.OlderClusterMaxMemoryBytes,
            MaxLoadingBytes = budget.Bytes,
            EvictionPolicy = options.EvictionPolicy,
            EvictionSamples = options.EvictionSamples,
            MaxHistoryBytes = history.Bytes,
            MinHistoryBytes = options.WatchHistory?.Bytes ?? WatchHistory.MinBytes,
            MaxHistoryBytesOfAll = WatchHistory.BytesOfAll(memoryBytes, diskBytes),
            MaxStoredHistoryBytes = WatchHistory.BytesOfAll(long.MaxValue, diskBytes),
            HistoryMs = (ulong)history.Time.TotalMilliseconds,
            HasBackups = options.Backups is not null,
            ReadsByLease = options.ReadMode == ReadMode.Lease,
            MaxClockDrift = options.MaxClockDriftPercent / 100.0,
            ElectionTimeoutMs = (int)options.Timing.ElectionTimeout.TotalMilliseconds,

            // Whatever this node's read mode is: that of the others may differ, and so leases need not be switched on everywhere at once.
            Raft = new RaftOptions
            {
                KeepsLeases = true,
                MaxTrailingBytes = MaxTrailingBytes,
                HeartbeatTicks = (int)(options.Timing.HeartbeatInterval.TotalMicroseconds / RaftOptions.TickMicros),
            },
            MaxFeatureLevel = Math.Min((uint?)options.MaxFeatureLevel ?? uint.MaxValue, FeatureLevels.Newest),
            IsReplicaPortChosen = options.SentinelReplicaPort is not null,
            SentinelPort = options.SentinelPort is { } sentinel ? OwnAddress.AdvertisedPortOf(options, sentinel) : 0,
            EtcdPorts = [.. options.EtcdPorts.Select(port => (port.Value.ToString(), OwnAddress.AdvertisedPortOf(options, port.Key)))],
            SpaceHistoryMs = (long)(options.EtcdHistory?.TotalMilliseconds ?? 0),
            SpaceQuotas = options.EtcdQuotas,
            AlignsIdleTicks = options.NodesInProcess > 1,
            ClientPort = options.PeerPort is null ? 0 : options.Port,
            FailsOnPurpose = options.DiskFaults is null ? null : "--disk-faults",
        };
    }

    /// <summary>The options for connections to other nodes, without the secret and TLS.</summary>
    public static PeerTransportOptions TransportOptionsOf(TimingOptions timing, BufferBudget budget)
    {
        var defaults = new PeerTransportOptions();
        return defaults with
        {
            PeerBytes = PeerBytesOf(budget),
            BackoffMaxMicros = RedialMicros,
            HeartbeatMicros = Math.Max(defaults.HeartbeatMicros, (long)timing.HeartbeatInterval.TotalMicroseconds),
            ConnectTimeoutMicros = Math.Max(defaults.ConnectTimeoutMicros, (long)timing.ElectionTimeout.TotalMicroseconds),
        };
    }

    /// <summary>How much may be queued for one peer by senders that can wait: about the largest request.</summary>
    public static long PeerBytesOf(BufferBudget budget) => budget.Replication.LimitBytes / 3;

    /// <summary>How many engines a node is to run.</summary>
    public static int EnginesOf(ServerOptions options) =>
        options.Engines ?? DefaultEnginesOf(Environment.ProcessorCount, NodeBudget.BytesOf(options));

    /// <summary>The number of engines without <c>--engines</c>. A small container may see all cores of a large host.</summary>
    public static int DefaultEnginesOf(int cores, long budgetBytes) =>
        (int)Math.Clamp(Math.Min(cores / CoresAnEngine, budgetBytes / BudgetBytesPerEngine), 1, MostEnginesByCores);

    /// <summary>How many threads read the data directory at startup. Each needs a read buffer for the log of each engine.</summary>
    public static int RecoveryThreadsOf(int cores, long budgetBytes, int engines) =>
        (int)Math.Clamp(budgetBytes / engines / ReadBufferBytes, 1, cores);

    /// <summary>The options of a proxy's engine, which a node's engine has too.</summary>
    public static EngineOptions EngineOptionsOf(FrontOptions options, Endpoint address, BufferBudget budget) => new()
    {
        Self = default,
        Budget = budget,

        // Above the share for requests, which makes clients wait before a queue has to refuse them.
        MaxHeldBytes = Math.Min(budget.Bytes / 2, budget.Requests.LimitBytes + UncountedRequestBytes),
        MaxPendingRequests = budget.MaxPendingRequests,
        Address = address.ToString(),
        Peers = [.. options.Peers.Select(peer => peer.ToString())],
        ProvesPeers = options.ProvesPeers,
        IsStandalone = options.IsStandalone,
        Version = Version,
        UnixOffsetMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - Environment.TickCount64,
    };

    /// <summary>How long a thread polls at most before it sleeps, in µs. On a single core that would only keep the others waiting.</summary>
    public static int MaxPollMicrosOf(FrontOptions options) =>
        options.IdlePoll && Environment.ProcessorCount > 1 && CpuQuota.AllowsPolling(CpuQuota.Find()) ? MaxPollMicros : 0;

    /// <summary>Manages the time slices of an engine's threads; null if they keep the default.</summary>
    public static ShortSlices? SlicesOf(FrontOptions options) => options.IdlePoll ? new ShortSlices() : null;

    /// <summary>The event loop's options.</summary>
    public static EventLoopOptions LoopOptionsOf(FrontOptions options, EngineOptions engine, string threadName, INetworkObserver observer) => new()
    {
        IdleChunkBytes = (int)Math.Min(EventLoopOptions.DefaultIdleChunkBytes, engine.Budget.Bytes / 16 / engine.Engines),
        Observer = observer,
        ThreadName = threadName,
        MaxPollMicros = MaxPollMicrosOf(options),
    };

    /// <summary>The port for cluster-aware Redis clients; null is none.</summary>
    public static int? ClusterPortOf(ServerOptions options)
    {
        int port = options.RespClusterPort ?? (options.Port + ClusterPortOffset);
        return options.PartitionBy == PartitionBy.Key && port is > 0 and <= ushort.MaxValue ? port : null;
    }

    /// <summary>The port at which the node reports the role of a replica; null is none.</summary>
    public static int? ReplicaPortOf(ServerOptions options) =>
        (options.SentinelReplicaPort ?? (options.SentinelPort + ClusterPortOffset)) is > 0 and <= ushort.MaxValue and int port
            ? port
            : null;

    /// <summary>The size of new log segments on a disk with so much space, in whole MiB.</summary>
    public static long SegmentBytesFor(long freeBytes) =>
        Math.Clamp(freeBytes / SegmentsADisk / MinSegmentBytes * MinSegmentBytes, MinSegmentBytes, MaxSegmentBytes);
}
