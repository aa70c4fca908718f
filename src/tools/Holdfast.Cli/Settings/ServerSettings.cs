using System.Collections.ObjectModel;
using System.Net;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Server;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Cli.Settings;

/// <summary>The settings of <c>server</c>, <c>proxy</c> and <c>dev</c>.</summary>
internal static class ServerSettings
{
    private const string PortText = "a port from 1 to 65535";

    /// <summary>Less is a unit that was left out.</summary>
    private const long LeastMemory = 1L << 20;

    private static readonly Setting<NodeNumber?> Id = new(
        "id",
        new(
            Subject.Cluster, "id",
            "Node ID, unique in the cluster, or a pod name such as holdfast-0",
            "the ID in the data directory; a new node gets ID 0 or, with --join, an ID assigned by the cluster"),
        null, Parsers.Optional<NodeNumber>(NodeNumber.TryParse), "a non-negative integer or a pod name such as holdfast-0");

    private static readonly Setting<int> Port = new(
        "port", new(Subject.Network, "port", "Port for all protocols", "8000"),
        Endpoint.Default.Port, Parsers.Port, PortText);

    private static readonly Setting<IReadOnlyList<Endpoint>> Peers = new(
        "peers",
        new(
            Subject.Cluster, "addresses",
            "The other nodes of a new cluster: HOST:PORT[,HOST:PORT...]",
            "none, which forms a single-node cluster"),
        [], Parsers.Endpoints, "a list of HOST:PORT");

    private static readonly Setting<IReadOnlyList<Endpoint>> Join = new(
        "join", new(Subject.Cluster, "addresses", "Join a running cluster through these nodes: HOST:PORT[,HOST:PORT...]"),
        [], Parsers.Endpoints, "a list of HOST:PORT");

    private static readonly Setting<string?> Zone = new(
        "zone", new(Subject.Cluster, "name", "Failure domain of the node, such as a rack. Replicas are spread across zones."),
        null, Parsers.Text!, "a name");

    private static readonly Setting<int?> Weight = new(
        "weight", new(Subject.Cluster, "n", "The node's share of the data relative to other nodes, 1 to 1000", "1"),
        null, Parsers.Optional(Parsers.Between(1, 1000)), "a number from 1 to 1000");

    private static readonly Setting<TimeSpan?> DeadAfter = new(
        "dead-after",
        new(Subject.Cluster, "time",
            "How long a node can be unreachable before its replicas are rebuilt on other nodes; off means never", "10m"),
        TimeSpan.FromMinutes(10), Parsers.DeadAfter, "a duration of at least 5s, such as 10m, or off");

    private static readonly Setting<IReadOnlyList<Endpoint>> Cluster = new(
        "join",
        new(
            Subject.Cluster, "addresses",
            "Nodes of the cluster, at least one of which must be reachable: HOST:PORT[,HOST:PORT...]",
            "localhost:8000"),
        [Endpoint.Default], Parsers.Endpoints, "a list of HOST:PORT");

    private static readonly Setting<string?> Data = new(
        "data", new(Subject.Storage, "directory", "Data directory", "data/node-ID, or data/port-PORT with --join and no --id"),
        null, Parsers.Text!, "a directory");

    private static readonly Setting<string?> AcceptedLoss = new(
        "accept-loss",
        new(Subject.Storage, "kinds", "Kinds of data that a first start may leave out of Redis's files, such as indexes or keys,indexes"),
        null, static (string text, out string? value) => InventoryItems.Parse(value = text) is [_, ..],
        $"a list of {InventoryItems.Format(InventoryItems.All)}");

    private static readonly Setting<int> DevPort = new(
        "port", new(Subject.Network, "port", "Port of the first node, or 0 for a temporary cluster on free ports", "8000"),
        Endpoint.Default.Port, Parsers.Between(0, ushort.MaxValue), PortText + ", or 0");

    private static readonly Setting<string> DevData = new(
        "data", new(Subject.Storage, "directory", "Directory that holds the nodes' data directories", "data"),
        "data", Parsers.Text, "a directory");

