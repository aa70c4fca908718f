using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Calls;

public sealed class RespCallsTests
{
    private const string Multi = "+OK\r\n";

    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;

    public RespCallsTests() => _node = new FakeNode(access: _users.Access);

    private Login Anybody => _users.Access.Begin(new Caller("127.0.0.1:5000", IsLocal: true, "http"));

    [Fact]
    public async Task Each_command_has_its_reply_in_order_and_the_session_is_gone_after_the_last()
    {
        _node.Gate.Order = ReplyOrder.Reversed;
        Assert.Equal("+OK\r\n:2\r\n*2\r\n$1\r\n2\r\n$-1\r\n+PONG\r\n", await CallAsync(["set", "a", "1"], ["incr", "a"], ["mget", "a", "b"], ["ping"]));
        Assert.Equal((0, 0, 0L), (_node.Gate.OpenSessions, _node.Server.ConnectedClients, _node.Server.ConnectionsReceived));
        Assert.Equal(4, _node.Server.CommandsProcessed);
    }

    [Fact]
    public async Task A_call_can_not_stop_the_node() =>
        Assert.Equal("-ERR 'shutdown' requires a Redis protocol connection\r\n", await CallAsync(["shutdown"]));

    [Fact]
    public async Task A_transaction_is_one_change()
    {
        Assert.Equal($"{Multi}+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n:2\r\n", await TransactAsync(["set", "a", "1"], ["incr", "a"]));
        Assert.Equal(["Sequential: Put a, Increment a"], _node.Gate.Log);
        Assert.Equal($"{Multi}+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n*1\r\n$1\r\na\r\n", await TransactAsync(["dbsize"], ["keys", "*"]));
    }

    [Fact]
    public async Task What_would_wait_does_not_in_a_transaction() =>
        Assert.EndsWith("*2\r\n*-1\r\n:1\r\n", await TransactAsync(["blpop", "q", "0"], ["rpush", "q", "a"]), StringComparison.Ordinal);

    [Theory]
    [InlineData("exec")]
    [InlineData("discard")]
    [InlineData("reset")]
    [InlineData("nonsense")]
    public async Task A_transaction_with_a_command_that_is_refused_does_nothing(string command)
    {
        string replies = await TransactAsync(["set", "a", "1"], [command], ["set", "b", "1"]);
        Assert.StartsWith($"{Multi}+QUEUED\r\n-ERR ", replies, StringComparison.Ordinal);
        Assert.EndsWith("-EXECABORT Transaction discarded because of previous errors.\r\n", replies, StringComparison.Ordinal);
        Assert.Empty(_node.Gate.Log);
    }

    [Fact]
    public async Task Who_may_have_no_transaction_gets_none_of_its_commands_done()
    {
        _users.Set(FakeUsers.Named("ada", "on ~* +@all -multi"));
        Login ada = _users.Access.LogIn(null, Encoding.UTF8.GetBytes(FakeUsers.SecretOf("ada")), new Caller("?", IsLocal: true, "http"))!;
        Assert.Equal("-NOPERM User ada has no permissions to run the 'multi' command\r\n", await CallAsync(ada, isTransaction: true, ["set", "a", "1"]));
        Assert.Empty(_node.Gate.Log);
    }

    [Theory]
    [InlineData("multi")]
    [InlineData("watch", "a")]
    [InlineData("subscribe", "a")]
    [InlineData("blpop", "a", "0")]
    [InlineData("client", "reply", "off")]
    [InlineData("hello", "3")]
    [InlineData("auth", "x")]
    public async Task What_needs_a_connection_is_refused_and_the_rest_goes_on(params string[] command) =>
        Assert.Equal(
            $"-ERR '{(command[0] == "client" ? "client|reply" : command[0])}' requires a Redis protocol connection\r\n+PONG\r\n",
            await CallAsync(command, ["ping"]));

    [Fact]
    public async Task WAIT_needs_no_connection() =>
        Assert.Matches(@"^:\d+\r\n\+PONG\r\n$", await CallAsync(["wait", "0", "0"], ["ping"]));

    [Fact]
    public async Task Commands_behind_replies_that_are_too_long_together_are_not_carried_out()
    {
        RespOptions options = new() { MaxUnsentBytes = 20, MaxPendingCommands = 1 };
        string replies = await CallAsync(options, Anybody, isTransaction: false, [["echo", "0123456789"], ["set", "a", "0123456789"], ["get", "a"], ["del", "a"]]);
        Assert.Equal("$10\r\n0123456789\r\n+OK\r\n", replies);
        Assert.Equal(["Put a"], _node.Gate.Log);
    }

    [Fact]
    public async Task A_call_counts_as_one_request_with_its_first_command()
    {
        _users.Set(FakeUsers.Named("ada", "on ~* +@all") with { Limits = new UserLimits(Requests: 2, Bytes: 0, Connections: 1) });
        Login ada = _users.Access.LogIn(null, Encoding.UTF8.GetBytes(FakeUsers.SecretOf("ada")), new Caller("?", IsLocal: true, "http"))!;
        Assert.True(ada.Meter.TryConnect());
        string replies = await CallAsync(ada, isTransaction: false, ["ping"], ["ping"], ["ping"], ["ping"]);
        Assert.StartsWith("+PONG\r\n+PONG\r\n+PONG\r\n-TRYAGAIN not-applied: the user's rate limit", replies, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_caller_that_goes_away_ends_its_session()
    {
        using var gone = new CancellationTokenSource();
        Task<ReadOnlyMemory<byte>> replies = Open(new RespOptions(), Anybody, isTransaction: false, [["get", "a"]], gone.Token);
        Assert.Equal(1, _node.Gate.OpenSessions);
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => replies);
        Assert.Equal(0, _node.Gate.OpenSessions);
    }

    [Fact]
    public async Task Client_kill_ends_a_call()
    {
        Task<ReadOnlyMemory<byte>> replies = Open(new RespOptions(), Anybody, isTransaction: false, [["get", "a"]], default);
        using FakeConnection other = _node.Connect();
        Assert.Equal(":1\r\n", other.Call("client", "kill", "skipme", "yes"));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => replies);
    }

    private Task<string> CallAsync(params string[][] commands) => CallAsync(Anybody, isTransaction: false, commands);

    private Task<string> TransactAsync(params string[][] commands) => CallAsync(Anybody, isTransaction: true, commands);

    private Task<string> CallAsync(Login login, bool isTransaction, params string[][] commands) => CallAsync(new RespOptions(), login, isTransaction, commands);

    private async Task<string> CallAsync(RespOptions options, Login login, bool isTransaction, string[][] commands)
    {
        Task<ReadOnlyMemory<byte>> replies = Open(options, login, isTransaction, commands, default);
        _node.Gate.DeliverAll();
        return Encoding.Latin1.GetString((await replies).Span);
    }

    private Task<ReadOnlyMemory<byte>> Open(RespOptions options, Login login, bool isTransaction, string[][] commands, CancellationToken cancellation) =>
        new RespCalls(options, _node.Server, "127.0.0.1:8000", static work => work()).CarryOutAsync(
            login, Encoding.Latin1.GetBytes(string.Concat(commands.Select(FakeConnection.Encode))), 0, isTransaction, 0, cancellation);
}
