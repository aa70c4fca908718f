using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Shell;
using Holdfast.Client;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary><c>cluster update --partitions</c>: shows what a resize will do, and then starts it.</summary>
internal static class ClusterResize
{
    public static readonly Option<Wanted?> Partitions = Switches.Parsed<Wanted>(
        "--partitions", "Number of partitions, or auto to follow the number of nodes; the data moves while clients keep running", "n",
        TryParse, Parsers.ExpectedPartitions);

    public static readonly Option<int?> MaxSlotBytes = Switches.Parsed(
        "--max-slot-bytes", "Also move slots up to this size, whose keys are unavailable meanwhile (default: up to 32MiB)", "size",
        Parsers.BytesUpTo(Limits.MaxBatchBytes), "a number of bytes up to 500MiB");

    public static readonly Option<bool> Yes = new("--yes") { Description = "Start a resize without asking for confirmation" };

    public static async Task RunAsync(Invocation call, Wanted wanted, CancellationToken cancellationToken)
    {
        var change = new PlacementChange
        {
            Kind = PlacementChangeKind.Resize,
            Partitions = wanted.Count,
            IsAuto = wanted.Count is null,
            MaxSlotBytes = call.Flags.GetValue(MaxSlotBytes),
        };
        bool isDryRun = call.Flags.GetValue(PlacementOperation.DryRun);
        OperationInfo preview = await call.Client.ChangePlacementAsync(change with { IsDryRun = true }, cancellationToken);
        ResizeView plan = preview.Resize ?? throw new CommandFailedException("the cluster can't be resized until all nodes are upgraded");
        if (!call.Json)
        {
            SayAll(call, ResizeReport.DescribePlan(plan));
            call.Say(change.IsAuto
                ? "the cluster will split by itself when it gets more nodes"
                : "the number will stay pinned until you choose --partitions auto");
        }
        else if (isDryRun)
        {
            PlacementOperation.PrintJson(call, preview);
        }

        if (plan.Refusal is { } refusal)
        {
            throw new CommandFailedException(refusal, ExitStatus.Refused);
        }

        if (!isDryRun)
        {
            await ConfirmAsync(call, plan, cancellationToken);
            await StartAsync(call, change, cancellationToken);
        }
        else if (!call.Json)
        {
            call.Say("nothing was changed");
        }
    }

    /// <summary>Only a terminal is prompted, so that scripts need no flag.</summary>
    private static async Task ConfirmAsync(Invocation call, ResizeView plan, CancellationToken cancellationToken)
    {
        await call.Host.Out.FlushAsync(cancellationToken);
        if (plan.SlotsLeft > 0 && !call.Flags.GetValue(Yes) && call.Host.Terminal?.Confirm("Resize the cluster?") == false)
        {
            throw new CommandFailedException("nothing was changed");
        }
    }

    private static async Task StartAsync(Invocation call, PlacementChange change, CancellationToken cancellationToken)
    {
        IReadOnlyList<NodeInfo> nodes = await call.Client.GetNodesAsync(cancellationToken);
        OperationInfo operation = await call.Client.ChangePlacementAsync(change, cancellationToken);
        if (!call.Json && operation.State != PlacementOperation.Done)
        {
            call.Say($"the resize has started; '{ProgramName.Typed} status' shows its progress, "
                + $"and '{ProgramName.Typed} partition moves --pause' pauses it");
        }

        operation = await PlacementOperation.ReportAsync(call, operation, nodes, ClusterUpdateCommand.Updated, cancellationToken);
        if (!call.Json && operation is { State: PlacementOperation.Done, Resize: { } finished })
        {
            SayAll(call, ResizeReport.DescribeState(finished));
        }
    }

    private static void SayAll(Invocation call, IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            call.Say(line);
        }
    }

    private static bool TryParse(string text, out Wanted value)
    {
        bool isValid = Parsers.Partitions(text, out int? count);
        value = new Wanted(count);
        return isValid;
    }

    /// <summary>The value of <c>--partitions</c>.</summary>
    /// <param name="Count">The number; null for <c>auto</c>.</param>
    internal readonly record struct Wanted(int? Count);
}
