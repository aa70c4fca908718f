using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Cluster;

/// <summary>What the cluster had to do lately, as the node heard of it. Thread-safe.</summary>
internal sealed class LoadCalls(IClusterViewSource source)
{
    /// <summary><c>GET /v1/cluster/load</c>.</summary>
    public async ValueTask<Problem?> LoadAsync(RestCall call)
    {
        if (call.Query.Check("span") is { } unknown)
        {
            return unknown;
        }

        IReadOnlyList<LoadSpan> spans = source.Current.Load;
        if (spans.Count == 0)
        {
            return Problem.Of(FaultCode.Starting, "The node has not joined its cluster yet.");
        }

        string name = call.Query.Text("span") ?? spans[0].Name;
        if (spans.FirstOrDefault(span => span.Name == name) is not { } wanted)
        {
            return Problem.Of(FaultCode.BadRequest, $"'span' must be one of {string.Join(", ", spans.Select(static span => span.Name))}.");
        }

        await call.Response.WriteJsonAsync(200, Describe(wanted), RestJson.Default.LoadBody);
        return null;
    }

    private static LoadBody Describe(LoadSpan span)
    {
        long maxMemoryBytes = span.Points.Max(static point => point?.MaxMemoryBytes ?? 0);
        long diskTotalBytes = span.Points.Max(static point => point?.DiskTotalBytes ?? 0);
        return new LoadBody(
            span.StepMs,
            span.Until,
            [.. span.Points.Select(static point => Round(point?.Reads))],
            [.. span.Points.Select(static point => Round(point?.Writes))],
            [.. span.Points.Select(static point => point?.P50Us)],
            [.. span.Points.Select(static point => point?.P99Us)],
            [.. span.Points.Select(point => Scale(point?.MemoryBytes, point?.MaxMemoryBytes, maxMemoryBytes))],
            maxMemoryBytes,
            [.. span.Points.Select(static point => RoundUp(point?.Evictions))],
            [.. span.Points.Select(point => Scale(point?.DiskUsedBytes, point?.DiskTotalBytes, diskTotalBytes))],
            diskTotalBytes,
            [.. span.Points.SelectMany(static point => point?.Nodes ?? []).Select(static rate => rate.Node).Distinct().Order().Select(node => RatesOf(node, span))]);
    }

    /// <summary>While nodes are down the sums lack them: they count as filled like the others, so that no disk seems to have got room.</summary>
    private static long? Scale(long? used, long? of, long most) => used is null || of is null or 0 ? used : (long)((double)used / of.Value * most);

    private static NodeLoadBody RatesOf(uint node, LoadSpan span)
    {
        var operations = new double?[span.Points.Count];
        for (int i = 0; i < operations.Length; i++)
        {
            foreach (NodeRate rate in span.Points[i]?.Nodes ?? [])
            {
                operations[i] = rate.Node == node ? Round(rate.Operations) : operations[i];
            }
        }

        return new NodeLoadBody(node, operations);
    }

    private static double? Round(double? rate) => rate is { } known ? Math.Round(known, 1) : null;

    /// <summary>A single eviction in a step of hours must not read as none.</summary>
    private static double? RoundUp(double? rate) => rate is { } known ? Math.Round(known, 4, MidpointRounding.ToPositiveInfinity) : null;
}
