using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Clients;

public sealed class IdleTimeoutTests
{
    [Theory]
    [InlineData("PING", 5, true)]
    [InlineData("PING", 0, false)]
    [InlineData("SUBSCRIBE news", 5, false)]
    [InlineData("BLPOP jobs 0", 5, false)]
    [InlineData("MONITOR", 5, false)]
    public void An_idle_client_is_closed_unless_it_waits_for_something(string command, int seconds, bool isClosed)
    {
        (FakeNode node, _) = FakeNode.Pair();
        using FakeConnection client = node.Connect(), busy = node.Connect();
        Assert.Equal("+OK\r\n", busy.Send($"CONFIG SET timeout {seconds}\r\n"));
        client.Send(command + "\r\n");
        node.Tick(5000);
        Assert.False(client.CloseRequested);
        busy.Send("PING\r\n");
        node.Tick(1000);
        Assert.Equal((isClosed, false), (client.CloseRequested, busy.CloseRequested));
    }
}
