using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Cluster;

/// <summary>Shows which requests of this node took long, and where their time went. Thread-safe.</summary>
internal sealed class SlowCalls(IClusterViewSource cluster, RequestCounts requests)
{
    /// <summary>The ID of the node that made a view; null on a proxy.</summary>
    public static uint? NodeOf(ClusterView view) => view.Nodes.Any(node => node.Id == view.Self) ? view.Self : null;

    /// <summary><c>GET /v1/slow</c>: the newest first. They say nothing of keys, which whoever may see this need not see.</summary>
    public async ValueTask<Problem?> ListAsync(RestCall call)
    {
        if (call.Query.Check() is { } unknown)
        {
            return unknown;
        }

        var body = new SlowBody(requests.Slow.ThresholdMicros, [.. requests.Slow.ToArray().Select(Describe)], NodeOf(cluster.Current));
        await call.Response.WriteJsonAsync(200, body, RestJson.Default.SlowBody);
        return null;
    }

    private static SlowRequestBody Describe(SlowRequest slow) => new(
        slow.Id,
        DateTimeOffset.FromUnixTimeMilliseconds(slow.UnixMs),
        slow.Operation.Row().Name,
        OperationDescriptions.Of(slow.Operation),
        slow.Partition.Value,
        slow.ServedBy.Value,
        slow.IsOfNode ? "node" : "client",
        slow.Micros,
        [.. slow.Stages.Select(static stage => new StageBody(stage.Name, stage.Micros))]);
}

/// <summary>The answer of <c>GET /v1/slow</c>.</summary>
internal sealed record SlowBody(long ThresholdUs, IReadOnlyList<SlowRequestBody> Requests, uint? ReceivedBy);

/// <summary>One request of <see cref="SlowBody"/>.</summary>
internal sealed record SlowRequestBody(
    long Id, DateTimeOffset Time, string Operation, string Description, uint Partition, uint Node, string AskedBy, long DurationUs,
    IReadOnlyList<StageBody> Stages);

/// <summary>A part of the time that a request took.</summary>
internal sealed record StageBody(string Stage, long Us);
