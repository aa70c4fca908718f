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
    /// <summary>The top-level commands, in the order of the help page.</summary>
    private static readonly (string Name, Func<CliHost, Command> Create)[] Commands =
    [
        ("dev", host => new DevCommand(host)),
        ("server", host => new ServerCommand(host)),
        ("proxy", host => new ProxyCommand(host)),
        ("put", host => new PutCommand(host)),
        ("append", host => new AppendCommand(host)),
        ("get", host => new GetCommand(host)),
        ("delete", host => new DeleteCommand(host)),
        ("list", host => new ListCommand(host)),
        ("clear", host => new ClearCommand(host)),
        ("incr", host => new IncrCommand(host)),
        ("status", host => new StatusCommand(host)),
        ("shell", host => new ShellCommand(host)),
        ("import", host => new ImportCommand(host)),
        ("export", host => new ExportCommand(host)),
        ("watch", host => new WatchCommand(host)),
        ("lock", host => new LockCommand(host)),
        ("bench", host => new BenchCommand(host)),
        ("verify", host => new VerifyCommand(host)),
        ("events", host => new EventsCommand(host)),
        ("slow", host => new SlowCommand(host)),
        ("hotkeys", host => new HotKeysCommand(host)),
        ("memory", host => new MemoryCommand(host)),
        ("health", host => new HealthCommand(host)),
        ("debug", host => new Command("debug", "Collect diagnostics") { new DebugBundleCommand(host) }),
        ("cluster", host => new Command("cluster", "Change cluster-wide settings") { new ClusterUpdateCommand(host) }),
        ("node", NodeCommands.Of),
        ("partition", host => new Command("partition", "List partitions, and move replicas and leaders")
        {
            new PartitionListCommand(host),
            new PartitionMoveCommand(host),
            new PartitionTransferCommand(host),
            new PartitionMovesCommand(host),
        }),
        ("user", UserCommands.Of),
        ("recover", host => new RecoverCommand(host)),
        ("backup", BackupCommands.Of),
        ("restore", host => new RestoreCommand(host)),
        ("standby", StandbyCommand.Of),
        ("migrate", MigrateCommands.Of),
        ("etcd", EtcdCommand.Of),
    ];

    /// <summary>
    /// The program's commands, or only the one that <paramref name="firstWord"/> names. Creating all of them with their flags would
    /// slow down every start.
    /// </summary>
    public static RootCommand OfProgram(CliHost host, string? firstWord = null)
    {
        var root = new RootCommand("Holdfast: a strongly consistent, sharded, replicated key-value store");
        bool isKnown = Array.Exists(Commands, command => command.Name == firstWord);
        foreach ((string name, Func<CliHost, Command> create) in Commands)
        {
            if (!isKnown || name == firstWord)
            {
                root.Add(create(host));
            }
        }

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
}
