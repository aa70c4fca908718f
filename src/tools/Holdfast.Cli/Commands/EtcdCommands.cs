using System.CommandLine;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Shell;
using Holdfast.Cli.Spaces;
using Holdfast.Rest.Spaces;
using Holdfast.Transfer.Formatting;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Commands;

/// <summary>A command on the etcd keyspaces of a cluster.</summary>
internal abstract class EtcdCommand(CliHost host, string name, string description) : ClientCommand(host, name, description)
{
    protected static Argument<string> Keyspace { get; } = new("name") { Description = "The name of the etcd keyspace, such as default" };

    protected static Option<bool> Yes { get; } = new("--yes") { Description = "Do not ask for confirmation" };

    public static Command Of(CliHost host) => new("etcd", "List, import and remove etcd keyspaces")
    {
        new EtcdListCommand(host),
        new EtcdAccessCommand(host),
        new EtcdImportCommand(host),
        new EtcdBumpCommand(host),
        new EtcdRemoveCommand(host),
    };

    protected static SpaceName Parse(string name) =>
        SpaceName.TryParse(name, out SpaceName? space) ? space : throw new UsageException(SpaceName.Rule);

    protected static void ConfirmDeletion(Invocation call, SpaceName space)
    {
        if (!call.Flags.GetValue(Yes))
        {
            ITerminal terminal = call.Host.Terminal
                ?? throw new UsageException($"this would delete all keys of the etcd keyspace '{space}': add --yes to confirm");
            if (!terminal.Confirm($"Delete all keys of the etcd keyspace '{space}'?"))
            {
                throw new CommandFailedException("nothing was removed");
            }
        }
    }

    protected abstract Task RunAsync(Invocation call, KeyspaceApi keyspaces, CancellationToken cancellationToken);

    protected sealed override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        using var keyspaces = new KeyspaceApi(ClientSettings.Options(call.Settings, patient: false));
        await RunAsync(call, keyspaces, cancellationToken);
        return ExitStatus.Done;
    }
}

/// <summary><c>etcd list</c></summary>
internal sealed class EtcdListCommand : EtcdCommand
{
    public EtcdListCommand(CliHost host)
        : base(host, "list", "List the etcd keyspaces with their revisions and sizes") => Options.Add(Switches.Json);

    protected override async Task RunAsync(Invocation call, KeyspaceApi keyspaces, CancellationToken cancellationToken)
    {
        KeyspacesBody list = await keyspaces.ListAsync(cancellationToken);
        if (call.Json || list.Keyspaces.Count == 0)
        {
            call.Say(call.Json ? JsonSerializer.Serialize(list, KeyspaceJson.Default.KeyspacesBody) : "there are no etcd keyspaces");
            return;
        }

        Table table = TableOf("name", "partition", "leader", "revision", "compacted", "keys", "versions", "leases", "size");
        foreach (KeyspaceBody space in list.Keyspaces)
        {
            string[] cells =
            [
                space.Name, Number(space.Partition), NodeOf(space.Leader), Number(space.Revision), Number(space.Compacted),
                Number(space.Keys), Number(space.Versions), Number(space.Leases), Units.Size(space.Bytes),
            ];
            table.AddRow(cells.Select(static cell => Cell(cell, null)));
        }

        Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
    }
}

/// <summary><c>etcd bump NAME</c></summary>
internal sealed class EtcdBumpCommand : EtcdCommand
{
    public EtcdBumpCommand(CliHost host)
        : base(host, "bump", "Raise the revision of an etcd keyspace so that its clients list again") =>
        Arguments.Add(Keyspace);

    protected override async Task RunAsync(Invocation call, KeyspaceApi keyspaces, CancellationToken cancellationToken)
    {
        SpaceName space = Parse(call.Flags.GetRequiredValue(Keyspace));
        KeyspaceRevisionBody bumped = await keyspaces.BumpAsync(space, cancellationToken);
        call.Say($"the etcd keyspace '{space}' continues at revision {Number(bumped.Revision)}");
    }
}

/// <summary><c>etcd remove NAME</c></summary>
internal sealed class EtcdRemoveCommand : EtcdCommand
{
    public EtcdRemoveCommand(CliHost host)
        : base(host, "remove", "Remove an etcd keyspace with all its keys, history and leases")
    {
        Arguments.Add(Keyspace);
        Options.Add(Yes);
    }

    protected override async Task RunAsync(Invocation call, KeyspaceApi keyspaces, CancellationToken cancellationToken)
    {
        SpaceName space = Parse(call.Flags.GetRequiredValue(Keyspace));
        ConfirmDeletion(call, space);
        await keyspaces.RemoveAsync(space, cancellationToken);
        call.Say($"removed the etcd keyspace '{space}'");
    }
}
