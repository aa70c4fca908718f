using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Shell;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary><c>cluster update --partitions</c>: shows what a resize will do, and then starts it.</summary>
internal static class ClusterResize
{
    public static readonly Option<int?> Partitions = Switches.Parsed(
        "--partitions", "Number of partitions; the data moves while clients keep running", "n",
        Parsers.Between(1, SlotLayout.MaxPartitions), "a number from 1 to 1024");

    public static readonly Option<int?> MaxSlotBytes = Switches.Parsed(
        "--max-slot-bytes", "Also move slots up to this size, whose keys are unavailable meanwhile (default: 32MiB)", "size",
        Parsers.BytesUpTo(Limits.MaxBatchBytes), "a number of bytes up to 500MiB");

    public static readonly Option<bool> Yes = new("--yes") { Description = "Start a resize without asking for confirmation" };

    public static async Task RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        var change = new PlacementChange
        {
            Kind = PlacementChangeKind.Resize,
            Partitions = call.Flags.GetValue(Partitions),
            MaxSlotBytes = call.Flags.GetValue(MaxSlotBytes),
        };
        bool isDryRun = call.Flags.GetValue(PlacementOperation.DryRun);
        OperationInfo preview = await call.Client.ChangePlacementAsync(change with { IsDryRun = true }, cancellationToken);
        ResizeView plan = preview.Resize ?? throw new CommandFailedException("the cluster can't be resized until all nodes are upgraded");
        if (!call.Json)
        {
            SayAll(call, ResizeReport.DescribePlan(plan));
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
}
