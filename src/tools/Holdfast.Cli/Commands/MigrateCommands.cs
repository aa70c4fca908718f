using System.CommandLine;
using Holdfast.Cli.Hosting;

namespace Holdfast.Cli.Commands;

/// <summary><c>migrate</c>: the steps by which a cluster takes over from a Redis or another Holdfast.</summary>
internal static class MigrateCommands
{
    public static Command Of(CliHost host) => new("migrate", "Migrate from Redis or another Holdfast cluster")
    {
        new MigrateCheckCommand(host),
        new MigrateFollowCommand(host),
        new MigrateCompareCommand(host),
        new MigrateSwitchCommand(host),
        new MigrateMirrorCommand(host),
    };
}