    private static readonly Setting<int?> Partitions = new(
        "partitions", new(Subject.NewCluster, "n", "Number of partitions, 1 to 1024, or auto to follow the number of nodes", "auto"),
        null, Parsers.Partitions, Parsers.ExpectedPartitions);

    private static readonly Setting<int> Replicas = new(
        "replicas", new(Subject.NewCluster, "n", "Number of replicas per partition; must be odd", "3"),
        3, Parsers.Odd, "an odd number from 1 to 99");

    private static readonly Setting<PartitionBy> PartitionKey = new(
        "partition-by",
        new(
            Subject.NewCluster, "mode",
            "Part of a key that selects its partition: key (the whole key) or first-level (its first path segment)",
            "key"),
        PartitionBy.Key,
        (string text, out PartitionBy value) =>
            Parsers.Word(text, out value, ("key", PartitionBy.Key), ("first-level", PartitionBy.FirstLevel)),
        "'key' or 'first-level'");

    private static readonly Setting<IReadOnlyList<IPAddress>> Bind = new(
        "bind",
        new(
            Subject.Network, "addresses",
            "IP addresses to listen on, separated by commas. :: means all IPv4 and IPv6 addresses.",
            "localhost"),
        [], Parsers.Addresses, "a list of IP addresses");

    private static readonly Setting<Endpoint?> Advertise = new(
        "advertise",
        new(Subject.Network, "address", "Address that other nodes and clients use to reach this process: HOST:PORT", "detected"),
        null, Parsers.EndpointOf, "an address in the form HOST:PORT");

    private static readonly Setting<IReadOnlyDictionary<int, int>> AdvertisePorts = new(
        "advertise-ports",
        new(
            Subject.Network, "ports",
            "Ports at which clients reach the Sentinel, replica, cluster and etcd ports: LOCAL=PUBLIC[,...], such as 26379=30001",
            "each is shifted as --advertise shifts --port"),
        ReadOnlyDictionary<int, int>.Empty, Parsers.PortPairs, "a list of LOCAL=PUBLIC ports, such as 26379=30001");

    private static readonly Setting<bool> Insecure = new(
        "insecure", new(Subject.Security, null, "Allow --bind to a non-loopback address without TLS or authentication"),
        false, Parsers.Switch, "true or false", isSwitch: true);

    /// <summary>Where backups go, and come from.</summary>
    public static readonly Setting<string?> Backups = new(
        "backups",
        new(
            Subject.Storage, "location",
            "Backup location, the same for all nodes: a shared folder or s3://BUCKET/FOLDER. Without it, no backups are taken."),
        null, Parsers.BackupPlace!, "a folder or s3://BUCKET/FOLDER");

    private static readonly Setting<string?> SecretFile = new(
        "cluster-secret-file",
        new(
            Subject.Security, "file",
            "File with the shared secret that authenticates nodes and proxies to each other. A node creates the file if it is missing."),
        null, Parsers.Text!, "a file");

    private static readonly Setting<bool> SecretOptional = new(
        "cluster-secret-optional",
        new(Subject.Security, null, "Also accept nodes that lack the cluster secret. Use this flag while you roll out the secret."),
        false, Parsers.Switch, "true or false", isSwitch: true);

    private static readonly Setting<int?> Engines = new(
        "engines",
        new(
            Subject.Performance, "n",
            "Number of threads that run partitions, 1 to 16. Each thread has its own log.",
            "one thread per four cores, at most 8, fewer with little memory"),
        null, Parsers.Optional(Parsers.Between(1, EngineIndex.MaxEngines)), "a number from 1 to 16");

    private static readonly Setting<ReadMode> Reads = new(
        "read-mode",
        new(
            Subject.Performance, "mode",
            "How a leader confirms its leadership before a read: read-index, or lease (faster, but relies on clocks)",
            "read-index"),
        ReadMode.ReadIndex,
        (string text, out ReadMode value) =>
            Parsers.Word(text, out value, ("read-index", ReadMode.ReadIndex), ("lease", ReadMode.Lease)),
        "'read-index' or 'lease'");

