using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

public sealed class DisconnectTests
{
    private readonly FakeNode _node = new();

    [Theory]
    [InlineData("BLPOP jobs 0")]
    [InlineData("BLMOVE jobs done LEFT RIGHT 0")]
    [InlineData("BLMPOP 0 2 jobs other LEFT")]
    [InlineData("BZPOPMIN jobs 0")]
    [InlineData("XREAD BLOCK 0 STREAMS jobs $")]
    [InlineData("SUBSCRIBE jobs")]
    public void Blocked_clients_stay_connected_and_reserve_no_memory(string command)
    {
        FakeConnection[] clients = [.. Enumerable.Range(0, 50).Select(_ => _node.Connect())];
        Array.ForEach(clients, client => client.Send(command + "\r\n"));

        Assert.DoesNotContain(clients, client => client.IsCutOff || client.CloseRequested);
        Assert.Equal(0, _node.Server.Clients.ExpectedReplyBytes);
    }

    [Theory]
    [InlineData("BLPOP jobs 0", "RPUSH jobs first")]
    [InlineData("BLPOP other jobs 0", "RPUSH jobs first")]
    [InlineData("BLMOVE jobs done LEFT RIGHT 0", "RPUSH jobs first")]
    [InlineData("BZPOPMIN jobs 0", "ZADD jobs 1 first")]
    [InlineData("XREADGROUP GROUP workers me BLOCK 0 STREAMS events >", "XADD events * job first")]
    public void A_blocked_client_that_has_closed_its_connection_leaves_the_element_to_the_next_client(string take, string add)
    {
        using FakeConnection closed = _node.Connect(), next = _node.Connect(), producer = _node.Connect();
        producer.Send("XGROUP CREATE events workers $ MKSTREAM\r\n");
        closed.Send(take + "\r\n");
        _node.Clock.UnixTimeMicroseconds++;
        next.Send(take + "\r\n");

        closed.IsClosedByClient = true;
        producer.Send(add + "\r\n");

        Assert.Equal("", closed.Send(""));
        Assert.True(closed.CloseRequested);
        closed.Dispose();
        Assert.Contains("first", next.Send(""), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void A_read_that_has_not_blocked_is_ended_by_the_host_but_not_by_a_half_close(bool isClosedByHost, int undelivered)
    {
        using FakeConnection consumer = _node.Connect(), other = _node.Connect();
        other.Send("XGROUP CREATE events workers $ MKSTREAM\r\nXADD events * job first\r\n");
        consumer.Feed("XREADGROUP GROUP workers me BLOCK 0 STREAMS events >\r\n");
        (consumer.IsClosedByClient, consumer.IsClosedByHost) = (true, isClosedByHost);

        Assert.Equal(!isClosedByHost, consumer.Send("").Contains("first", StringComparison.Ordinal));
        Assert.Contains($"lag\r\n:{undelivered}\r\n", other.Send("XINFO GROUPS events\r\n"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*1\r\n!\r\n")]
    [InlineData("POST / HTTP/1.1\r\n")]
    public void A_disconnect_for_a_protocol_error_is_counted(string input)
    {
        using FakeConnection client = _node.Connect();
        client.Send(input);
        AssertCounted(DisconnectReason.ProtocolError, "protocol_error");
    }

    [Fact]
    public void CLIENT_KILL_is_counted_and_QUIT_is_not()
    {
        using FakeConnection victim = _node.Connect(remote: "127.0.0.1:6000");
        using FakeConnection client = _node.Connect();
        client.Send("CLIENT KILL 127.0.0.1:6000\r\nQUIT\r\n");
        AssertCounted(DisconnectReason.Killed, "killed");
    }

    private void AssertCounted(DisconnectReason reason, string name)
    {
        Assert.Equal(1, _node.Server.Incidents.Disconnects(reason));
        using FakeConnection client = _node.Connect();
        string info = client.Call("INFO", "stats");
        Assert.Contains("holdfast_forced_disconnects:1\r\n", info, StringComparison.Ordinal);
        Assert.Contains($"holdfast_forced_disconnects_{name}:1\r\n", info, StringComparison.Ordinal);
    }
}
