using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Resp.Monitoring;

/// <summary>Says in a line where the time of a request went.</summary>
internal static class SlowRequestText
{
    /// <summary>Such as <c>queued 2 ms, disk 14 ms</c>, the longest stage first; empty where nothing is known.</summary>
    public static string Of(in SlowRequest request)
    {
        uint node = request.ServedBy.Value;
        return string.Join(", ", request.Stages.OrderByDescending(static stage => stage.Micros).Select(stage => string.Create(
            CultureInfo.InvariantCulture, $"{(stage.Name == "other-node" ? $"node {node}" : stage.Name)} {stage.Micros / 1000.0:0.#} ms")));
    }
}