    private static readonly Setting<int> MaxClockDrift = new(
        "max-clock-drift",
        new(Subject.Performance, "percent", "With --read-mode lease: maximum difference between the nodes' clock rates, in percent", "5"),
        5, Parsers.Between(0, 50), "a number from 0 to 50");

    private static readonly Setting<bool> Fsync = new(
        "fsync",
        new(
            Subject.Storage, "on|off",
            "Sync each write to disk before acknowledging it. With off, a power failure can lose acknowledged writes.",
            "on"),
        true, Parsers.OnOff, "'on' or 'off'");

    private static readonly Setting<string?> DiskFaults = new(
        "disk-faults", new(Subject.Storage, "file", "For tests only: file that describes the disk faults to inject"),
        null, Parsers.Text!, "a file")
    { IsHidden = true };

    private static readonly Setting<bool> IdlePoll = new(
        "idle-poll",
        new(
            Subject.Performance, "on|off",
            "Under light load, poll for up to 1 ms before sleeping. This lowers latency but uses more CPU time. "
            + "Polling pauses on a busy machine, and is off under a CPU quota of less than 3 cores. "
            + "Off also disables short time slices.",
            "on"),
        true, Parsers.OnOff, "'on' or 'off'");

    private static readonly Setting<long?> MaxMemory = new(
        "max-memory",
        new(
            Subject.Memory, "size",
            "Memory limit for keys and values, such as 512MiB or 2G. auto means up to half of the container's limit.",
            "off"),
        null, Parsers.MaxMemory(LeastMemory), "a size of at least 1MiB, such as 512MiB or 2G, or auto or off");

    private static readonly Setting<EvictionPolicy> Eviction = new(
        "maxmemory-policy",
        new(Subject.Memory, "policy", "Which keys to evict at --max-memory, as in Redis, such as allkeys-lru", "noeviction"),
        EvictionPolicy.NoEviction, EvictionPolicies.TryParse, $"one of {string.Join(", ", EvictionPolicies.Names)}");

    private static readonly Setting<int> EvictionSamples = new(
        "maxmemory-samples", new(Subject.Memory, "n", "Number of keys sampled for each eviction", "5"),
        MemorySettings.DefaultSamples, Parsers.Between(1, MemorySettings.MaxSamples), $"a number from 1 to {MemorySettings.MaxSamples}");

    private static readonly Setting<WatchHistory?> History = new(
        "watch-history",
        new(
            Subject.Memory, "size[,time]",
            "Maximum size and age of the change history that is kept for each 1,024 slots, so that watches can resume",
            "64MiB,10m, or less if memory or disk is small"),
        null, Parsers.WatchHistory!, "a size of at least 64KiB with an optional duration, such as 64MiB or 64MiB,10m");

    private static readonly Setting<int> MaxValueBytes = new(
        "max-value-bytes", new(Subject.NewCluster, "size", "Maximum size of a value in bytes", "67108864"),
        Limits.DefaultMaxValueBytes, Parsers.BytesUpTo(Limits.DefaultMaxValueBytes),
        "a number of bytes from 1 to 67108864, such as 65536 or 64KiB");

    private static readonly Setting<int?> MaxFeatureLevel = new(
        "max-feature-level",
        new(
            Subject.Cluster, "n",
            "Highest feature level (data format version) that the cluster may enable. Set it during an upgrade so that you can roll back.",
            "no limit"),
        null, Parsers.Optional(Parsers.Between((int)FeatureLevels.Oldest, int.MaxValue)),
        $"{FeatureLevels.Oldest} or more; a cluster at a lower level upgrades to 0.4.0 first, or stops all nodes once");

    private static readonly Setting<int?> HttpPort = PortFor("http-port", "Additional port for HTTP only");
    private static readonly Setting<int?> RespPort = PortFor("resp-port", "Additional port for the Redis protocol only");

