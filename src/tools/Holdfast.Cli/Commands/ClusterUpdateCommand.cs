using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary><c>cluster update</c></summary>
internal sealed class ClusterUpdateCommand : ClientCommand
{
    public const string Updated = "cluster updated";

    private static readonly Option<string?> ClusterName = new("--name")
    {
        Description = "Display name of the cluster; \"\" removes it",
        HelpName = "name",
    };

    private static readonly Option<string?> Label = new("--label")
    {
        Description = "Purpose of the cluster, such as production; \"\" removes it",
        HelpName = "label",
    };

    private static readonly Option<string?> Leaders = new Option<string?>("--leaders")
    {
        Description = "Placement of partition leaders: spread (over all nodes), together (on one node), "
            + "or auto (on one node while that makes the traffic cheaper, otherwise over all nodes)",
        HelpName = "mode",
    }.OneOf("auto", "spread", "together");

    private static readonly Option<string?> PipelineOrder = new Option<string?>("--pipeline-order")
    {
        Description = "Which pipelined Redis commands keep their order: strict (all of them), "
            + "or partition (those in one partition, which is faster)",
        HelpName = "order",
    }.OneOf(SharedSettings.PartitionOrder, SharedSettings.StrictOrder);

    private static readonly Option<int?> MaxValueBytes = Switches.Parsed(
        "--max-value-bytes", "Maximum size of a value; can only be raised, up to 64MiB", "size",
        Parsers.BytesUpTo(Limits.DefaultMaxValueBytes), "a number of bytes up to 64MiB");

    private static readonly Option<int?> Replicas = Switches.Parsed<int>(
        "--replicas", "Number of replicas per partition, as far as the nodes allow; must be odd", "n",
        Parsers.Odd, "an odd number from 1 to 99");

    /// <summary>The options that move data, in one operation with a preview and progress.</summary>
    private static readonly Option[] Layout = [ClusterResize.Partitions, Replicas];

    /// <summary>The options that take effect immediately.</summary>
    private static readonly Option[] Immediate = [ClusterName, Label, Leaders, PipelineOrder, MaxValueBytes];

    public ClusterUpdateCommand(CliHost host)
        : base(host, "update", "Change the cluster's partitions, replicas, name, label, leader placement, pipeline order or value limit")
    {
        Option[] ofOperation = [PlacementOperation.DryRun, PlacementOperation.Wait, Switches.Json];
        Option[] ofResize = [ClusterResize.MaxSlotBytes, ClusterResize.Yes];
        foreach (Option option in Layout.Concat(Immediate).Concat(ofResize).Concat(ofOperation))
        {
            Options.Add(option);
        }

        Validators.Add(result =>
        {
            if (Given(Layout) is null && Given(Immediate) is null)
            {
                result.AddError(
                    "nothing to change: add --partitions, --replicas, --name, --label, --leaders, --pipeline-order or --max-value-bytes");
            }
            else if (Array.TrueForAll(Layout, option => Given([option]) is not null))
            {
                result.AddError("change --partitions and --replicas with separate commands");
            }
            else if (Given([ClusterResize.Partitions]) is null && Given(ofResize) is { } stray)
            {
                result.AddError($"{stray.Name} needs --partitions");
            }
            else if (Given(Layout) is null && Given(ofOperation) is { } unused)
            {
                result.AddError($"{unused.Name} needs --partitions or --replicas");
            }
            else if (Given([PlacementOperation.DryRun]) is not null && Given(Immediate) is { } other)
            {
                result.AddError($"--dry-run can't be combined with {other.Name}");
            }

            Option? Given(Option[] options) => Array.Find(options, option => result.GetResult(option) is { Implicit: false });
        });
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        await ChangeSettingsAsync(call, cancellationToken);
        if (call.Flags.GetValue(ClusterResize.Partitions) is { } partitions)
        {
            await ClusterResize.RunAsync(call, partitions, cancellationToken);
        }
        else if (call.Flags.GetValue(Replicas) is { } replicas)
        {
            var change = new PlacementChange { Kind = PlacementChangeKind.ChangeReplicas, Replicas = replicas };
            await ChangeReplicasAsync(call, change with { IsDryRun = call.Flags.GetValue(PlacementOperation.DryRun) }, cancellationToken);
        }
        else
        {
            call.Say(Updated);
        }

        return ExitStatus.Done;
    }

    private static async Task ChangeReplicasAsync(Invocation call, PlacementChange change, CancellationToken cancellationToken)
    {
        IReadOnlyList<NodeInfo> nodes = await call.Client.GetNodesAsync(cancellationToken);
        OperationInfo operation = await call.Client.ChangePlacementAsync(change, cancellationToken);
        string effect = DescribeReplicas(change, operation);
        if (change.IsDryRun)
        {
            PlacementOperation.PrintPlan(call, operation, effect);
            return;
        }

        if (!call.Json)
        {
            call.Say(effect);
            if (operation.State != PlacementOperation.Done)
            {
                call.Say($"replicas to add or drop: {operation.Total - operation.Done}; "
                    + $"'{ProgramName.Typed} partition moves' shows the progress");
            }
        }

        await PlacementOperation.ReportAsync(call, operation, nodes, Updated, cancellationToken);
    }

    private static string DescribeReplicas(PlacementChange change, OperationInfo operation)
    {
        int wanted = change.Replicas!.Value;
        int possible = operation.Replicas ?? wanted;
        return PlacementOperation.DescribeReplicas(possible)
            + (possible < wanted ? $"; the number rises to {wanted} as nodes are added" : "");
    }

    private static async Task ChangeSettingsAsync(Invocation call, CancellationToken cancellationToken)
    {
        (string? name, string? label) = (call.Flags.GetValue(ClusterName), call.Flags.GetValue(Label));
        if ((name ?? label) is not null)
        {
            var change = new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = name, Label = label };
            await call.Client.ChangePlacementAsync(change, cancellationToken);
        }

        if (call.Flags.GetValue(Leaders) is { } mode)
        {
            var change = new PlacementChange { Kind = PlacementChangeKind.PlaceLeaders, Leaders = Enum.Parse<LeaderMode>(mode, true) };
            await call.Client.ChangePlacementAsync(change, cancellationToken);
        }

        if (call.Flags.GetValue(PipelineOrder) is { } order)
        {
            await call.Client.SetClusterSettingAsync(SharedSettings.PipelineOrder, order.ToLowerInvariant(), cancellationToken);
        }

        if (call.Flags.GetValue(MaxValueBytes) is { } maxBytes)
        {
            var change = new PlacementChange { Kind = PlacementChangeKind.RaiseValueLimit, MaxValueBytes = maxBytes };
            await call.Client.ChangePlacementAsync(change, cancellationToken);
        }
    }
}
