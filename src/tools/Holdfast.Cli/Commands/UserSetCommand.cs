using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Users;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Commands;

/// <summary><c>user set NAME</c></summary>
internal sealed class UserSetCommand : UserCommand
{
    private static readonly Option<bool> On = new("--on") { Description = "Enable the user" };

    private static readonly Option<bool> Off = new("--off")
    {
        Description = "Disable the user immediately, but keep its permissions and secrets",
    };

    public UserSetCommand(CliHost host)
        : base(host, "set", "Change a user's permissions or limits, or enable or disable the user")
    {
        Arguments.Add(User);
        Options.Add(On);
        Options.Add(Off);
        this.AddRights();
        Options.Add(Yes);
        Validators.Add(result =>
        {
            bool isOn = result.GetValue(On);
            bool isOff = result.GetValue(Off);
            if (isOn && isOff)
            {
                result.AddError("--on and --off cannot be used together");
            }
            else if (!isOn && !isOff && !result.HasRights() && !result.HasLimits())
            {
                result.AddError("nothing to change: add --on, --off, --role, --rule or a limit");
            }
        });
    }

    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        string name = call.Flags.GetValue(User)!;
        bool isOff = call.Flags.GetValue(Off);
        UserLimits? limits = call.Flags.CommandResult.HasLimits() ? (await users.GetAsync(name, cancellationToken)).Limits : null;
        UserChangeBody changes = new UserChangeBody { Enabled = isOff ? false : call.Flags.GetValue(On) ? true : null }
            .WithRights(call.Flags, limits);
        if (isOff || call.Flags.CommandResult.HasRights())
        {
            await ConfirmAsync(call, users, before => before.After(changes), cancellationToken);
        }

        await users.ChangeAsync(name, changes, cancellationToken);
        call.Say($"updated user '{name}'");
        return ExitStatus.Done;
    }
}