    private static readonly Setting<int?> RespClusterPort = new(
        "resp-cluster-port", new(Subject.Network, "port", "Port for cluster-aware Redis clients, or off", "--port + 10000"),
        null, Parsers.Optional<int>(Parsers.PortOrOff), PortText + ", or off");

    private static readonly Setting<int?> SentinelReplicaPort = new(
        "sentinel-replica-port",
        new(Subject.Network, "port", "Port for Sentinel clients that read from replicas, or off", "--sentinel-port + 10000"),
        null, Parsers.Optional<int>(Parsers.PortOrOff), PortText + ", or off");

    private static readonly Setting<int?> PeerPort = PortFor("peer-port", "Additional port for traffic between nodes only");

    private static readonly Setting<IReadOnlyList<string>> AllowedHosts = new(
        "allowed-hosts",
        new(
            Subject.Network, "names",
            "Host names to accept in HTTP requests, in addition to localhost and the advertised name: NAME[,NAME...]"),
        [], Parsers.Words, "a list of names");

    private static readonly Setting<long?> MaxBufferMemory = new(
        "max-buffer-memory",
        new(
            Subject.Memory, "size",
            "Memory budget for requests, replies, replication and scripts in flight. A request can be an eighth of it.",
            "about an eighth of the container's or machine's memory"),
        null, Parsers.Optional(Parsers.BytesFrom(FrontOptions.MinBufferBytes)), "a size of at least 16MiB, such as 256MiB");

    private static readonly Setting<int?> MaxKeysReply = new(
        "max-keys-reply",
        new(Subject.Memory, "n", "Maximum number of keys that the Redis KEYS command returns", "as many as fit into a reply"),
        null, Parsers.Optional(Parsers.Between(1, int.MaxValue)), "a positive integer");

    private static readonly Setting<int> Nodes = new(
        "nodes", new(Subject.Cluster, "n", "Number of nodes, 1 to 15", "3"),
        3, Parsers.Between(1, 15), "a number from 1 to 15");

    private static readonly Setting[] OfNewCluster = [Partitions, Replicas, PartitionKey, MaxValueBytes];

    /// <summary>What <c>server</c> takes.</summary>
    public static IReadOnlyList<Setting> OfServer { get; } =
    [
        Id, Port, Peers, Join, Zone, Weight, DeadAfter, Data, Partitions, Replicas, PartitionKey, Bind, Advertise, AdvertisePorts, Insecure,
        SecretFile, SecretOptional, AcceptedLoss, Backups, Engines, Reads, MaxClockDrift, Fsync,
        DiskFaults, IdlePoll, MaxMemory, Eviction, EvictionSamples, MaxValueBytes, History, MaxFeatureLevel, HttpPort, RespPort, RespClusterPort, PeerPort, AllowedHosts, MaxBufferMemory, MaxKeysReply,
        .. TimingSettings.All, .. MonitoringSettings.All, .. TlsSettings.All, .. RedisSettings.All, SentinelReplicaPort,
        .. EtcdSettings.OfServer,
    ];

    /// <summary>What <c>proxy</c> takes.</summary>
    public static IReadOnlyList<Setting> OfProxy { get; } =
    [
        Port, Cluster, Bind, Advertise, Insecure, SecretFile, SecretOptional, Backups, IdlePoll, HttpPort, RespPort, PeerPort, AllowedHosts,
        MaxBufferMemory, MaxKeysReply, .. MonitoringSettings.All, .. TlsSettings.All, .. RedisSettings.All, .. EtcdSettings.OfProxy,
    ];

    /// <summary>What <c>dev</c> takes.</summary>
    public static IReadOnlyList<Setting> OfDev { get; } =
    [
        Nodes, DevPort, RespClusterPort, DevData, Backups, SecretFile, Partitions, PartitionKey,
        .. TimingSettings.All, .. MonitoringSettings.OfLog, .. TlsSettings.All,
    ];

