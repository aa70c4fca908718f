using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Users;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Commands;

/// <summary><c>user secret add NAME</c></summary>
internal sealed class UserSecretAddCommand : UserCommand
{
    private static readonly Option<string?> SecretName = new("--name")
    {
        Description = "Name for the secret, such as the name of your application [default: main, main-2, ...]",
        HelpName = "secret",
    };

    public UserSecretAddCommand(CliHost host)
        : base(host, "add", "Create another secret for a user and print it. Existing secrets stay valid.")
    {
        Arguments.Add(User);
        Options.Add(SecretName);
        Options.Add(UserSecrets.TimeToLive);
    }

    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        string user = call.Flags.GetValue(User)!;
        IReadOnlyList<SecretBody> known = (await users.GetAsync(user, cancellationToken)).Secrets;
        string name = call.Flags.GetValue(SecretName) ?? UserSecrets.NameBeside([.. known]);
        if (known.Any(secret => secret.Name == name))
        {
            throw new CommandFailedException(
                $"'{user}' already has a secret named '{name}': choose another name, or remove that secret first");
        }

        MadeSecretBody made = await users.AddSecretAsync(user, new NewSecretBody(name, UserSecrets.LifeIn(call.Flags)), cancellationToken);
        await UserSecrets.TellAsync(call, $"created secret '{name}' for user '{user}'", made.Secret, cancellationToken);
        return ExitStatus.Done;
    }
}

/// <summary><c>user secret remove NAME SECRET</c></summary>
internal sealed class UserSecretRemoveCommand : UserCommand
{
    private static readonly Argument<string> Secret = new("secret") { Description = "Name of the secret, as shown by 'user list'" };

    public UserSecretRemoveCommand(CliHost host)
        : base(host, "remove", "Revoke a user's secret immediately")
    {
        Arguments.Add(User);
        Arguments.Add(Secret);
        Options.Add(Yes);
    }

    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        string user = call.Flags.GetValue(User)!;
        string name = call.Flags.GetValue(Secret)!;
        await ConfirmAsync(call, users, before => before with { Secrets = [.. before.Secrets.Where(secret => secret.Name != name)] }, cancellationToken);
        await users.RemoveSecretAsync(user, name, cancellationToken);
        call.Say($"revoked secret '{name}' of user '{user}'");
        return ExitStatus.Done;
    }
}
