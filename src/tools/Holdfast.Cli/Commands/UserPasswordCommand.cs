using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Shell;
using Holdfast.Cli.Users;
using Holdfast.Rest.Users;
using Holdfast.Transfer.Input;

namespace Holdfast.Cli.Commands;

/// <summary><c>user password NAME</c></summary>
internal sealed class UserPasswordCommand : UserCommand
{
    private static readonly Option<bool> Remove = new("--remove") { Description = "Remove the password" };

    public UserPasswordCommand(CliHost host)
        : base(host, "password", "Set a user's console password, read from the terminal or standard input")
    {
        Arguments.Add(User);
        Options.Add(Remove);
        Options.Add(Yes);
    }

    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        string name = call.Flags.GetValue(User)!;
        bool isRemoved = call.Flags.GetValue(Remove);
        if (isRemoved)
        {
            await ConfirmAsync(call, users, before => before with { HasPassword = false }, cancellationToken);
        }

        string password = isRemoved ? "" : await ReadAsync(call.Host, name, cancellationToken);
        await users.ChangeAsync(name, new UserChangeBody { Password = password }, cancellationToken);
        call.Say(isRemoved ? $"'{name}' has no password" : $"'{name}' has a new password");
        return ExitStatus.Done;
    }

    private static async Task<string> ReadAsync(CliHost host, string name, CancellationToken cancellationToken)
    {
        string? password;
        if (host.Terminal is { } terminal)
        {
            password = terminal.ReadHidden($"New password for '{name}': ");
            if (password != terminal.ReadHidden("Again: "))
            {
                throw new CommandFailedException("the passwords do not match; nothing was changed");
            }
        }
        else
        {
            try
            {
                using StreamReader reader = TextInput.StrictReader(await TextInput.DecodeAsync(host.Input, cancellationToken));
                password = await reader.ReadLineAsync(cancellationToken);
            }
            catch (InvalidTextException invalid)
            {
                throw new UsageException($"can't read the password: {invalid.Message}");
            }
        }

        // An empty one would remove what there is.
        return string.IsNullOrEmpty(password)
            ? throw new UsageException("the password is empty: enter one, or add --remove to remove the current password") : password;
    }
}
