using System.CommandLine;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Commands;

/// <summary>Has the cluster change something about a node, and waits for that if asked to.</summary>
internal sealed class NodeChangeCommand : ClientCommand
{
    private const string Done = "done";

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500);

    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Show which replicas would move, and change nothing" };
    private static readonly Option<bool> Wait = new("--wait") { Description = "Wait until the operation finishes" };

    private readonly PlacementChangeKind _kind;

    public NodeChangeCommand(CliHost host, string name, string description, PlacementChangeKind kind, Argument subject, params ReadOnlySpan<Option> options)
        : base(host, name, description)
    {
        _kind = kind;
        Arguments.Add(subject);
        foreach (Option option in options)
        {
            Options.Add(option);
        }

        Options.Add(DryRun);
        Options.Add(Wait);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        PlacementChange change = NodeCommands.Read(_kind, call.Flags) with { IsDryRun = call.Flags.GetValue(DryRun) };
        IReadOnlyList<NodeInfo> nodes = await call.Client.GetNodesAsync(cancellationToken);
        JoiningInfo? joining = (await call.Client.GetClusterAsync(cancellationToken)).Joining;
        OperationInfo operation = await call.Client.ChangePlacementAsync(change, cancellationToken);
        if (change.IsDryRun)
        {
            PrintPlan(call, operation, change);
            return ExitStatus.Done;
        }

        if (!call.Json && operation.State != Done)
        {
            Array.ForEach(NodeCommands.DescribeStart(change, operation.Node, nodes, joining).Split('\n'), call.Say);
            SayCopies(call, change);
        }

        if (call.Flags.GetValue(Wait))
        {
            await call.Host.Out.FlushAsync(cancellationToken);
            operation = await FinishAsync(call, operation, nodes, cancellationToken);
        }

        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(operation, NodeJson.Default.OperationInfo));
        }
        else if (operation.State == Done)
        {
            call.Say(NodeCommands.DescribeEnd(change.Kind, operation.Node));
        }
        else if (operation.Error is { } reason)
        {
            call.Say($"waiting: {reason}");
        }

        return ExitStatus.Done;
    }

    private static void SayCopies(Invocation call, PlacementChange change)
    {
        if (change.Replicas is { } copies)
        {
            call.Say(NodeCommands.DescribeCopies(copies));
        }
    }

    private static void PrintPlan(Invocation call, OperationInfo operation, PlacementChange change)
    {
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(operation, NodeJson.Default.OperationInfo));
            return;
        }

        call.Say($"replicas that would move: {operation.Plan.Count}; nothing was changed");
        SayCopies(call, change);
        if (operation.Plan.Count > 0)
        {
            Tables.Write(Tables.ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, Tables.OfMoves(operation.Plan));
        }
    }

    /// <summary>Waits for the end of an operation. All nodes are asked, since the one that was may be the one that leaves.</summary>
    private static async Task<OperationInfo> FinishAsync(
        Invocation call, OperationInfo operation, IReadOnlyList<NodeInfo> nodes, CancellationToken cancellationToken)
    {
        HoldfastClientOptions options = ClientSettings.Options(call.Settings, patient: false);
        IEnumerable<Endpoint> known = nodes.Where(node => node.State == "up").Select(node => Endpoint.Parse(node.Address));
        await using ClientLease lease = call.Host.Connect(options with { Endpoints = [.. options.Endpoints.Union(known)] });
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock);
        try
        {
            while (operation.State is "pending" or "running")
            {
                string why = operation.Error is { } reason ? $"; waiting: {reason}" : "";
                progress.Show($"{operation.Done} of {operation.Total} replicas have moved, {Units.Size(operation.Bytes)} to go{why}");
                await Task.Delay(LookPeriod, call.Host.Clock, cancellationToken);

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
