using Holdfast.Rest.Calls;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Metrics;

/// <summary>Tells Prometheus what monitoring reads. Thread-safe.</summary>
internal sealed class MetricsCalls(NodeMetrics metrics, RestOptions options)
{
    /// <summary><c>GET /metrics</c>: the node, and the cluster as it sees it.</summary>
    public ValueTask<Problem?> NodeAsync(RestCall call) => AnswerAsync(call, [.. metrics.ReadNode(), .. options.EtcdMetrics(call.Http)]);

    /// <summary><c>GET /metrics/partitions</c>: those that the node leads.</summary>
    public ValueTask<Problem?> PartitionsAsync(RestCall call) => AnswerAsync(call, metrics.ReadPartitions());

    private static async ValueTask<Problem?> AnswerAsync(RestCall call, IReadOnlyList<MetricFamily> families)
    {
        call.Response.ContentType = MetricsText.ContentType;
        await call.Response.WriteBytesAsync(MetricsText.Of(families));
        return null;
    }
}
