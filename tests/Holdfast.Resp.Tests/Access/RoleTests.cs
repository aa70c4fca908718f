using System.Text;
using Holdfast.Access;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Access;

/// <summary>
/// Gives every command of the table as each role, and compares what was allowed with <c>Rights.txt</c>: a command that is added must be added there, and
/// whoever reads the change sees who gets it. <c>HOLDFAST_REWRITE=1</c> writes the file anew.
/// </summary>
public sealed class RoleTests
{
    private const string File = "tests/Holdfast.Resp.Tests/Access/Rights.txt";

    private static readonly string[] Roles = ["reader", "writer", "admin", "stranger"];

    [Fact]
    [Trait("Tier", "Extended")]
    public void Each_role_may_give_the_commands_that_are_listed_for_it()
    {
        var rights = new StringBuilder();
        foreach (CommandSpec row in CommandTable.Rows.Where(row => row.Subcommands.Count == 0 || row.Arity == -1))
        {
            IEnumerable<string> allowed = Roles.Where(role => IsAllowed(row, role));
            rights.Append(row.FullName).Append(": ").AppendJoin(' ', allowed).Append('\n');
        }

        string path = Checkout.PathOf(File);
        if (Environment.GetEnvironmentVariable("HOLDFAST_REWRITE") == "1")
        {
            System.IO.File.WriteAllText(path, rights.ToString());
        }

        Assert.Equal(System.IO.File.ReadAllText(path).ReplaceLineEndings("\n"), rights.ToString());
    }

    private static bool IsAllowed(CommandSpec row, string role)
    {
        var users = new FakeUsers();
        string words = role == "stranger" ? "on" : string.Join(' ', Holdfast.Access.Roles.Find(role, [])!);
        users.Set(FakeUsers.Named("ada", words));
        using FakeConnection client = new FakeNode(access: users.Access).Connect();
        Assert.Equal("+OK\r\n", client.Call("auth", "ada", FakeUsers.SecretOf("ada")));
        string[] name = row.FullName.Split('|');
        string[] arguments = [.. name, .. Enumerable.Repeat("1", Math.Max(0, Math.Abs(row.Arity) - name.Length))];
        string answer = client.Call(arguments);
        bool isRefused = answer.StartsWith("-NOPERM", StringComparison.Ordinal);
        Assert.Equal(isRefused, users.Told.Exists(told => told.Event == "refusal" && told.User == "ada"));
        return !isRefused;
    }
}
