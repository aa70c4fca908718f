using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;

namespace Holdfast.Cli.Commands;

/// <summary><c>cluster update</c></summary>
internal sealed class ClusterUpdateCommand : ClientCommand
{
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

    public ClusterUpdateCommand(CliHost host)
        : base(host, "update", "Change the cluster's name, label, leader placement, pipeline order or limit for values")
    {
        Options.Add(ClusterName);
        Options.Add(Label);
        Options.Add(Leaders);
        Options.Add(PipelineOrder);
        Options.Add(MaxValueBytes);
        Validators.Add(result =>
        {
            if (new Option[] { ClusterName, Label, Leaders, PipelineOrder, MaxValueBytes }.All(option => result.GetResult(option) is null))
            {
                result.AddError("nothing to change: add --name, --label, --leaders, --pipeline-order or --max-value-bytes");
            }
        });
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        var change = new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = call.Flags.GetValue(ClusterName), Label = call.Flags.GetValue(Label) };
        if ((change.Name ?? change.Label) is not null)
        {
            await call.Client.ChangePlacementAsync(change, cancellationToken);
        }

        if (call.Flags.GetValue(Leaders) is { } mode)
        {
            change = new PlacementChange { Kind = PlacementChangeKind.PlaceLeaders, Leaders = Enum.Parse<LeaderMode>(mode, true) };
            await call.Client.ChangePlacementAsync(change, cancellationToken);
        }

        if (call.Flags.GetValue(PipelineOrder) is { } order)
        {
            await call.Client.SetClusterSettingAsync(SharedSettings.PipelineOrder, order.ToLowerInvariant(), cancellationToken);
        }

        if (call.Flags.GetValue(MaxValueBytes) is { } maxBytes)
        {
            change = new PlacementChange { Kind = PlacementChangeKind.RaiseValueLimit, MaxValueBytes = maxBytes };
            await call.Client.ChangePlacementAsync(change, cancellationToken);
        }

        call.Say("cluster updated");
        return ExitStatus.Done;
    }
}
