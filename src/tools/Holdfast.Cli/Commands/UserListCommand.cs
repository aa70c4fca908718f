using System.Globalization;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Users;
using Holdfast.Rest.Users;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Commands;

/// <summary><c>user list</c></summary>
internal sealed class UserListCommand : UserCommand
{
    public UserListCommand(CliHost host)
        : base(host, "list", "List the users with their permissions and secrets") => Options.Add(Switches.Json);

    protected override async Task<int> RunAsync(Invocation call, UserApi users, CancellationToken cancellationToken)
    {
        IReadOnlyList<UserBody> all = await users.ListAsync(cancellationToken);
        if (call.Json)
        {
            call.Say(UserAnswerJson.Print(new UsersBody(all)));
            return ExitStatus.Done;
        }

        Table table = TableOf("user", "state", "permissions", "keys", "secret", "expires", "last used");
        foreach (UserBody user in all)
        {
            string[] head = [user.Name, user.Enabled ? "on" : "off", user.DescribeCommands(), user.DescribeKeys()];
            foreach (string[] secret in RowsOf(user))
            {
                table.AddRow([.. head.Concat(secret).Select(text => Cell(text, null))]);
                head = ["", "", "", ""];
            }
        }

        Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
        return ExitStatus.Done;
    }

    private static IEnumerable<string[]> RowsOf(UserBody user) => user.Secrets.Count > 0
        ? user.Secrets.Select(secret => new[] { secret.Name, DayOf(secret.Ends), DayOf(secret.LastUsed) })
        : [[user.Rules.Contains("nopass") ? "not required" : "none", "", ""]];

    private static string DayOf(DateTimeOffset? instant) => instant?.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture) ?? "never";
}
