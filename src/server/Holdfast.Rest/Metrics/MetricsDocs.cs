using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Metrics;

/// <summary>Describes what monitoring reads.</summary>
internal static class MetricsDocs
{
    /// <summary><c>GET /metrics</c>.</summary>
    public static readonly CallDoc Node = Of("Returns the node's metrics");

    /// <summary><c>GET /metrics/partitions</c>.</summary>
    public static readonly CallDoc Partitions = Of("Returns the metrics of the partitions that the node leads");

    private static CallDoc Of(string summary) => new(summary)
    {
        Answers = [new AnswerDoc(200, "Metrics in the Prometheus text format", new ContentDoc("text/plain", Shape.Text))],
    };
}
