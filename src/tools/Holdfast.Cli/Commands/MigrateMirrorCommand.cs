using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Standby;
using Holdfast.Client;
using Holdfast.RedisClient;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Commands;

/// <summary><c>migrate mirror SERVER</c></summary>
internal sealed class MigrateMirrorCommand : ClientCommand
{
    public MigrateMirrorCommand(CliHost host)
        : base(host, "mirror",
            "After 'migrate switch', replicate changes back to the old Redis server so that you can roll back", patient: true)
    {
        OldServer.AddTo(this);
        Options.Add(AcceptLoss.Flag);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        RedisAddress server = OldServer.AddressIn(call);
        if (server.Database != 0)
        {
            throw new UsageException("remove the database number from the old server's address: all databases are mirrored");
        }

        HoldfastClientOptions options =
            await SecretOwner.AddToAsync(ClientSettings.Options(call.Settings, patient: true), cancellationToken);

        // A standby has its primary's record. The view can be a second old, but nodes before 0.5 have only that.
        using var standby = new StandbyApi(options);
        if ((await call.Client.GetClusterAsync(cancellationToken)).Standby is not null
            && (await standby.ReadAsync(cancellationToken)).Standby is { } status)
        {
            throw new CommandFailedException($"this cluster is still following {status.Primary}: run 'holdfast migrate switch' first");
        }

        Losses losses = call.NewLosses();
        await using ClusterInventory cluster = ClusterHttp.OpenInventory(call.Client, options);
        await new Mirror(call.Host.Clock, cluster, options, server, new ConsoleProgress(call.Host)).RunAsync(losses, cancellationToken);
        AcceptLoss.Check(call, losses, "mirror");
        return ExitStatus.Done;
    }
}
