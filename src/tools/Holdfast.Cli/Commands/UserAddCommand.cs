using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Users;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Commands;

/// <summary><c>user add NAME</c></summary>
internal sealed class UserAddCommand : UserCommand
{
    private static readonly Option<bool> NoSecret = new("--no-secret")
    {
        Description = "Do not create a secret. The user can then log in only with a certificate or a console password.",
    };

    public UserAddCommand(CliHost host)
        : base(host, "add", "Create a user and print its secret (API key). The secret is shown only once.")
    {
        Arguments.Add(User);
        this.AddRights();
        Options.Add(UserSecrets.TimeToLive);
        Options.Add(NoSecret);
        Validators.Add(result =>
        {
            if (!result.HasRights())
            {
                result.AddError("the user needs permissions: add --role reader, writer, admin or standby, or add --rule");
            }

            if (result.GetValue(NoSecret) && result.GetResult(UserSecrets.TimeToLive) is not null)
            {
                result.AddError("--ttl sets when the secret expires, so it cannot be used with --no-secret");
            }
        });
    }

    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        bool hasSecret = !call.Flags.GetValue(NoSecret);
        NewUserBody user = new NewUserBody
        {
            Name = call.Flags.GetValue(User)!,
            Secret = hasSecret ? new NewSecretBody(UserSecrets.FirstName, UserSecrets.LifeIn(call.Flags)) : null,
            NoSecret = !hasSecret,
        }.WithRights(call.Flags, UserLimits.None);
        MadeUserBody made = await users.AddAsync(user, cancellationToken);
        await UserSecrets.TellAsync(call, $"created user '{user.Name}'", made.Secret, cancellationToken);
        return ExitStatus.Done;
    }
}
