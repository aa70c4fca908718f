using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;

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
            + "or auto (on one node while many requests span partitions, otherwise over all nodes)",
        HelpName = "mode",
    }.OneOf("auto", "spread", "together");

    public ClusterUpdateCommand(CliHost host)
        : base(host, "update", "Change the cluster's name, label or leader placement")
    {
        Options.Add(ClusterName);
        Options.Add(Label);
        Options.Add(Leaders);
        Validators.Add(result =>
        {
            if (result.GetResult(ClusterName) is null && result.GetResult(Label) is null && result.GetResult(Leaders) is null)
            {
                result.AddError("nothing to change: add --name, --label or --leaders");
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

        call.Say("cluster updated");
        return ExitStatus.Done;
    }
}
