using System.Collections.Frozen;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Primitives;

namespace Holdfast.Cli.Bundles;

/// <summary>
/// One file that a bundle has for each node, with the allowlist for its content. The program applies the lists itself, so a node of another
/// version can't add a field with user data.
/// </summary>
/// <param name="File">Its name in the node's folder.</param>
/// <param name="Path">The HTTP route that it comes from.</param>
/// <param name="Filter">Keeps the allowed part of a response. Throws <see cref="JsonException"/> if the response is malformed.</param>
internal sealed partial record BundlePart(string File, string Path, Func<string, string> Filter)
{
    private const string MoveFields = "partition from to reason state stage percent obstacle waits_for";

    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>It tells which node answers at an address.</summary>
    public static BundlePart Settings { get; } = Json("settings.json", "/v1/settings", """
        node startup runtime port http-port resp-port peer-port sentinel-port tls-port resp-cluster-port bind advertise peers join insecure
        tls tls-ca tls-auth-clients peer-certificate cluster-secret-file cluster-secret-optional unixsocket audit-log otlp-endpoint backups
        sentinel-replica-port script-cpu-time script-memory
        log-level log-format idle-poll maxclients max-buffer-memory max-keys-reply zone weight dead-after partitions replicas engines
        read-mode max-clock-drift fsync disk-faults max-memory max-value-bytes watch-history max-feature-level maxmemory maxmemory-policy
        maxmemory-samples notify-keyspace-events keyspace-event-names latency-monitor-threshold slowlog-log-slower-than slowlog-max-len
        timeout tracking-table-max-keys heartbeat-interval election-timeout etcd-port etcd-history etcd-quota pipeline-order
        etcd-metrics-port search-default-dialect
        """);

    /// <summary>It tells which other nodes there are.</summary>
    public static BundlePart Nodes { get; } = Json("nodes.json", "/v1/cluster/nodes", """
        nodes id address state zone weight version leaders replicas loading memory_bytes max_memory_bytes maxmemory_policy evicted_keys
        makes_room engines disk free_bytes fsync_p99_us total_bytes last_seen_ms operations
        """);

    /// <summary>A node that is not ready answers with status 503, and says what it waits for.</summary>
    public static BundlePart Readiness { get; } = Json("ready.json", "/health/ready", "status code waiting_for");

    /// <summary>All parts, in the order in which they are requested. A node serves them from memory, without a quorum.</summary>
    public static IReadOnlyList<BundlePart> All { get; } =
    [
        Readiness,
        Settings,
        Nodes,
        Json("status.json", "/v1/cluster", """
            id name label epoch version partitions replicas partition_by health problems code since node system leader term voters
            leaders mode gathered_at feature_level active newest held_back_by supports why backup until checked
            wanted_replicas tolerated_failures standby state data_until lag_ms clock_skew_ms
            """),
        new("metrics.txt", "/metrics", FilterMetrics),
        Json("events.json", "/v1/events?limit=1000", "events id time kind level code node"),
        Json("slow.json", "/v1/slow", """
            threshold_us received_by requests id time operation partition node asked_by duration_us stages stage us
            """),
        Json("partitions.json", "/v1/cluster/partitions", """
            partitions id slots leader term commit keys bytes state replicas node role match applied lag transactions waiting
            """),
        new("partition-metrics.txt", "/metrics/partitions", FilterMetrics),
        Json("moves.json", "/v1/cluster/moves", $"paused stopped moves {MoveFields}"),
        Json("operations.json", "/v1/cluster/operations", $"operations id kind node done total bytes plan started finished {MoveFields}"),
        Json("load.json", "/v1/cluster/load", """
            step_ms until reads writes p50_us p99_us memory_bytes max_memory_bytes evictions disk_used_bytes disk_total_bytes nodes id
            operations
            """),
    ];

    /// <summary>Indented JSON that is safe to show on a terminal.</summary>
    public static string ToText(JsonNode json) => SafeText.Escape(json.ToJsonString(Readable), keep: "\n") + "\n";

    private static BundlePart Json(string file, string path, string fields)
    {
        FrozenSet<string> allowed = fields.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet();
        return new BundlePart(file, path, text =>
        {
            JsonNode? parsed = JsonNode.Parse(text, documentOptions: new JsonDocumentOptions { AllowDuplicateProperties = false });
            return ToText(Keep(parsed as JsonObject ?? throw new JsonException("expected an object"), allowed)!);
        });
    }

    private static JsonNode? Keep(JsonNode? json, FrozenSet<string> allowed) => json switch
    {
        JsonObject fields => new JsonObject(
            from pair in fields
            where allowed.Contains(pair.Key)
            select KeyValuePair.Create(pair.Key, Keep(pair.Value, allowed))),
        JsonArray items => new JsonArray([.. items.Select(item => Keep(item, allowed))]),
        _ => json?.DeepClone(),
    };

    private static string FilterMetrics(string text) =>
        string.Concat(text.Split('\n').Where(static line => AllowedMetricLine().IsMatch(line)).Select(static line => line + "\n"));

    /// <summary>The type of a metric, or a sample whose labels all take their values from a fixed list or are numbers.</summary>
    [GeneratedRegex(
        """
        ^(\#\ TYPE\ (holdfast|process)_\w+\ [a-z]+
        |(holdfast|process)_\w+
            (\{((version|reason|quantile|state|code|kind|le|operation|outcome|partition|peer)="[\w.+|-]*",?)+\})?
            \ [\w.+-]+)$
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex AllowedMetricLine();
}
