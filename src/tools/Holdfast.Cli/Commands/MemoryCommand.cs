using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.Backups;
using Holdfast.Cli.Diagnostics;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Rest.Diagnostics;

namespace Holdfast.Cli.Commands;

/// <summary><c>memory</c></summary>
internal sealed class MemoryCommand : ClientCommand
{
    private const int DefaultDepth = 2;
    private const long DefaultSample = 100_000;
    private const long MinSample = 1_000;

    // The node reports every second, so a longer silence means that it is gone.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);

    private static readonly Option<long?> Sample = Switches.Number<long>("--sample",
        $"About how many keys to measure, at least {MinSample} [default: {DefaultSample}]", "a number");

    private static readonly Option<bool> All = new("--all") { Description = "Measure every key instead of a sample" };

    private static readonly Option<int?> Depth = Switches.Number<int>("--depth",
        $"Number of prefix levels to print, 1 to 6 [default: {DefaultDepth}]", "a number");

    public MemoryCommand(CliHost host)
        : base(host, "memory", "Show which prefixes, types and keys use the memory")
    {
        Options.Add(Sample);
        Options.Add(All);
        Options.Add(Depth);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        int depth = call.Flags.GetValue(Depth) ?? DefaultDepth;
        string sample = (call.Flags.GetValue(All), call.Flags.GetValue(Sample)) switch
        {
            _ when depth is < 1 or > 6 => throw new UsageException("--depth must be between 1 and 6"),
            (true, not null) => throw new UsageException("use either --all or --sample"),
            (_, < MinSample) => throw new UsageException($"--sample must be at least {MinSample}"),
            (true, _) => "all",
            (_, var keys) => Tables.Number(keys ?? DefaultSample),
        };
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock);
        MemoryReportBody? last = null;
        try
        {
            await AnalyzeAsync(ClientSettings.Options(call.Settings, patient: false), sample, Take, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested && last is not null)
        {
            // Ctrl-C stops the analysis, and prints what it has found so far.
        }
        finally
        {
            progress.Clear();
        }

        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(last!, DiagnosticJson.Default.MemoryReportBody));
        }
        else
        {
            MemoryText.Write(call.Host, last!, depth);
        }

        return last!.Complete ? ExitStatus.Done : ExitStatus.Failed;

        void Take(MemoryReportBody report)
        {
            last = report;
            progress.Show($"{report.Progress * 100:0}% done, {report.MeasuredKeys:N0} keys measured");
        }
    }

    private static async Task AnalyzeAsync(
        HoldfastClientOptions options, string sample, Action<MemoryReportBody> take, CancellationToken cancellationToken)
    {
        using HttpClient http = NodeHttp.Open(options);
        string reason = "the response ended early";
        try
        {
            using HttpResponseMessage response = await FirstNode
                .CallAsync(http, options, HttpMethod.Get, $"/v1/memory?progress=true&sample={sample}", [], cancellationToken)
                .WaitAsync(options.ConnectTimeout + Silence, options.Clock, cancellationToken);
            using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
            while (await lines.ReadLineAsync(cancellationToken).AsTask().WaitAsync(Silence, options.Clock, cancellationToken) is { } line)
            {
                if (JsonSerializer.Deserialize(line, BackupJson.Default.FailureLine)!.Error is { } error)
                {
                    throw new CommandFailedException($"{error.Code}: {error.Detail}", ExitStatus.Refused);
                }

                MemoryReportBody report = JsonSerializer.Deserialize(line, DiagnosticJson.Default.MemoryReportBody)!;
                take(report);
                if (report.Complete)
                {
                    return;
                }
            }
        }
        catch (Exception lost) when (lost is IOException or TimeoutException or HttpRequestException or JsonException)
        {
            reason = lost.Message;
        }

        throw new CommandFailedException($"lost the connection to the node that ran the analysis: {reason}", ExitStatus.Refused);
    }
}
