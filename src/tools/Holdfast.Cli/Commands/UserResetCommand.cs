using System.CommandLine;
using Holdfast.Cli.Hosting;

namespace Holdfast.Cli.Commands;

/// <summary><c>user reset</c>: lets somebody back in where nobody can change users any more. It works on the directory of a node that doesn't run.</summary>
internal sealed class UserResetCommand : Command
{
    private static readonly Argument<string> User = new("name")
    {
        Description = "User that gets full access",
        DefaultValueFactory = _ => "admin",
    };

    private static readonly Option<string> Data = new("--data")
    {
        Description = "Data directory of a stopped node",
        HelpName = "directory",
        Required = true,
    };

    public UserResetCommand(CliHost host)
        : base("reset", "Regain access after a lockout: prepare a stopped node so that it creates an administrator when it starts")
    {
        Arguments.Add(User);
        Options.Add(Data);
        SetAction(flags =>
        {
            return host.Servers.RunResetUser(flags.GetValue(Data)!, flags.GetValue(User)!, host.Out, host.Error);
        });
    }
}
