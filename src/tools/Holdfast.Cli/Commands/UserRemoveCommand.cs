using Holdfast.Cli.Hosting;
using Holdfast.Cli.Users;

namespace Holdfast.Cli.Commands;

/// <summary><c>user remove NAME</c></summary>
internal sealed class UserRemoveCommand : UserCommand
{
    public UserRemoveCommand(CliHost host)
        : base(host, "remove", "Remove a user and its secrets. Its open connections lose access.")
    {
        Arguments.Add(User);
        Options.Add(Yes);
    }

    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        string name = call.Flags.GetValue(User)!;
        await ConfirmAsync(call, users, static _ => null, cancellationToken);
        await users.RemoveAsync(name, cancellationToken);
        call.Say($"removed user '{name}'");
        return ExitStatus.Done;
    }
}
