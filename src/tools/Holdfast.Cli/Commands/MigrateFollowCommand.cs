using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Standby;
using Holdfast.Client;
using Holdfast.Transfer.Migrate.Following;

namespace Holdfast.Cli.Commands;

/// <summary><c>migrate follow SERVER</c></summary>
internal sealed class MigrateFollowCommand : ClientCommand
{
    private static readonly Option<bool> Replace = new("--replace") { Description = "Delete the cluster's existing keys before copying" };

    public MigrateFollowCommand(CliHost host)
        : base(
            host, "follow",
            "Copy all keys from Redis or another Holdfast cluster (holdfast://HOST:PORT), then replicate changes "
            + "until you run 'migrate switch'",
            patient: true)
    {
        OldServer.AddTo(this);
        Options.Add(Replace);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        HoldfastClientOptions options =
            await SecretOwner.AddToAsync(ClientSettings.Options(call.Settings, patient: true), cancellationToken);
        var progress = new ConsoleProgress(call.Host);
        bool replace = call.Flags.GetValue(Replace);
        if (OldServer.HoldfastIn(call, options) is { } other)
        {
            if (other.ClientCertificates is not null)
            {
                progress.Log("the nodes connect to the old cluster themselves, so they present their own certificates there");
            }

            using var standby = new StandbyApi(options);
            await new ClusterFollow(call.Host.Clock, call.Client, standby, progress)
                .RunAsync(StandbyLink.To(other) with { Tls = other.UseTls }, replace, cancellationToken);
            return ExitStatus.Done;
        }

        await using var follower = new RedisFollower(call.Host.Clock, call.Client, options, OldServer.AddressIn(call), progress);
        await follower.RunAsync(replace, cancellationToken);
        return ExitStatus.Done;
    }
}
