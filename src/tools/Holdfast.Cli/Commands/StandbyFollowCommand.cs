using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Standby;
using Holdfast.Client;
using Holdfast.Rest.Standby;
using Holdfast.Server;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Commands;

/// <summary><c>standby follow PRIMARY</c></summary>
internal sealed class StandbyFollowCommand : StandbyCommand
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    /// <summary>A node's status can be a second old, so it may at first show the failure of the previous link.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(5);

    private static readonly Argument<string> Primary = new("primary")
    {
        Description = "Address of the primary: holdfast://[USER[:SECRET]@]HOST:PORT[,HOST:PORT...]. "
            + $"{OldServer.SecretVariable} can hold the secret instead.",
    };

    private static readonly Option<bool> Replace = new("--replace")
    {
        Description = "Discard this cluster's data, including writes that the primary doesn't have",
    };

    private static readonly Option<string?> Ca = new("--primary-ca")
    {
        Description = "CA certificates (PEM) for verifying the primary [default: the nodes' --tls-ca, or the system's trusted CAs]",
        HelpName = "file",
    };

    private static readonly Option<string?> Tls = new Option<string?>("--primary-tls")
    {
        Description = "Whether the link uses TLS [default: yes, unless the primary is on localhost and there is no --primary-ca]",
        HelpName = "yes|no",
    }.OneOf("yes", "no");

    private static readonly Option<string?> Self = new("--self")
    {
        Description = "Endpoints at which the primary reaches this cluster after a takeover [default: the addresses of its nodes]",
        HelpName = "host:port,...",
    };

    public StandbyFollowCommand(CliHost host)
        : base(host, "follow", "Make this cluster a read-only standby of another. The primary's users replace this cluster's.")
    {
        Arguments.Add(Primary);
        foreach (Option option in (Option[])[Replace, Ca, Tls, Self])
        {
            Options.Add(option);
        }
    }

    protected override async Task RunAsync(Invocation call, StandbyApi standby, CancellationToken cancellationToken)
    {
        SiteBody site = await standby.FollowAsync(ReadLink(call), cancellationToken);
        site = await AwaitStartAsync(call.Host.Clock, standby, site, cancellationToken);
        Print(
            call, site, $"this cluster is now a standby of {site.Standby?.Primary}, and refuses writes",
            "the primary's users replace this cluster's, so log in here as you do at the primary",
            $"'{ProgramName.Typed} standby status' shows the progress of the copy, and then the lag");
        if (site.Standby is { Problem: { } problem })
        {
            throw new CommandFailedException($"the standby gets no changes, and keeps retrying: {problem}", ExitStatus.Refused);
        }
    }

    private static FollowBody ReadLink(Invocation call)
    {
        ParseResult flags = call.Flags;
        string address = flags.GetRequiredValue(Primary);
        if (!HoldfastAddress.Is(address))
        {
            throw new UsageException("the primary's address must have the form holdfast://[USER[:SECRET]@]HOST:PORT[,HOST:PORT...]");
        }

        if (flags.GetValue(Tls) == "no" && flags.GetValue(Ca) is not null)
        {
            throw new UsageException("--primary-ca and --primary-tls no cannot be used together");
        }

        try
        {
            var options = new HoldfastClientOptions { AuthorityFile = flags.GetValue(Ca) };
            return StandbyLink.To(HoldfastAddress.Parse(address, call.Host.Variable(OldServer.SecretVariable), options)) with
            {
                Tls = flags.GetValue(Tls) is { } word ? word == "yes" : null,
                Self = flags.GetValue(Self) is { } own ? [.. Endpoint.ParseList(own).Select(static one => one.ToString())] : null,
                Replace = flags.GetValue(Replace),
            };
        }
        catch (FormatException wrong)
        {
            throw new UsageException(wrong.Message);
        }
    }

    /// <summary>The status once data arrives, or the last one that could be read.</summary>
    private static async Task<SiteBody> AwaitStartAsync(
        TimeProvider clock, StandbyApi standby, SiteBody site, CancellationToken cancellationToken)
    {
        long began = clock.GetTimestamp();
        try
        {
            while (site.Standby is { State: not (StandbyState.Copying or StandbyState.Following) } or { Problem: not null }
                && clock.GetElapsedTime(began) < StartTimeout)
            {
                await Task.Delay(Poll, clock, cancellationToken);
                site = await standby.ReadAsync(cancellationToken);
            }

            return site;
        }
        catch (HoldfastException)
        {
            // Usually the primary's users have arrived, and this login is not among them.
            return site with { Standby = site.Standby! with { State = StandbyState.Connecting, Problem = null } };
        }
    }
}
