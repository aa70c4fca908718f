using System.Collections.ObjectModel;
using System.Net;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Resp.Scripts;

namespace Holdfast.Server;

/// <summary>How a node or a proxy is reached. Ranges are checked by whoever makes it.</summary>
public record FrontOptions
{
    /// <summary>The port that everything is spoken on, 1 to 65535.</summary>
    public int Port { get; init; } = Endpoint.Default.Port;

    /// <summary>Nodes of the cluster: of a node all others, and none where it is alone; of a proxy some.</summary>
    public IReadOnlyList<Endpoint> Peers { get; init; } = [];

    /// <summary>The addresses to listen on; none is loopback, IPv4 and IPv6.</summary>
    public IReadOnlyList<IPAddress> Bind { get; init; } = [];

    /// <summary>The first address to listen on that others can reach; null when all are loopback.</summary>
    public IPAddress? OpenAddress => Bind.FirstOrDefault(address => !IPAddress.IsLoopback(address));

    /// <summary>The address that the node tells others; null lets it find out.</summary>
    public Endpoint? Advertise { get; init; }

    /// <summary>The directory that the <see cref="LocalEndpoint"/> is written to; null is none.</summary>
    public string? EndpointDirectory { get; init; }

    /// <summary>Whether to listen beyond loopback without encryption and users.</summary>
    public bool Insecure { get; init; }

    /// <summary>The file with the secret that the cluster's nodes and proxies prove to each other that they know; null is none.</summary>
    public string? ClusterSecretFile { get; init; }

    /// <summary>Whether nodes without a secret are heard too, while it is switched on in a cluster that runs.</summary>
    public bool ClusterSecretOptional { get; init; }

    /// <summary>Whether nodes without a secret are heard until there are users, whom they could pass by.</summary>
    public bool SecretWaitsForUsers { get; init; }

    /// <summary>The secret of the first administrator. With one, every client must log in; null is none.</summary>
    public string? AdminSecret { get; init; }

    /// <summary>How TLS is spoken.</summary>
    public TlsOptions Tls { get; init; } = new();

    /// <summary>The file that logins, refusals and changes are written to; <c>-</c> is standard output; null is none.</summary>
    public string? AuditLog { get; init; }

    /// <summary>The level and format of the log.</summary>
    public LogOptions Log { get; init; } = new();

    /// <summary>The collector that metrics are sent to over OTLP; null leaves it to OpenTelemetry's variables, without which none are sent.</summary>
    public Uri? OtlpEndpoint { get; init; }

    /// <summary>Whether other nodes and proxies have to prove that they are it.</summary>
    public bool ProvesPeers => (ClusterSecretFile is not null && !ClusterSecretOptional) || Tls.PeerCertificate is not null;

    /// <summary>Whether it is a node that was started without peers and without a way to authenticate any.</summary>
    public bool IsStandalone =>
        this is ServerOptions { Peers.Count: 0, Joins: false, ClusterSecretFile: null, Tls.PeerCertificate: null };

    /// <summary>Whether it may listen beyond this machine: clients log in, over TLS or with a configured Redis password.</summary>
    public bool IsGuarded => ProvesPeers && (Tls.Mode != TlsMode.Off || Users.Count > 0);

    /// <summary>Where backups go: a folder or <c>s3://bucket/folder</c>, the same for all nodes; null takes none.</summary>
    public string? Backups { get; init; }

    /// <summary>Whether the node polls for up to a millisecond before it sleeps, while few requests are under way.</summary>
    public bool IdlePoll { get; init; } = true;

    /// <summary>A port for HTTP alone; null leaves it to <see cref="Port"/>.</summary>
    public int? HttpPort { get; init; }

    /// <summary>A port for the Redis protocol alone; null leaves it to <see cref="Port"/>.</summary>
    public int? RespPort { get; init; }

    /// <summary>A port for peers alone; null leaves it to <see cref="Port"/>.</summary>
    public int? PeerPort { get; init; }

