using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Commands;
using Holdfast.Rest.Metrics;
using Holdfast.Rest.Streaming;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest;

/// <summary>What the operator sets of the HTTP front end.</summary>
public sealed record RestOptions
{
    /// <summary>The entry of <see cref="AllowedHosts"/> that admits every name.</summary>
    public const string AnyHost = "*";

    /// <summary>
    /// The names besides <c>localhost</c> that a request's <c>Host</c> may give: the advertised one and those of <c>--allowed-hosts</c>, without port;
    /// case does not matter. Addresses are always allowed.
    /// </summary>
    public IReadOnlyCollection<string> AllowedHosts { get; init; } = [];

    /// <summary>Finds out what a new node needs, as <c>GET /v1/cluster</c> tells it; null leaves that out.</summary>
    public Func<JoiningNeeds>? Joining { get; init; }

    /// <summary>How many clients are connected to the process, by whatever protocol, and the most that may be. Any thread asks.</summary>
    public Func<(int Count, int Most)> Clients { get; init; } = static () => default;

    /// <summary>The node's memory for data in flight.</summary>
    public BufferBudget Budget { get; init; } = new(BufferBudget.AmpleBytes);

    /// <summary>The parts of the resident memory. Thread-safe.</summary>
    public Func<IReadOnlyList<MemoryPart>> MemoryParts { get; init; } = static () => [];

    /// <summary>When the certificate of the node's TLS ends; null where it has none. Any thread asks.</summary>
    public Func<DateTimeOffset?> CertificateEnd { get; init; } = static () => null;

    /// <summary>Gives the number of log lines that the process has dropped. Thread-safe.</summary>
    public Func<long> DroppedLogLines { get; init; } = static () => 0;

    /// <summary>Reads the settings of the process. Thread-safe.</summary>
    public Func<Task<SettingsBody>> Settings { get; init; } = static () => Task.FromResult(SettingsBody.Empty);

    /// <summary>Carries out the commands of the Redis protocol; null where nobody does.</summary>
    public CommandPort? Commands { get; init; }

    /// <summary>Runs subscriptions and monitors; null where nothing does.</summary>
    public StreamPort? Streams { get; init; }

    /// <summary>The most subscription and monitor streams at once. One HTTP/2 connection can carry many.</summary>
    public int MaxStreams { get; init; } = 10_000;

    /// <summary>Receives the commands of all front ends while hot keys are measured.</summary>
    public TrafficTap Traffic { get; init; } = new();

    /// <summary>Reads the counters of the Redis commands. Called on any thread.</summary>
    public Func<IEnumerable<CommandTotals>> CommandTotals { get; init; } = static () => [];

    /// <summary>Reads the counters of the etcd API; null before its first request. Thread-safe.</summary>
    public Func<EtcdActivity?> Etcd { get; init; } = static () => null;

    /// <summary>Reads the metrics that have etcd's names, for the keyspace of a request's port. Thread-safe.</summary>
    public Func<HttpContext, IReadOnlyList<MetricFamily>> EtcdMetrics { get; init; } = static _ => [];

    /// <summary>The bounds of watches.</summary>
    public WatchHubOptions Watch { get; init; } = new();
}
