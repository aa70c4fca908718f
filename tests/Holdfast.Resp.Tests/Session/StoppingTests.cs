using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>How a session ends when its node stops.</summary>
public sealed class StoppingTests
{
    [Fact]
    public void Commands_in_flight_get_errors_in_their_places_among_the_replies()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        client.Feed("INCR a\r\nPING\r\n");
        client.Session.Stop();
        node.Gate.DeliverAll();
        Assert.Equal("-UNKNOWN outcome unknown: the node stopped before the command completed\r\n+PONG\r\n", client.Take());
    }

    [Fact]
    public void The_reply_of_a_committed_transaction_is_completed_with_errors()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        client.Send("MULTI\r\nINCR a\r\nSCRIPT FLUSH\r\nINCR a\r\nSCRIPT FLUSH\r\nINCR a\r\n");
        client.Feed("EXEC\r\n");
        node.Gate.Deliver(1);
        Assert.Equal("*5\r\n:1\r\n", client.Take());

        client.Session.Stop();
        Assert.Matches(
            "^-[^\r]* before the command completed\r\n:2\r\n-ERR the node stopped before the command started\r\n:3\r\n$", client.Take());
    }

    [Fact]
    public void A_transaction_is_open_from_WATCH_or_MULTI_until_EXEC()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        foreach (string start in (string[])["MULTI\r\n", "WATCH a\r\n"])
        {
            client.Send(start);
            Assert.True(client.Session.HasOpenTransaction);
            client.Send("MULTI\r\nINCR a\r\nEXEC\r\n");
            Assert.False(client.Session.HasOpenTransaction);
        }
    }
}