    /// <summary>Host names that HTTP requests may carry besides loopback and the advertised one.</summary>
    public IReadOnlyList<string> AllowedHosts { get; init; } = [];

    /// <summary>The most keys that the Redis command KEYS returns; null if only the size of its reply is limited.</summary>
    public int? MaxKeysReply { get; init; }

    /// <summary>The smallest <see cref="MaxBufferBytes"/>. It admits requests of 2 MiB.</summary>
    public const long MinBufferBytes = 16 << 20;

    /// <summary>The memory for data in flight, in bytes; null derives it from the memory that the process may use.</summary>
    public long? MaxBufferBytes { get; init; }

    /// <summary>How many nodes share the process, and so its memory.</summary>
    internal int NodesInProcess { get; init; } = 1;

    /// <summary>Starts a graceful stop of the process, for SHUTDOWN. Thread-safe.</summary>
    internal Action RequestStop { get; init; } = static () => { };

    /// <summary>Logs why the node can't serve, and starts a stop that ends with exit status 1.</summary>
    internal Action<string> FailStart { get; init; } = static _ => { };

    /// <summary>The CPU time that a running script may use.</summary>
    public TimeSpan ScriptCpuTime { get; init; } = ScriptLimits.Default.CpuTime;

    /// <summary>The memory that a running script may use, in bytes. A small <see cref="MaxBufferBytes"/> lowers it.</summary>
    public long ScriptMemoryBytes { get; init; } = ScriptLimits.Default.MemoryBytes;

    /// <summary>Whether keyspace notifications use the event names of earlier versions.</summary>
    public bool LegacyEventNames { get; init; }

    /// <summary>A port that serves only Sentinel discovery, without a login; null is none.</summary>
    public int? SentinelPort { get; init; }

    /// <summary>Additional ports for HTTP, each with the etcd keyspace that it serves.</summary>
    public IReadOnlyDictionary<int, SpaceName> EtcdPorts { get; init; } = ReadOnlyDictionary<int, SpaceName>.Empty;

    /// <summary>Ports that serve only the probes and metrics of an etcd keyspace, without TLS or a login.</summary>
    public IReadOnlyDictionary<int, SpaceName> EtcdMetricsPorts { get; init; } = ReadOnlyDictionary<int, SpaceName>.Empty;

    /// <summary>The master names that SENTINEL MASTERS lists.</summary>
    public IReadOnlyList<string> SentinelMasterNames { get; init; } = DefaultMasterNames;

    /// <summary>Initial values of settings that CONFIG SET can change, by their Redis names.</summary>
    public IReadOnlyList<(string Name, string Value)> RedisSettings { get; init; } = [];

    /// <summary>The Redis commands that have another name, or are disabled by an empty one, in the order of the configuration.</summary>
    public IReadOnlyList<(string Name, string NewName)> RenamedCommands { get; init; } = [];

    /// <summary>The file of a Unix socket for the Redis protocol; null is none.</summary>
    public string? UnixSocket { get; init; }

    /// <summary>The permissions of that file; null leaves them to the umask.</summary>
    public UnixFileMode? UnixSocketMode { get; init; }

    /// <summary>The maximum number of clients; null is as many as the limit of open files allows.</summary>
    public int? MaxClients { get; init; }

    /// <summary>The users that a Redis configuration defines.</summary>
    public IReadOnlyList<ConfiguredUser> Users { get; init; } = [];

    /// <summary>The configuration's only user, if that is the default user as every cluster starts with it.</summary>
    public ConfiguredUser? OpenDefaultUser { get; init; }

    /// <summary>The value of the directive <c>aclfile</c>.</summary>
    public string AclFile { get; init; } = "";

    /// <summary>The names of the users that come from an ACL file; null if there is no file.</summary>
    public IReadOnlyList<string>? AclFileUsers { get; init; }

    /// <summary>The master name in Redis Sentinel's own examples, which most applications keep.</summary>
    public static IReadOnlyList<string> DefaultMasterNames { get; } = ["mymaster"];
}