    /// <summary>Where a node with these settings is reached on its own machine.</summary>
    /// <exception cref="UsageException">A setting can't be read.</exception>
    public static Endpoint OwnEndpoint(SettingSources sources) => Endpoint.Default with { Port = Port.In(sources) };

    /// <summary>The directory of the <see cref="LocalEndpoint"/>. A health check shares only the environment with its server.</summary>
    public static string? EndpointDirectory(SettingSources sources) => sources.FindVariable(Data)?.Text;

    /// <summary>Whether the addresses to listen on are given.</summary>
    public static bool HasBind(SettingSources sources) => sources.Find(Bind) is not null;

    /// <exception cref="UsageException">A setting can't be read, or contradicts another.</exception>
    public static ServerOptions Server(SettingSources sources)
    {
        IReadOnlyList<Endpoint> joined = Join.In(sources);
        IReadOnlyList<Endpoint> peers = Peers.In(sources);
        if (joined.Count > 0 && peers.Count > 0)
        {
            throw new UsageException(
                "--join and --peers cannot be used together: use --peers to form a new cluster, or --join to join a running one");
        }

        NodeNumber? number = Id.In(sources);
        bool joins = joined.Count > 0 || number?.Joins(peers.Count) == true;
        uint? id = joins && number is not { IsOfPod: false } ? null : number?.Value;
        int port = Port.In(sources);
        var options = new ServerOptions
        {
            Id = id,
            Port = port,
            Peers = joined.Count > 0 ? joined : peers,
            Joins = joins,
            Zone = Zone.In(sources),
            Weight = Weight.In(sources),
            DeadAfter = DeadAfter.In(sources),
            Timing = TimingSettings.Options(sources),
            Data = Data.In(sources) ?? DefaultData(id, port, joins, peers.Count > 0),
            Partitions = Partitions.In(sources),
            Replicas = Replicas.In(sources),
            PartitionBy = PartitionKey.In(sources),
            Given = [.. OfNewCluster.Where(setting => sources.Find(setting) is not null).Select(setting => setting.Name)],
            Bind = Bind.In(sources),
            Advertise = Advertise.In(sources),
            AdvertisedPorts = AdvertisePorts.In(sources),
            EndpointDirectory = EndpointDirectory(sources),
            Insecure = Insecure.In(sources),
            ClusterSecretFile = SecretFile.In(sources),
            ClusterSecretOptional = SecretOptional.In(sources),
            Tls = TlsSettings.Options(sources),
            AuditLog = MonitoringSettings.AuditLog.In(sources),
            OtlpEndpoint = MonitoringSettings.OtlpEndpoint.In(sources),
            Backups = Backups.In(sources),
            Log = MonitoringSettings.Log(sources),
            AdminSecret = SecurityChecks.AdminSecret,
            Engines = Engines.In(sources),
            ReadMode = Reads.In(sources),
            MaxClockDriftPercent = MaxClockDrift.In(sources),
            Fsync = Fsync.In(sources),
            DiskFaults = DiskFaults.In(sources),
            IdlePoll = IdlePoll.In(sources),
            MaxMemoryBytes = MaxMemory.In(sources) is Parsers.AutoMemory ? null : MaxMemory.In(sources),
            EvictionPolicy = Eviction.In(sources),
            EvictionSamples = EvictionSamples.In(sources),
            IsMaxMemoryAuto = MaxMemory.In(sources) is Parsers.AutoMemory,
            MaxValueBytes = MaxValueBytes.In(sources),
            WatchHistory = History.In(sources),
            MaxFeatureLevel = MaxFeatureLevel.In(sources),
            HttpPort = HttpPort.In(sources),
            RespPort = RespPort.In(sources),
            RespClusterPort = RespClusterPort.In(sources),
            SentinelReplicaPort = SentinelReplicaPort.In(sources),
            PeerPort = PeerPort.In(sources),
            AllowedHosts = AllowedHosts.In(sources),
            MaxBufferBytes = MaxBufferMemory.In(sources),
            MaxKeysReply = MaxKeysReply.In(sources),
        };
        if (AcceptedLoss.In(sources) is { } accepted)
        {
            options = options with { RedisFiles = options.RedisFiles with { AcceptedLoss = accepted } };
        }

        options = EtcdSettings.AddTo(RedisSettings.AddTo(options, sources), sources);
        if (options is { PartitionBy: PartitionBy.FirstLevel, RespClusterPort: > 0 })
        {
            throw new UsageException(
                "--resp-cluster-port cannot be used with --partition-by first-level, because cluster-aware Redis clients route by the "
                + "whole key; remove one of the flags");
        }

        return options;
    }

