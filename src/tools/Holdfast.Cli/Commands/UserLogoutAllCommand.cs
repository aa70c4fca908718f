using Holdfast.Cli.Hosting;
using Holdfast.Cli.Users;

namespace Holdfast.Cli.Commands;

/// <summary><c>user logout-all</c></summary>
internal sealed class UserLogoutAllCommand(CliHost host)
    : UserCommand(host, "logout-all", "End all console sessions and rotate the key that signs them. Secrets and passwords stay valid.")
{
    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        await users.EndSessionsAsync(cancellationToken);
        call.Say("ended all console sessions and rotated the key that signs them");
        return ExitStatus.Done;
    }
}
