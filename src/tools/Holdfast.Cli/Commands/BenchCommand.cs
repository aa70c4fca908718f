using System.Text;
using System.Text.Json;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Disk;
using Holdfast.Primitives;
using Holdfast.Server;
using Holdfast.Workbench;
using Holdfast.Workbench.Bench;
using Holdfast.Workbench.Bench.Connections;
using Holdfast.Workbench.Bench.Pacing;
using Holdfast.Workbench.Bench.Reporting;
using Holdfast.Workbench.Bench.Running;

namespace Holdfast.Cli.Commands;

/// <summary><c>bench</c></summary>
internal sealed class BenchCommand : ClientCommand
{
    public BenchCommand(CliHost host)
        : base(host, "bench", "Measure the throughput and latency of a cluster")
    {
        Options.Add(Switches.Json);
        foreach (Setting setting in BenchSettings.All)
        {
            Options.Add(setting.CreateFlag());
        }
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        BenchPlan plan = BenchSettings.Plan(call.Settings);
        string? path = BenchSettings.Report.In(call.Settings);
        if (plan.Protocol == BenchProtocol.Resp && ClientSettings.Options(call.Settings, patient: false) is { Secret: not null, User: null })
        {
            throw new UsageException("the Redis protocol needs a user name to log in: add --user, or use --protocol native or http");
        }

        using var clock = new PreciseClock();
        await using var run = new BenchRun(plan, clock, number => Connect(call, plan, clock, number));
        try
        {
            await run.ProbeAsync();
            await LoadAsync(call, run, cancellationToken);
        }
        catch (WorkbenchException exception)
        {
            string advice = exception.Failure == WorkbenchFailure.Unreachable
                ? $"start a cluster with '{ProgramName.Typed} dev', or give another address with --endpoint"
                : $"see '{ProgramName.Typed} status'";
            throw new CommandFailedException($"{exception.Message}; {advice}", ExitStatus.Of(exception));
        }

        BenchResult measured = await MeasureAsync(call, run, cancellationToken);
        BenchReport report = BenchReport.Of(plan, measured);
        if (path is not null)
        {
            await using AtomicFile file = AtomicFile.Create(path, keepsPermissions: true);
            byte[] image = Encoding.UTF8.GetBytes(SvgReport.Of(report, measured.Results.All).ToString());
            await file.Stream.WriteAsync(image, CancellationToken.None);
            file.Commit();
        }

        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(report, BenchJson.Default.BenchReport));
        }
        else
        {
            TextReport.Print(report, plan, call.Host.Out);
        }

        return report.Failed == 0 ? ExitStatus.Done : throw new CommandFailedException(
            $"{Plural.Of(report.Failed, "operation")} failed, most often with {report.Errors[0].Code}: "
                    + $"{report.Errors[0].Example}; see '{ProgramName.Typed} status'");
    }

    /// <summary>Connections spread over the endpoints; each goes on to the next when it loses its own.</summary>
    private static IBenchConnection Connect(Invocation call, BenchPlan plan, PreciseClock clock, int number)
    {
        HoldfastClientOptions options = ClientSettings.Options(call.Settings, patient: false) with { Endpoints = plan.Endpoints };
        options = options.StartingAt(number);
        return plan.Protocol switch
        {
            BenchProtocol.Http => new HttpBenchConnection(options),
            BenchProtocol.Native => new NativeBenchConnection(call.Host.Connect(options).Client),
            _ => new RespBenchConnection(options, plan.Pipeline, clock),
        };
    }

    private static async Task LoadAsync(Invocation call, BenchRun run, CancellationToken cancellationToken)
    {
        if (!await run.NeedsLoadAsync())
        {
            return;
        }

        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock, "keys loaded");
        try
        {
            await run.LoadAsync(progress.Show, cancellationToken);
        }
        finally
        {
            progress.Clear();
        }
    }

    private static async Task<BenchResult> MeasureAsync(Invocation call, BenchRun run, CancellationToken cancellationToken)
    {
        using var over = new CancellationTokenSource();
        Task live = new BenchProgress(run, call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock).RunAsync(over.Token);
        try
        {
            return await run.MeasureAsync(cancellationToken);
        }
        finally
        {
            await over.CancelAsync();
            await live;
        }
    }
}
