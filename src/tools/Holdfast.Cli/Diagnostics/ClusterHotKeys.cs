using System.Net.Http.Json;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Rest.Diagnostics;

namespace Holdfast.Cli.Diagnostics;

/// <summary>The hot keys of all nodes. Each node counts only the commands that it receives, so the counts add up.</summary>
/// <param name="Keys">The keys with the most commands.</param>
/// <param name="Nodes">The reports that the keys were merged from.</param>
/// <param name="Missing">The nodes that gave no report.</param>
internal sealed record ClusterHotKeys(IReadOnlyList<HotKeyBody> Keys, IReadOnlyList<NodeHotKeys> Nodes, IReadOnlyList<MissingNode> Missing)
{
    /// <summary>The most keys that a node reports.</summary>
    public const int MaxKeys = 1_000;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>Measures on all nodes at once, and on the configured endpoints, which may be proxies. Throws if none reports.</summary>
    public static async Task<ClusterHotKeys> MeasureAsync(
        HoldfastClientOptions options, IReadOnlyList<NodeInfo> nodes, TimeSpan duration, int limit, CancellationToken cancellationToken)
    {
        using HttpClient http = NodeHttp.Open(options);
        NodeInfo[] members = [.. nodes.Where(static node => node.State != "removed")];
        Endpoint[] targets = [.. options.Endpoints.Union(members.Select(static node => Endpoint.Parse(node.Address)))];
        (HotKeysBody? Report, Exception? Failure)[] results = await Task.WhenAll(
            targets.Select(target => MeasureOneAsync(http, options with { Endpoints = [target] }, duration, cancellationToken)));

        // An endpoint may be another name for a node. Proxies have no ID.
        HotKeysBody[] all = [.. results.Select(static result => result.Report).OfType<HotKeysBody>()];
        HotKeysBody[] reports =
        [
            .. all.Where(static report => report.ReceivedBy is not null).DistinctBy(static report => report.ReceivedBy)
                .OrderBy(static report => report.ReceivedBy),
            .. all.Where(static report => report.ReceivedBy is null),
        ];
        if (reports.Length == 0)
        {
            ExceptionDispatchInfo.Throw(results[0].Failure!);
        }

        string ReasonOf(NodeInfo node) =>
            results[Array.IndexOf(targets, Endpoint.Parse(node.Address))].Failure?.Message ?? "another node replied at its address";
        return new ClusterHotKeys(
            [.. reports.SelectMany(static report => report.Keys).GroupBy(static key => key.Key).Select(static same => same.Aggregate(Add))
                .OrderByDescending(static key => key.Commands).Take(limit)],
            [.. reports.Select(static one => new NodeHotKeys(one.ReceivedBy, one.DurationMs, one.Commands, one.Exact, one.Hints))],
            [.. members.Where(node => reports.All(report => report.ReceivedBy != node.Id))
                .Select(node => new MissingNode(node.Id, ReasonOf(node)))]);
    }

    private static HotKeyBody Add(HotKeyBody a, HotKeyBody b) =>
        new(a.Key, a.Partition, a.Commands + b.Commands, a.Writes + b.Writes, a.Bytes + b.Bytes, a.TimeUs + b.TimeUs);

    private static async Task<(HotKeysBody? Report, Exception? Failure)> MeasureOneAsync(
        HttpClient http, HoldfastClientOptions options, TimeSpan duration, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(options.ConnectTimeout + duration + Grace);
        try
        {
            string path = FormattableString.Invariant($"/v1/hotkeys?duration={(long)duration.TotalMilliseconds}ms&limit={MaxKeys}");
            using HttpResponseMessage response = await FirstNode.CallAsync(http, options, HttpMethod.Get, path, [], timeout.Token);
            return (await response.Content.ReadFromJsonAsync(DiagnosticJson.Default.HotKeysBody, timeout.Token), null);
        }
        catch (HoldfastException refusal)
        {
            return (null, refusal);
        }
        catch (Exception lost) when (lost is IOException or HttpRequestException or JsonException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (null, new CommandFailedException($"{options.Endpoints[0]} sent no report: {lost.Message}", ExitStatus.Refused));
        }
    }
}

/// <summary>One node's measurement, without its keys. <paramref name="Node"/> is null for a proxy.</summary>
internal sealed record NodeHotKeys(uint? Node, long DurationMs, long Commands, bool Exact, IReadOnlyList<HintBody> Hints);

/// <summary>A node that gave no report, and why.</summary>
internal sealed record MissingNode(uint Node, string Reason);
