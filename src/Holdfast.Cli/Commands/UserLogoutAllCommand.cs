using Holdfast.Cli.Hosting;
using Holdfast.Cli.Users;

namespace Holdfast.Cli.Commands;

/// <summary><c>user logout-all</c></summary>
internal sealed class UserLogoutAllCommand(CliHost host)
    : UserCommand(host, "logout-all", "Ends all console sessions and replaces the key that signs them; secrets and passwords stay valid")
{
    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        await users.EndSessionsAsync(cancellationToken);
        call.Say("all console sessions have ended, and the key that signs them is replaced");
        return ExitStatus.Done;
    }
}
