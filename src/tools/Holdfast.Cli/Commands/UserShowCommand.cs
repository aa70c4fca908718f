using System.Globalization;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Users;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Commands;

/// <summary><c>user show NAME</c></summary>
internal sealed class UserShowCommand : UserCommand
{
    public UserShowCommand(CliHost host)
        : base(host, "show", "Show the details of a user")
    {
        Arguments.Add(User);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        UserBody user = await users.GetAsync(call.Flags.GetValue(User)!, cancellationToken);
        if (call.Json)
        {
            call.Say(UserAnswerJson.Print(user));
            return ExitStatus.Done;
        }

        call.Say($"name: {user.Name}");
        call.Say($"state: {(user.Enabled ? "on" : "off")}");
        call.Say($"permissions: {user.DescribeCommands()}");
        call.Say($"keys: {user.DescribeKeys()}");
        call.Say($"rules: {string.Join(' ', user.Rules)}");
        foreach (SecretBody secret in user.Secrets)
        {
            call.Say(
                $"secret: {secret.Name}, created {Text(secret.Made, "at an unknown time")}, expires {Text(secret.Ends, "never")}, last "
                + $"used {Text(secret.LastUsed, "never")}");
        }

        call.Say($"console password: {(user.HasPassword ? "yes" : "no")}");
        foreach ((long most, string what) in LimitsOf(user.Limits).Where(limit => limit.Most > 0))
        {
            call.Say($"limit per node: {most} {what}");
        }

        return ExitStatus.Done;
    }

    private static (long Most, string What)[] LimitsOf(UserLimits limits) =>
        [(limits.Requests, "requests per second"), (limits.Bytes, "bytes per second"), (limits.Connections, "connections")];

    private static string Text(DateTimeOffset? instant, string unknown) =>
        instant?.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture) is { } text ? text + " UTC" : unknown;
}
