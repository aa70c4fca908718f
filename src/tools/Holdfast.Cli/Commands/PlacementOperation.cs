using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Commands;

/// <summary>The preview, progress and result of an operation that moves data. Node and cluster commands share them.</summary>
internal static class PlacementOperation
{
    public const string Done = "done";

    public static readonly Option<bool> DryRun = new("--dry-run") { Description = "Show what would move, and change nothing" };
    public static readonly Option<bool> Wait = new("--wait") { Description = "Wait until the operation finishes" };

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LogPeriod = TimeSpan.FromSeconds(10);

    /// <summary>Prints the result of a dry run, with a line on what the change would mean.</summary>
    public static void PrintPlan(Invocation call, OperationInfo operation, string? effect)
    {
        if (call.Json)
        {
            PrintJson(call, operation);
            return;
        }

        call.Say($"replicas that would move: {operation.Plan.Count}; nothing was changed");
        if (effect is not null)
        {
            call.Say(effect);
        }

        if (operation.Plan.Count > 0)
        {
            Tables.Write(Tables.ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, Tables.OfMoves(operation.Plan));
        }
    }

    public static void PrintJson(Invocation call, OperationInfo operation) =>
        call.Say(JsonSerializer.Serialize(operation, NodeJson.Default.OperationInfo));

    /// <summary>Waits for a started operation if <c>--wait</c> is given, and prints and returns its state.</summary>
    public static async Task<OperationInfo> ReportAsync(
        Invocation call, OperationInfo operation, IReadOnlyList<NodeInfo> nodes, string whenDone, CancellationToken cancellationToken)
    {
        if (call.Flags.GetValue(Wait))
        {
            await call.Host.Out.FlushAsync(cancellationToken);
            operation = await FinishAsync(call, operation, nodes, cancellationToken);
        }

        if (call.Json)
        {
            PrintJson(call, operation);
        }
        else if (operation.State == Done)
        {
            call.Say(whenDone);
        }
        else if (operation.Error is { } reason)
        {
            call.Say($"waiting: {reason}");
        }

        return operation;
    }

    /// <summary>Describes the failures that a number of replicas tolerates.</summary>
    public static string DescribeReplicas(int replicas) => replicas switch
    {
        1 => "each partition will have 1 replica: keys are unavailable while their node is down, "
            + "and are lost permanently if that node's disk fails",
        2 => "each partition will have 2 replicas: the data survives the loss of one disk, but is unavailable while either node is down",
        _ => $"each partition will have {replicas} replicas: {(replicas < 5 ? "one" : $"{(replicas - 1) / 2}")} of them "
            + "can be down or lost, and the partition stays available",
    };

    /// <summary>Waits for the end of an operation. It polls all nodes, because the endpoint may be the one that leaves.</summary>
    private static async Task<OperationInfo> FinishAsync(
        Invocation call, OperationInfo operation, IReadOnlyList<NodeInfo> nodes, CancellationToken cancellationToken)
    {
        HoldfastClientOptions options = ClientSettings.Options(call.Settings, patient: false);
        IEnumerable<Endpoint> known = nodes.Where(node => node.State == "up").Select(node => Endpoint.Parse(node.Address));
        await using ClientLease lease = call.Host.Connect(options with { Endpoints = [.. options.Endpoints.Union(known)] });
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock) { LogPeriod = LogPeriod };
        try
        {
            while (operation.State is "pending" or "running")
            {
                string why = operation.Error is { } reason ? $"; waiting: {reason}" : "";
                progress.Show(operation.Resize is { } resize
                    ? ResizeReport.DescribeProgress(resize)
                    : $"{operation.Done} of {operation.Total} replicas have moved, {Units.Size(operation.Bytes)} to go{why}");
                await Task.Delay(PollPeriod, call.Host.Clock, cancellationToken);

                // The node that answers may not know of it yet.
                IReadOnlyList<OperationInfo> operations = await lease.Client.GetOperationsAsync(cancellationToken);
                operation = operations.FirstOrDefault(other => other.Id == operation.Id) ?? operation;
            }
        }
        finally
        {
            progress.Clear();
        }

        return operation.State == Done
            ? operation
            : throw new CommandFailedException(
                operation.State == "cancelled"
                    ? "the operation was cancelled" : $"the operation failed: {operation.Error}", ExitStatus.Refused);
    }
}
