using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class ShutdownTests
{
    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;

    public ShutdownTests() => _node = new FakeNode(access: _users.Access);

    [Theory]
    [InlineData("SHUTDOWN")]
    [InlineData("shutdown nosave now force")]
    [InlineData("SHUTDOWN SAVE SAVE")]
    [InlineData("SHUTDOWN SAFE FAILOVER")]
    public void The_stop_follows_the_earlier_commands_and_has_no_reply(string command)
    {
        using FakeConnection client = _node.Connect();

        Assert.Equal("+OK\r\n", client.Send($"SET a 1\r\n{command}\r\nPING\r\n"));
        Assert.Equal((1, true), (_node.StopRequests, client.Session.CloseAfterFlush));
        Assert.Contains(_users.Told, told => told is { What: "shutdown", User: "default" });
    }

    [Theory]
    [InlineData("SHUTDOWN SAVE NOSAVE", "-ERR syntax error")]
    [InlineData("SHUTDOWN ABORT NOW", "-ERR syntax error")]
    [InlineData("SHUTDOWN LATER", "-ERR syntax error")]
    [InlineData("SHUTDOWN ABORT", "-ERR No shutdown in progress.")]
    [InlineData("MULTI\r\nSHUTDOWN NOW\r\nEXEC", "-ERR Command not allowed inside a transaction\r\n-EXECABORT")]
    [InlineData("EVAL \"return redis.call('shutdown')\" 0", "not allowed from script")]
    public void A_refused_shutdown_stops_nothing(string commands, string error)
    {
        using FakeConnection client = _node.Connect();

        Assert.Contains(error, client.Send(commands + "\r\n"), StringComparison.Ordinal);
        Assert.Equal((0, false), (_node.StopRequests, client.Session.CloseAfterFlush));
    }

    [Fact]
    public void Only_an_administrator_may_stop_a_node()
    {
        _users.Set(FakeUsers.Named("default", "off"), FakeUsers.Named("ada", "on ~* +@all -@admin"));
        using FakeConnection client = _node.Connect();
        using FakeConnection sentinel = _node.Connect(new RespOptions { Sentinel = true });

        Assert.StartsWith("-ERR unknown command", sentinel.Call("SHUTDOWN"), StringComparison.Ordinal);
        Assert.StartsWith("-NOAUTH", client.Call("SHUTDOWN"), StringComparison.Ordinal);
        client.Call("AUTH", "ada", FakeUsers.SecretOf("ada"));
        Assert.StartsWith("-NOPERM", client.Call("SHUTDOWN"), StringComparison.Ordinal);
        Assert.Equal(0, _node.StopRequests);
    }
}
