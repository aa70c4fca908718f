using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Client;

namespace Holdfast.Cli.Commands;

/// <summary>Has the cluster change something about a node, and waits for that if asked to.</summary>
internal sealed class NodeChangeCommand : ClientCommand
{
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

        Options.Add(PlacementOperation.DryRun);
        Options.Add(PlacementOperation.Wait);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        PlacementChange change = NodeCommands.Read(_kind, call.Flags) with { IsDryRun = call.Flags.GetValue(PlacementOperation.DryRun) };
        IReadOnlyList<NodeInfo> nodes = await call.Client.GetNodesAsync(cancellationToken);
        ClusterInfo cluster = await call.Client.GetClusterAsync(cancellationToken);
        OperationInfo operation = await call.Client.ChangePlacementAsync(change, cancellationToken);
        string? effect = (operation.Replicas ?? change.Replicas) is { } count && (change.Replicas is not null || count != cluster.Replicas)
            ? PlacementOperation.DescribeReplicas(count)
            : null;
        if (change.IsDryRun)
        {
            PlacementOperation.PrintPlan(call, operation, effect);
            return ExitStatus.Done;
        }

        if (!call.Json && operation.State != PlacementOperation.Done)
        {
            Array.ForEach(NodeCommands.DescribeStart(change, operation.Node, nodes, cluster.Joining).Split('\n'), call.Say);
            if (effect is not null)
            {
                call.Say(effect);
            }
        }

        string whenDone = NodeCommands.DescribeEnd(change.Kind, operation.Node);
        await PlacementOperation.ReportAsync(call, operation, nodes, whenDone, cancellationToken);
        return ExitStatus.Done;
    }
}
