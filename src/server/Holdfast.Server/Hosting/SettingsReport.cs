using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Server.Hosting;

/// <summary>
/// The startup settings that <c>GET /v1/settings</c> shows, by the names of their flags. A setting appears only if it is listed here.
/// Paths and URLs may contain credentials, so only their presence is shown.
/// </summary>
internal static class SettingsReport
{
    private const string Unset = "unset";

    public static Dictionary<string, string> Of(FrontOptions options)
    {
        (string Name, object? Value)[] settings = [.. OfFront(options), .. options is ServerOptions node ? OfNode(node) : []];
        return settings.ToDictionary(static setting => setting.Name, static setting => Format(setting.Value));
    }

    private static (string, object?)[] OfFront(FrontOptions options) =>
    [
        ("port", options.Port),
        ("http-port", options.HttpPort),
        ("resp-port", options.RespPort),
        ("peer-port", options.PeerPort),
        ("sentinel-port", options.SentinelPort),
        ("etcd-port", FormatPorts(options.EtcdPorts)),
        ("etcd-metrics-port", FormatPorts(options.EtcdMetricsPorts)),
        ("tls-port", options.Tls.Port),
        ("bind", options.Bind.Count == 0 ? "localhost" : string.Join(',', options.Bind)),
        ("advertise", options.Advertise),
        (options is ServerOptions { Joins: false } ? "peers" : "join", options.Peers.Count == 0 ? null : string.Join(',', options.Peers)),
        ("insecure", options.Insecure),
        ("tls", options.Tls.Mode.ToString().ToLowerInvariant()),
        ("tls-ca", Presence(options.Tls.AuthorityFile)),
        ("tls-auth-clients", options.Tls.RequiresClientCertificate),
        ("peer-certificate", Presence(options.Tls.PeerCertificate)),
        ("cluster-secret-file", Presence(options.ClusterSecretFile)),
        ("cluster-secret-optional", options.ClusterSecretOptional),
        ("unixsocket", Presence(options.UnixSocket)),
        ("audit-log", Presence(options.AuditLog)),
        ("otlp-endpoint", Presence(options.OtlpEndpoint)),
        ("backups", options.Backups is null ? null : options.Backups.Contains("://", StringComparison.Ordinal) ? "s3" : "folder"),
        ("log-level", LogOptions.NameOf(options.Log.Level)),
        ("log-format", options.Log.Format.ToString().ToLowerInvariant()),
        ("idle-poll", options.IdlePoll),
        ("maxclients", options.MaxClients),
        ("max-buffer-memory", NodeBudget.BytesOf(options)),
        ("max-keys-reply", options.MaxKeysReply),
    ];

    private static (string, object?)[] OfNode(ServerOptions options) =>
    [
        ("zone", options.Zone),
        ("weight", options.Weight),
        ("dead-after", options.DeadAfter ?? (object)"off"),
        ("heartbeat-interval", options.Timing.HeartbeatInterval),
        ("election-timeout", options.Timing.ElectionTimeout),
        ("partitions", options.Partitions ?? (object)"auto"),
        ("replicas", options.Replicas),
        ("engines", NodeSettings.EnginesOf(options)),
        ("read-mode", options.ReadMode == ReadMode.Lease ? "lease" : "read-index"),
        ("max-clock-drift", options.MaxClockDriftPercent),
        ("fsync", options.Fsync),
        ("disk-faults", Presence(options.DiskFaults)),
        ("max-memory", options.MaxMemoryBytes),
        ("maxmemory-policy", options.EvictionPolicy.Name()),
        ("maxmemory-samples", options.EvictionSamples),
        ("max-value-bytes", options.MaxValueBytes),
        ("watch-history", options.WatchHistory is { } history ? $"{Format(history.Bytes)},{Format(history.Time)}" : null),
        ("etcd-history", options.EtcdHistory ?? (object)"off"),
        ("etcd-quota", options.EtcdQuotas.Count == 0 ? null
            : string.Join(',', options.EtcdQuotas.Select(static quota => $"{quota.Key}={Format(quota.Value)}".TrimStart('=')))),
        ("max-feature-level", options.MaxFeatureLevel),
        ("resp-cluster-port", NodeSettings.ClusterPortOf(options) ?? (object)"off"),
        ("sentinel-replica-port", NodeSettings.ReplicaPortOf(options) ?? (object)"off"),
    ];

    private static string Presence(object? value) => value is null ? Unset : "set";

    private static string Format(object? value) => value switch
    {
        null => Unset,
        bool isOn => isOn ? "true" : "false",
        TimeSpan time => string.Create(CultureInfo.InvariantCulture, $"{(long)time.TotalMilliseconds}ms"),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? Unset,
    };

    private static string? FormatPorts(IReadOnlyDictionary<int, SpaceName> ports) =>
        ports.Count == 0 ? null : string.Join(',', ports.Select(static port => $"{port.Value}={port.Key}"));
}
