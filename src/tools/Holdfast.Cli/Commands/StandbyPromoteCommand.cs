using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Shell;
using Holdfast.Cli.Standby;
using Holdfast.Rest.Standby;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary><c>standby promote</c></summary>
internal sealed class StandbyPromoteCommand : StandbyCommand
{
    /// <summary>A standby with a larger lag may have lost its primary without having noticed it yet.</summary>
    private const long MaxLiveLagMs = 1_500;

    private static readonly Option<bool> Yes = new("--yes") { Description = "Do not ask for confirmation" };

    private static readonly Option<bool> Detach = new("--detach")
    {
        Description = "Leave the former primary writable, instead of making it a standby once it can be reached",
    };

    private static readonly Option<bool> AcceptIncomplete = new("--accept-incomplete")
    {
        Description = "Promote even in the middle of a full copy, with whatever data has arrived",
    };

    public StandbyPromoteCommand(CliHost host)
        : base(host, "promote", "Make this standby a primary after its primary is lost. Writes that have not arrived are lost.")
    {
        Options.Add(Yes);
        Options.Add(Detach);
        Options.Add(AcceptIncomplete);
    }

    protected override async Task RunAsync(Invocation call, StandbyApi standby, CancellationToken cancellationToken)
    {
        var how = new PromoteBody(call.Flags.GetValue(Detach), call.Flags.GetValue(AcceptIncomplete));
        SiteBody before = await standby.ReadAsync(cancellationToken);
        if (before.Standby is not { } status)
        {
            SiteBody detached = how.Detach == true && before.Unnotified is not null
                ? await standby.PromoteAsync(how, cancellationToken)
                : throw new CommandFailedException("this cluster is not a standby");
            Print(call, detached, $"this cluster no longer tries to make {before.Unnotified} its standby");
            return;
        }

        await ConfirmAsync(call, before, cancellationToken);
        SiteBody site = await standby.PromoteAsync(how, cancellationToken);
        string data = site.TookOver is { } takeover ? ", " + StandbyText.DescribeData(takeover) : "";
        Print(
            call, site, $"this cluster is now the primary{data}",
            how.Detach == true ? $"the former primary at {status.Primary} is left as it is, and accepts writes if it is running"
                : $"the former primary at {status.Primary} accepts writes until this cluster reaches it, so keep clients away from it",
            "point your clients at this cluster");
    }

    private static async Task ConfirmAsync(Invocation call, SiteBody site, CancellationToken cancellationToken)
    {
        StandbyView status = site.Standby!;
        TextWriter output = call.Json ? call.Host.Error : call.Host.Out;
        await output.WriteLineAsync(
            $"this cluster is a standby of {status.Primary}; {StandbyText.DescribeData(site)}", cancellationToken);
        await output.FlushAsync(cancellationToken);
        if (status is { State: StandbyState.Following, LagMs: <= MaxLiveLagMs } && !call.Flags.GetValue(Detach))
        {
            await call.Host.Error.WriteLineAsync(
                $"warning: the primary replied moments ago; if it is up, '{ProgramName.Typed} standby switchover' loses no write",
                cancellationToken);
            await call.Host.Error.FlushAsync(cancellationToken);
        }

        if (!call.Flags.GetValue(Yes))
        {
            ITerminal terminal = call.Host.Terminal
                ?? throw new UsageException("a promotion loses the writes that only the primary has: add --yes to confirm");
            if (!terminal.Confirm("Promote it, and lose the writes that only the primary has?"))
            {
                throw new CommandFailedException("nothing was changed");
            }
        }
    }
}
