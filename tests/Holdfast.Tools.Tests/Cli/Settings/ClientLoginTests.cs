using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Settings;

public sealed class ClientLoginTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly CliRun _cli = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_secret_is_that_of_the_first_source_that_has_one_in_whatever_form()
    {
        string config = _directory.Write("c.json", $$"""{"user": "configured", "secret-file": "{{_directory.Write("configured", "1\n")}}"}""");
        await _cli.RunAsync("list", "--config", config);
        _cli.Variables["HOLDFAST_SECRET"] = "2";
        await _cli.RunAsync("list", "--config", config);
        await _cli.RunAsync("list", "--user", "ada", "--secret-file", _directory.Write("ada", "3\r\nmore\n"), "--config", config);

        Assert.Equal([("configured", "1"), ("configured", "2"), ("ada", "3")], _cli.Connected.Select(options => (options.User, options.Secret)));
    }

    [Fact]
    public async Task Nobody_logs_in_unless_something_says_so()
    {
        Assert.Equal(0, await _cli.RunAsync("list"));
        Assert.Equal((null, null), (_cli.Connected[0].User, _cli.Connected[0].Secret));
    }

    [Theory]
    [InlineData("list", "--secret", "s3cret")]
    [InlineData("get", "k", "--secret=s3cret")]
    [InlineData("--secret", "s3cret", "list")]
    public async Task A_secret_among_the_arguments_is_refused_with_the_reason(params string[] arguments)
    {
        Assert.Equal(2, await _cli.RunAsync(arguments));
        Assert.DoesNotContain("s3cret", _cli.Error, StringComparison.Ordinal);
        Assert.Empty(_cli.Connected);
    }

    [Fact]
    public async Task What_is_wrong_with_a_login_is_said_with_the_way_out()
    {
        string missing = _directory.PathOf("missing");
        (string What, string[] Flags)[] cases =
        [
            ("the secret of user 'ada' is missing: set HOLDFAST_SECRET, or use --secret-file", ["--user", "ada"]),
            ("the secret is empty", ["--secret-file", _directory.Write("empty", "")]),
            ($"holdfast: --secret-file: can't read {missing}: there is no such file", ["--secret-file", missing]),
            ("a secret cannot be passed as a flag, because other users on this machine can see command lines", ["--secret", "x"]),
        ];
        foreach ((string what, string[] flags) in cases)
        {
            Assert.Equal(2, await _cli.RunAsync(["list", .. flags]));
            Assert.Contains(what, _cli.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_shells_user_holds_for_its_commands_unless_they_name_another()
    {
        string bob = _directory.Write("bob", "b");
        var cli = new CliRun { Input = $"list\nlist --user bob --secret-file {bob}\n" };

        Assert.Equal(0, await cli.RunAsync("shell", "--user", "ada", "--secret-file", _directory.Write("ada", "a")));

        Assert.Equal([("ada", "a"), ("bob", "b")], cli.Connected.Select(options => (options.User, options.Secret)));
    }
}
