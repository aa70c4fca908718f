using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Standby;
using Holdfast.Rest.Standby;

namespace Holdfast.Cli.Commands;

/// <summary>A subcommand of <c>standby</c>.</summary>
internal abstract class StandbyCommand : ClientCommand
{
    protected StandbyCommand(CliHost host, string name, string description)
        : base(host, name, description) => Options.Add(Switches.Json);

    public static Command Of(CliHost host) => new("standby", "Follow a cluster at another site, and take over from it")
    {
        new StandbyFollowCommand(host),
        new StandbyStatusCommand(host),
        new StandbySwitchoverCommand(host),
        new StandbyPromoteCommand(host),
    };

    /// <summary>Prints the role as JSON if that is requested, or else the lines.</summary>
    protected static void Print(Invocation call, SiteBody site, params IEnumerable<string> lines)
    {
        foreach (string line in call.Json ? [JsonSerializer.Serialize(site, StandbyJson.Default.SiteBody)] : lines)
        {
            call.Say(line);
        }
    }

    protected abstract Task RunAsync(Invocation call, StandbyApi standby, CancellationToken cancellationToken);

    protected sealed override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        using var standby = new StandbyApi(ClientSettings.Options(call.Settings, patient: false));
        await RunAsync(call, standby, cancellationToken);
        return ExitStatus.Done;
    }
}

/// <summary><c>standby status</c></summary>
internal sealed class StandbyStatusCommand(CliHost host)
    : StandbyCommand(host, "status", "Show whether this cluster is a primary or a standby, and up to which time a standby has the data")
{
    protected override async Task RunAsync(Invocation call, StandbyApi standby, CancellationToken cancellationToken)
    {
        SiteBody site = await standby.ReadAsync(cancellationToken);
        Print(call, site, StandbyText.Describe(site));
    }
}

/// <summary><c>standby switchover</c></summary>
internal sealed class StandbySwitchoverCommand(CliHost host)
    : StandbyCommand(host, "switchover", "Swap the roles of this standby and its primary, without losing a write")
{
    protected override async Task RunAsync(Invocation call, StandbyApi standby, CancellationToken cancellationToken) => Print(
        call, await standby.SwitchOverAsync(cancellationToken),
        "this cluster is now the primary, with all writes of the former primary, which is now its standby",
        "point your clients at this cluster");
}
