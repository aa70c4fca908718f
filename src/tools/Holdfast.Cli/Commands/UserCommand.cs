using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Shell;
using Holdfast.Cli.Users;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Commands;

/// <summary>A command about the users of a cluster.</summary>
internal abstract class UserCommand(CliHost host, string name, string description) : ClientCommand(host, name, description)
{
    /// <summary>The user that a command is about.</summary>
    protected static Argument<string> User { get; } = new("name") { Description = "User name" };

    /// <summary>Spares a command that could shut everybody out its question.</summary>
    protected static Option<bool> Yes { get; } = new("--yes")
    {
        Description = "Do not ask for confirmation, even if no administrator would remain",
    };

    protected abstract Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken);

    protected sealed override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        using var users = new UserApi(ClientSettings.Options(call.Settings, patient: false)) { AllowsLockout = call.Flags.GetValue(Yes) };
        return await RunAsync(call, users, cancellationToken);
    }

    /// <summary>Asks before a change that removes the last administrator. Without a yes, the node would refuse it.</summary>
    /// <param name="call">The call.</param>
    /// <param name="users">The users.</param>
    /// <param name="change">The user that is to change as it will be then; null when it goes.</param>
    /// <param name="cancellationToken">Ends it.</param>
    protected static async Task ConfirmAsync(
        Invocation call, UserApi users, Func<UserBody, UserBody?> change, CancellationToken cancellationToken)
    {
        if (users.AllowsLockout)
        {
            return;
        }

        string changed = call.Flags.GetValue(User)!;
        DateTimeOffset now = call.Host.Clock.GetUtcNow();
        IReadOnlyList<UserBody> before = await users.ListAsync(cancellationToken);
        IEnumerable<UserBody> after = before.Select(user => user.Name == changed ? change(user) : user).OfType<UserBody>();
        if (before.Any(user => user.CanAdminister(now)) && !after.Any(user => user.CanAdminister(now)))
        {
            ConfirmLockout(call);
            users.AllowsLockout = true;
        }
    }

    private static void ConfirmLockout(Invocation call)
    {
        string loss = $"'{call.Flags.GetValue(User)}' is the last user that can manage users and nodes";
        if (call.Host.Terminal is not { } terminal)
        {
            throw new UsageException($"{loss}: add --yes to continue anyway");
        }

        if (!terminal.Confirm($"{loss}. Continue?"))
        {
            throw new CommandFailedException("nothing was changed");
        }
    }
}
