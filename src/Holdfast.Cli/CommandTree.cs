using System.CommandLine;
using Holdfast.Cli.Commands;
using Holdfast.Cli.Help;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Server;

namespace Holdfast.Cli;

/// <summary>All commands.</summary>
internal static class CommandTree
{
    /// <summary>The program's commands.</summary>
    public static RootCommand OfProgram(CliHost host)
    {
        var root = new RootCommand("Holdfast: a strongly consistent, sharded, replicated key-value store")
        {
            new DevCommand(host),
            new ServerCommand(host),
            new ProxyCommand(host),
        };
        AddStoreCommands(root, host);
        root.Add(new ShellCommand(host));
        root.Add(new ImportCommand(host));
        root.Add(new ExportCommand(host));
        root.Add(new WatchCommand(host));
        root.Add(new LockCommand(host));
        root.Add(new BenchCommand(host));
        root.Add(new VerifyCommand(host));
        root.Add(new EventsCommand(host));
        root.Add(new SlowCommand(host));
        root.Add(new HotKeysCommand(host));
        root.Add(new MemoryCommand(host));
        root.Add(new HealthCommand(host));
        root.Add(new Command("debug", "Collect diagnostics") { new DebugBundleCommand(host) });
        root.Add(new Command("cluster", "Change cluster-wide settings") { new ClusterUpdateCommand(host) });
        root.Add(NodeCommands.Of(host));
        root.Add(new Command("partition", "List partitions, and move replicas and leaders")
        {
            new PartitionListCommand(host),
            new PartitionMoveCommand(host),
            new PartitionTransferCommand(host),
            new PartitionMovesCommand(host),
        });
        root.Add(UserCommands.Of(host));
        root.Add(new RecoverCommand(host));
        root.Add(BackupCommands.Of(host));
        root.Add(new RestoreCommand(host));
        root.Add(MigrateCommands.Of(host));
        root.Add(EtcdCommand.Of(host));
        root.Options.Add(SettingSources.ConfigFlag);
        new HelpPage(ProgramName.Typed, () => host.Terminal?.Width).Install(root);
        return root;
    }

    /// <summary>The commands that a shell has.</summary>
    public static RootCommand OfShell(CliHost host)
    {
        RootCommand root = OfProgram(host);
        root.Description = "Holdfast shell. Type 'help COMMAND' for details, or 'exit' to quit.";
        root.Subcommands.Remove(root.Subcommands.OfType<ShellCommand>().Single());
        new HelpPage("", () => host.Terminal?.Width).Install(root);
        return root;
    }

    /// <summary>What the user types for a command, such as <c>node drain</c>; empty for the root.</summary>
    public static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent ? $"{PathOf(parent)} {command.Name}".TrimStart() : "";

    private static void AddStoreCommands(RootCommand root, CliHost host)
    {
        root.Add(new PutCommand(host));
        root.Add(new AppendCommand(host));
        root.Add(new GetCommand(host));
        root.Add(new DeleteCommand(host));
        root.Add(new ListCommand(host));
        root.Add(new ClearCommand(host));
        root.Add(new IncrCommand(host));
        root.Add(new StatusCommand(host));
    }
}
