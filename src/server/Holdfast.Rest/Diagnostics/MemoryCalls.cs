using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Backups;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Analyzes which keys use the memory. The analysis lasts as long as its request. Thread-safe.</summary>
internal sealed class MemoryCalls(
    IRequestGate gate, IRouteMap routes, IClusterViewSource cluster, GateCallPool calls, CancellationToken stopping)
{
    private const long DefaultSample = 100_000;
    private const long MinSample = 1_000;

    // The overhead that MEMORY USAGE adds to the name and value of each key. The partitions' counters leave it out.
    private const int KeyOverheadBytes = 62;

    // The analysis alternates between working and resting for this long.
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrencyLimit _analyses = new(max: 2, "memory analyses");

    /// <summary><c>GET /v1/memory</c>.</summary>
    public async ValueTask<Problem?> AnalyzeAsync(RestCall call)
    {
        bool streams = false;
        if ((call.Query.Check("sample", "progress") ?? call.Query.ReadFlag("progress", out streams)) is { } invalid)
        {
            return invalid;
        }

        if (ReadSample(call.Query.Text("sample")) is not { } sample)
        {
            return Problem.Of(FaultCode.BadRequest, $"'sample' must be 'all' or a number of keys, at least {MinSample}.");
        }

        Problem? problem = await _analyses.RunAsync(() => RunAsync(call, sample, streams));
        if (problem is not null && call.Response.HasStarted)
        {
            await LongWork.WriteAsync(call, LongWork.DescribeLate(problem, isWrite: false));
            return null;
        }

        return problem;
    }

    private static long? ReadSample(string? text) => text switch
    {
        null => DefaultSample,
        "all" => long.MaxValue,
        _ => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long keys) && keys >= MinSample ? keys : null,
    };

    private static Task WriteLineAsync(RestCall call, MemoryReportBody report)
    {
        if (!call.Response.HasStarted)
        {
            LongWork.Begin(call);
        }

        return LongWork.WriteAsync(call, JsonSerializer.SerializeToUtf8Bytes(report, RestJson.Default.MemoryReportBody));
    }

    private async ValueTask<Problem?> RunAsync(RestCall call, long sample, bool streams)
    {
        // These requests are the node's own, so they don't show up as hot keys. The viewer enforces the user's rights.
        var viewer = new Viewer(call.Login, calls.Access);
        using GateCall gateCall = calls.RentForFrontEnd();
        var retry = new LayoutRetry(gate);
        long keys = 0;
        for (int i = 0; viewer.ReadsAll && i < retry.Layout.Owners.Count; i++)
        {
            PartitionId partition = retry.Layout.Owners[i];
            var count = new Request { Operation = Operation.Count, Partition = partition, SlotVersion = retry.Layout.VersionOf(partition) };
            await gateCall.SendAsync(count, call.Aborted);
            if (gateCall.Reply.Fault == FaultCode.None)
            {
                keys += gateCall.Reply.Number;
            }
            else if (await retry.ShouldRetryAsync(gateCall.Reply.Fault, call.Aborted))
            {
                (i, keys) = (-1, 0);
            }
            else
            {
                return Problem.Of(gateCall.Reply.ToFault());
            }
        }

        long bytes = cluster.Current.Partitions.Sum(static partition => partition.Bytes) + (keys * KeyOverheadBytes);
        MemoryAnalysis analysis = viewer.ReadsAll
            ? new(bytes) { Spaces = [.. cluster.Current.Partitions.SelectMany(static partition => partition.Spaces)] }
            : new(totalBytes: null);
        IKeySampler sampler = viewer.ReadsAll
            ? new KeySampler(routes, keys, sample, Random.Shared)
            : new ReadableKeySampler(viewer, sample, Random.Shared);
        var scan = new MemoryScan(gateCall, retry, sampler, analysis);
        (Stopwatch working, Stopwatch reported) = (Stopwatch.StartNew(), Stopwatch.StartNew());
        while (!sampler.IsDone)
        {
            Problem? problem = stopping.IsCancellationRequested ? Problem.Stopping : await scan.StepAsync(call.Aborted);
            if ((problem ?? viewer.CheckRights()) is { } failure)
            {
                return failure;
            }

            if (streams && reported.Elapsed >= ReportInterval)
            {
                await WriteLineAsync(call, analysis.Report(sampler.TotalKeys, isComplete: false));
                reported.Restart();
            }

            if (working.Elapsed >= Slice)
            {
                await Task.Delay(Slice, call.Aborted);
                working.Restart();
            }
        }

        MemoryReportBody report = analysis.Report(sampler.TotalKeys, isComplete: true) with
        {
            Indexes = viewer.ReadsAll ? await IndexSizes.ReadAsync(gateCall, retry, call.Aborted) : null,
        };
        await (streams ? WriteLineAsync(call, report) : call.Response.WriteJsonAsync(200, report, RestJson.Default.MemoryReportBody));
        return null;
    }
}
