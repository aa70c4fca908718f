using Holdfast.Api;
using Holdfast.Cli.Shell;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.Cli.Tests.Shell;

public sealed class ShellTests
{
    [Fact]
    public async Task Lines_from_a_pipe_are_run_over_one_client_until_exit()
    {
        var cli = new CliRun { Input = "# a comment\nput 'my key' \"a b\"\n\nget \"my key\"\nincr n 5\nlist\nexit\nput after exit\n" };

        Assert.Equal(0, await cli.RunAsync("shell", "--endpoint", "a:1"));
        Assert.Equal("created, revision 1\na b\n5\nmy key\ta b\nn\t5\n", cli.Output);
        Assert.Single(cli.Connected);
        Assert.Equal(1, cli.Client.Disposals);
        Assert.False(cli.Client.Text().ContainsKey("after"));
    }

    [Fact]
    public async Task A_line_that_fails_is_told_the_rest_is_run_and_the_whole_fails()
    {
        var cli = new CliRun { Input = "get nothing\nnonsense\nput \"k\nput k v\n" };

        Assert.Equal(1, await cli.RunAsync("shell"));
        string[] errors = cli.Error.TrimEnd().Split('\n');
        Assert.Equal(3, errors.Length);
        Assert.Contains("does not exist", errors[0], StringComparison.Ordinal);
        Assert.Contains("unknown command 'nonsense'", errors[1], StringComparison.Ordinal);
        Assert.Contains("not closed", errors[2], StringComparison.Ordinal);
        Assert.Equal("v", cli.Client.Text()["k"]);
    }

    [Fact]
    public async Task A_command_may_name_another_endpoint()
    {
        var cli = new CliRun { Input = "get k --endpoint b:2\n" };

        await cli.RunAsync("shell", "--endpoint", "a:1");

        Assert.Equal(["a:1", "b:2"], cli.Connected.Select(o => o.Endpoints[0].ToString()));
    }

    [Fact]
    public async Task Help_lists_the_commands_and_explains_one()
    {
        var cli = new CliRun { Input = "help\nhelp incr\n" };

        Assert.Equal(0, await cli.RunAsync("shell"));
        Assert.Contains("append", cli.Output, StringComparison.Ordinal);
        Assert.Contains("Amount to add", cli.Output, StringComparison.Ordinal);
        Assert.Contains("Upper case always means the Redis command", cli.Output, StringComparison.Ordinal);
        Assert.Contains("For the Redis command, type INCR", cli.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("help hset", "HSET key field value [field value ...]\n")]
    [InlineData("help INCR", "INCR key\n")]
    [InlineData("HELP client unblock", "CLIENT UNBLOCK client-id [TIMEOUT|ERROR]\n")]
    [InlineData("help @hyperloglog", "PFADD key")]
    public async Task Help_explains_Redis_commands(string line, string start)
    {
        var cli = new CliRun { Input = line };

        Assert.Equal(0, await cli.RunAsync("shell"));
        Assert.StartsWith(start, cli.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hset", " key field value [field value ...]")]
    [InlineData("HSET k f ", "value [field value ...]")]
    [InlineData("ZADD k CH ", "[NX|XX] [GT|LT] [INCR] score member [score member ...]")]
    [InlineData("ZADD k 1 ", "member [score member ...]")]
    [InlineData("GETEX 'a b' ex ", "seconds")]
    [InlineData("XADD s MAXLEN 5 * ", "field value [field value ...]")]
    [InlineData("client unblock 7 ", "[TIMEOUT|ERROR]")]
    [InlineData("GET ", "key")]
    [InlineData("get ", "<key> [--options]")]
    [InlineData("put k --ttl ", "<time>")]
    [InlineData("user secret ", "add|remove")]
    public async Task The_hint_shows_the_arguments_that_remain(string typed, string hint)
    {
        var terminal = new FakeTerminal(typed, "\u0003\u0004") { Width = 200 };

        Assert.Equal(0, await new CliRun { Terminal = terminal }.RunAsync("shell"));
        Assert.Contains($"holdfast> {typed}\u001b[2m{hint}\u001b[0m", terminal.Written, StringComparison.Ordinal);
        Assert.Contains($"holdfast> {typed}\u001b[K", terminal.Written, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hgeta\t", "hgetall ")]
    [InlineData("HgetA\t", "HGETALL ")]
    [InlineData("CLIENT UNB\t", "CLIENT UNBLOCK ")]
    [InlineData("cluster keys\t", "cluster keyslot ")]
    [InlineData("SET k v KE\t", "SET k v KEEPTTL ")]
    [InlineData("MGET a my\t", "MGET a \"my key\" ")]
    [InlineData("node dr\t", "node drain ")]
    [InlineData("list --keys\t", "list --keys-only ")]
    [InlineData("export f --format cs\t", "export f --format csv ")]
    public async Task Tab_completes_commands_subcommands_options_and_keys(string typed, string completed)
    {
        var terminal = new FakeTerminal(typed, "\u0003\u0004") { Width = 200 };
        var cli = new CliRun { Terminal = terminal };
        await cli.Client.PutAsync("my key"u8.ToArray(), "v"u8.ToArray());

        Assert.Equal(0, await cli.RunAsync("shell"));
        Assert.Contains($"holdfast> {completed}\u001b[K", terminal.Written, StringComparison.Ordinal);
    }

    [Fact]
    public void The_history_file_gets_no_passwords()
    {
        using var directory = new TemporaryDirectory();
        string path = directory.PathOf("history");
        string[] lines =
        [
            "auth pw", " \"AUTH\" ada 'pw", "HELLO 3 AUTH ada pw", "acl setuser ada >pw", "CONFIG SET timeout 1 requirepass pw",
            "migrate check redis://:pw@old", "user set ada --rule '>pw'", "GET author",
        ];

        Array.ForEach(lines, LineHistory.InFile(path).Add);

        Assert.Equal(["GET author"], File.ReadAllLines(path));
    }

    [Fact]
    public async Task A_server_does_not_inherit_the_connection_settings()
    {
        var cli = new CliRun { Input = "server\n" };

        Assert.Equal(0, await cli.RunAsync("shell", "--tls"));
        Assert.Equal(TlsMode.Off, cli.Server!.Tls.Mode);
    }

    [Fact]
    public async Task On_a_terminal_tab_completes_commands_and_keys()
    {
        var terminal = new FakeTerminal("ap\tus\t!\r", "exit\r");
        var cli = new CliRun { Terminal = terminal };
        await cli.Client.PutAsync("user/42"u8.ToArray(), "hello"u8.ToArray());

        Assert.Equal(0, await cli.RunAsync("shell"));
        Assert.Equal("hello!", cli.Client.Text()["user/42"]);
        Assert.Contains("holdfast> ", terminal.Written, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Completion_offers_nothing_when_the_cluster_does_not_answer()
    {
        var cli = new CliRun { Terminal = new FakeTerminal("get k\t\r", "exit\r") };
        cli.Client.Failure = new HoldfastException(new Fault(FaultCode.Timeout, Outcome.NotApplied, "nobody"));

        Assert.Equal(0, await cli.RunAsync("shell"));
        Assert.Contains("error: timeout: nobody", cli.Error, StringComparison.Ordinal);
    }
}
