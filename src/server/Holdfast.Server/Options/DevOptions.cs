using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.Server;

/// <summary>How <c>holdfast dev</c> runs a cluster in one process. Ranges are checked by whoever makes it.</summary>
public sealed record DevOptions
{
    /// <summary>The number of nodes, at least 1.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The first node's port; the others take the next ones. With 0, each node takes a free port.</summary>
    public int Port { get; init; } = Endpoint.Default.Port;

    /// <summary>Whether the data is in a temporary directory instead of <see cref="Data"/>, and is deleted at the stop.</summary>
    public bool IsTemporary => Port == 0;

    /// <summary>
    /// The first node's port for cluster-aware Redis clients; the others take the next ones. 0 is none; null is each node's port + 10000.
    /// </summary>
    public int? RespClusterPort { get; init; }

    /// <summary>The directory under which each node has one of its own.</summary>
    public string Data { get; init; } = "data";

    /// <summary>Where backups go, as <see cref="FrontOptions.Backups"/>; null takes none.</summary>
    public string? Backups { get; init; }

    /// <summary>The file with the cluster's secret, as <see cref="FrontOptions.ClusterSecretFile"/>; null is none.</summary>
    public string? ClusterSecretFile { get; init; }

    /// <inheritdoc cref="FrontOptions.AdminSecret"/>
    public string? AdminSecret { get; init; }

    /// <summary>How TLS is spoken. Without a certificate one is made in <see cref="Data"/>.</summary>
    public TlsOptions Tls { get; init; } = new();

    /// <summary>The level and format of the log.</summary>
    public LogOptions Log { get; init; } = new();

    /// <summary>The heartbeat interval and the election timeout of all nodes.</summary>
    public TimingOptions Timing { get; init; } = TimingOptions.Default;

    /// <summary>The number of partitions of a new cluster, 1 to 1,024; null lets it follow the number of nodes.</summary>
    public int? Partitions { get; init; }

    /// <summary>What of a key decides its partition; counts when the cluster is created.</summary>
    public PartitionBy PartitionBy { get; init; }
}