    /// <exception cref="UsageException">A setting can't be read, or is unsafe by accident.</exception>
    public static ProxyOptions Proxy(SettingSources sources)
    {
        var options = new ProxyOptions
        {
            Port = Port.In(sources),
            Peers = Cluster.In(sources),
            EndpointDirectory = EndpointDirectory(sources),
            Bind = Bind.In(sources),
            Advertise = Advertise.In(sources),
            Insecure = Insecure.In(sources),
            ClusterSecretFile = SecretFile.In(sources),
            ClusterSecretOptional = SecretOptional.In(sources),
            Tls = TlsSettings.Options(sources),
            AuditLog = MonitoringSettings.AuditLog.In(sources),
            OtlpEndpoint = MonitoringSettings.OtlpEndpoint.In(sources),
            Backups = Backups.In(sources),
            Log = MonitoringSettings.Log(sources),
            AdminSecret = SecurityChecks.AdminSecret,
            IdlePoll = IdlePoll.In(sources),
            HttpPort = HttpPort.In(sources),
            RespPort = RespPort.In(sources),
            PeerPort = PeerPort.In(sources),
            AllowedHosts = AllowedHosts.In(sources),
            MaxBufferBytes = MaxBufferMemory.In(sources),
            MaxKeysReply = MaxKeysReply.In(sources),
        };
        options = EtcdSettings.AddTo(RedisSettings.AddTo(options, sources), sources);
        SecurityChecks.RefuseUnsafe(options);
        return options;
    }

    /// <exception cref="UsageException">A setting can't be read.</exception>
    public static DevOptions Dev(SettingSources sources)
    {
        var options = new DevOptions
        {
            Nodes = Nodes.In(sources),
            Port = DevPort.In(sources),
            RespClusterPort = RespClusterPort.In(sources),
            Data = DevData.In(sources),
            Backups = Backups.In(sources),
            Log = MonitoringSettings.Log(sources),
            ClusterSecretFile = SecretFile.In(sources),
            Tls = TlsSettings.Options(sources, makesOwn: true),
            Partitions = Partitions.In(sources),
            PartitionBy = PartitionKey.In(sources),
            Timing = TimingSettings.Options(sources),
            AdminSecret = SecurityChecks.AdminSecret,
        };
        SecurityChecks.RefuseShortSecret(options.AdminSecret);
        if (options.IsTemporary && sources.Find(DevData) is var (_, from))
        {
            throw new UsageException($"{from}: a cluster with --port 0 deletes its data when it stops; to keep the data, choose a port");
        }

        return Math.Max(options.Port, options.RespClusterPort ?? 0) + options.Nodes - 1 <= ushort.MaxValue
            ? options
            : throw new UsageException(
                $"{options.Nodes} nodes need consecutive ports, and the last port would exceed 65535; lower --port or --resp-cluster-port");
    }

    /// <summary>A node that had no number before it joined finds its data again by its port, also without <c>--join</c>.</summary>
    private static string DefaultData(uint? id, int port, bool joins, bool forms)
    {
        string ofPort = Path.Combine("data", $"port-{port}");
        return id is null && (joins || (!forms && Directory.Exists(ofPort))) ? ofPort : Path.Combine("data", $"node-{id ?? 0}");
    }

    private static Setting<int?> PortFor(string name, string help) =>
        new(name, new(Subject.Network, "port", help), null, Parsers.Optional<int>(Parsers.Port), PortText);
}
