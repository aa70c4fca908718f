using System.Net;
using System.Net.Sockets;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Commands;

public sealed class TimeoutTests : IDisposable
{
    /// <summary>Accepts connections and never answers, like a paused node.</summary>
    private readonly TcpListener _paused = new(IPAddress.Loopback, 0);

    public TimeoutTests() => _paused.Start();

    public void Dispose() => _paused.Dispose();

    [Theory]
    [InlineData("30s", "a:1", 30_000, 30_000)]
    [InlineData("30s", "a:1,b:1,c:1", 30_000, 10_000)]
    [InlineData("5s", "a:1,b:1,c:1", 5_000, 2_000)]
    [InlineData("500ms", "a:1,b:1", 500, 500)]
    [InlineData("24d", "a:1", 86_400_000, 86_400_000)]
    public async Task Connecting_may_take_the_whole_timeout_and_an_attempt_its_share(string timeout, string nodes, int connect, int attempt)
    {
        var cli = new CliRun();
        await cli.RunAsync("get", "k", "--timeout", timeout, "--endpoint", nodes);

        HoldfastClientOptions options = Assert.Single(cli.Connected);
        Assert.Equal((connect, attempt), ((int)options.ConnectTimeout.TotalMilliseconds, (int)options.AttemptTimeout.TotalMilliseconds));
    }

    [Theory]
    [InlineData("user list")]
    [InlineData("user remove ada --yes")]
    [InlineData("backup list")]
    [InlineData("backup now")]
    [InlineData("restore")]
    public async Task A_paused_node_is_given_up_after_the_timeout_and_nothing_is_in_doubt(string command)
    {
        var cli = new CliRun();
        Task<int> run = cli.RunAsync([.. command.Split(' '), "--timeout", "200ms", "--endpoint", $"{_paused.LocalEndpoint}"]);

        Assert.Equal(3, await run.WaitAsync(ServedNode.Patience));
        Assert.Contains("no response within 200 ms", cli.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("may have been applied", cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_goes_to_the_next_endpoint_when_the_first_is_paused()
    {
        using var server = new UserServer();
        server.Answer("DELETE /v1/users/ada?force=true", """{"deleted":1}""");
        string endpoints = $"{_paused.LocalEndpoint},{server.Address}";

        Assert.Equal(0, await new CliRun().RunAsync("user", "remove", "ada", "--yes", "--timeout", "60s", "--endpoint", endpoints));
        Assert.Single(server.Changes);
    }
}
