using System.Diagnostics;
using System.Globalization;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Measures the commands that this node receives, for as long as the request asks. Thread-safe.</summary>
internal sealed class TrafficCalls(
    IClusterViewSource cluster, IRouteMap routes, AccessControl access, RequestCounts requests, RestOptions options,
    CancellationToken stopping)
{
    /// <summary>The most hot keys in a response.</summary>
    public const int MaxKeys = 1_000;

    private const int DefaultKeys = 20;
    private const int MinDurationMs = 100;
    private const int MaxDurationMs = 60_000;

    private readonly ConcurrencyLimit _measurements = new(max: 4, "measurements of hot keys");

    /// <summary><c>GET /v1/traffic</c>. It only reads counters, and names no keys.</summary>
    public async ValueTask<Problem?> TrafficAsync(RestCall call)
    {
        int durationMs = 1_000;
        if ((call.Query.Check("duration") ?? ReadDuration(call, ref durationMs)) is { } invalid)
        {
            return invalid;
        }

        var before = new TrafficSnapshot(requests, options.CommandTotals());
        if (await WaitAsync(call, durationMs) is not { } elapsedMs)
        {
            return Problem.Stopping;
        }

        TrafficBody body = new TrafficSnapshot(requests, options.CommandTotals())
            .Since(before, SlowCalls.NodeOf(cluster.Current), elapsedMs, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        await call.Response.WriteJsonAsync(200, body, RestJson.Readable.TrafficBody);
        return null;
    }

    /// <summary><c>GET /v1/hotkeys</c>. Keys are tracked only while such a request is open.</summary>
    public async ValueTask<Problem?> HotKeysAsync(RestCall call)
    {
        (int durationMs, int limit) = (5_000, DefaultKeys);
        if ((call.Query.Check("duration", "limit") ?? ReadDuration(call, ref durationMs)) is { } invalid)
        {
            return invalid;
        }

        if (call.Query.Text("limit") is { } text
            && !(int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit) && limit is >= 1 and <= MaxKeys))
        {
            return Problem.Of(FaultCode.BadRequest, $"'limit' must be between 1 and {MaxKeys}.");
        }

        return await _measurements.RunAsync(() => MeasureAsync(call, durationMs, limit));
    }

    private static Problem? ReadDuration(RestCall call, ref int durationMs)
    {
        if (call.Query.Text("duration") is not { } text)
        {
            return null;
        }

        if (!Durations.TryRead(text, out long ms) || ms is < MinDurationMs or > MaxDurationMs)
        {
            return Problem.Of(FaultCode.BadRequest, "'duration' must be between 100ms and 60s.");
        }

        durationMs = (int)ms;
        return null;
    }

    private async ValueTask<Problem?> MeasureAsync(RestCall call, int durationMs, int limit)
    {
        var viewer = new Viewer(call.Login, access);
        var analysis = new HotKeyAnalysis(routes, viewer);
        long? elapsedMs;
        options.Traffic.Add(analysis.Add);
        try
        {
            elapsedMs = await WaitAsync(call, durationMs);
        }
        finally
        {
            options.Traffic.Remove(analysis.Add);
        }

        if ((elapsedMs is null ? Problem.Stopping : viewer.CheckRights()) is { } problem)
        {
            return problem;
        }

        HotKeysBody body = analysis.Report(SlowCalls.NodeOf(cluster.Current), elapsedMs!.Value, limit);
        await call.Response.WriteJsonAsync(200, body, RestJson.Default.HotKeysBody);
        return null;
    }

    /// <summary>Returns the time that has really passed; null if the node is stopping.</summary>
    private async Task<long?> WaitAsync(RestCall call, int durationMs)
    {
        var clock = Stopwatch.StartNew();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted, stopping);
        await Task.Delay(durationMs, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        call.Aborted.ThrowIfCancellationRequested();
        return stopping.IsCancellationRequested ? null : clock.ElapsedMilliseconds;
    }
}
