using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>Commands that wait for elements.</summary>
public sealed class BlockingTests : IDisposable
{
    private readonly FakeNode _node = new();
    private readonly FakeConnection _client;
    private readonly FakeConnection _other;

    public BlockingTests() => (_client, _other) = (_node.Connect(), _node.Connect());

    public void Dispose()
    {
        _client.Dispose();
        _other.Dispose();
    }

    [Fact]
    public void Who_waits_gets_what_another_pushes_and_then_goes_on()
    {
        Assert.Equal("", _client.Send("BLPOP q r 0\r\nPING\r\n"));
        Assert.True(_client.Session.IsBlocked);
        Assert.Equal(":2\r\n", _other.Send("RPUSH r a b\r\n"));
        Assert.Equal("*2\r\n$1\r\nr\r\n$1\r\na\r\n+PONG\r\n", _client.Send(""));
        Assert.False(_client.Session.IsBlocked);
        Assert.Equal(0, _node.Gate.Waiters.Count);
    }

    [Fact]
    public void A_blocked_move_across_partitions_gets_the_element()
    {
        Assert.Equal("", _client.Send("BLMOVE jobs working LEFT RIGHT 0\r\n"));
        _other.Send("RPUSH jobs a\r\n");

        Assert.Equal("$1\r\na\r\n", _client.Send(""));
    }

    [Fact]
    public void A_connection_that_drains_a_backlog_sends_one_request_for_each_pop_and_waits_again_at_its_end()
    {
        _other.Send("RPUSH q a b\r\n");
        Assert.Equal("*2\r\n$1\r\nq\r\n$1\r\na\r\n", _client.Send("BLPOP q r s t 0\r\n"));

        _node.Gate.Log.Clear();
        _client.Feed("BLPOP q r s t 0\r\n");
        Assert.Equal(0, _node.Gate.Waiters.Count);
        Assert.Equal("*2\r\n$1\r\nq\r\n$1\r\nb\r\n", _client.Send(""));
        Assert.Equal(["Call q"], _node.Gate.Log);

        Assert.Equal("", _client.Send("BLPOP q r s t 0\r\n"));
        _other.Send("RPUSH t c\r\n");
        Assert.Equal("*2\r\n$1\r\nt\r\n$1\r\nc\r\n", _client.Send(""));

        _node.Gate.Log.Clear();
        Assert.Equal("", _client.Send("BLPOP q r s t 0\r\n"));
        Assert.Empty(_node.Gate.Log);
    }

    [Fact]
    public void A_backlog_in_a_later_list_takes_one_request_for_each_pop_in_any_order_of_the_lists()
    {
        _other.Send("RPUSH s a b c d\r\n");
        Assert.Equal("*2\r\n$1\r\ns\r\n$1\r\na\r\n", _client.Send("BLPOP q r s t 0\r\n"));

        _node.Gate.Log.Clear();
        _client.Feed("BLPOP q r s t 0\r\n");
        Assert.Equal(0, _node.Gate.Waiters.Count);
        Assert.Equal("*2\r\n$1\r\ns\r\n$1\r\nb\r\n", _client.Send(""));
        Assert.Equal("*2\r\n$1\r\ns\r\n$1\r\nc\r\n", _client.Send("BLPOP s q r t 0\r\n"));
        Assert.Equal(["Sequential: Check q, Check r, Call s", "Call s"], _node.Gate.Log);
    }

    [Fact]
    public void An_earlier_list_goes_before_the_backlog_of_a_later_one()
    {
        _other.Send("RPUSH s a b c\r\n");
        _client.Send("BLPOP q r s 0\r\n");
        _other.Send("RPUSH r urgent\r\n");

        Assert.Equal("*2\r\n$1\r\nr\r\n$6\r\nurgent\r\n", _client.Send("BLPOP q r s 0\r\n"));
        Assert.Equal("*2\r\n$1\r\ns\r\n$1\r\nb\r\n", _client.Send("BLPOP q r s 0\r\n"));
        _other.Send("SET q text\r\n");
        Assert.StartsWith("-WRONGTYPE", _client.Send("BLPOP q r s 0\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_time_of_a_wait_ends_with_nothing()
    {
        Assert.Equal("", _client.Send("BZPOPMIN z 1.5\r\n"));
        _node.Clock.MonotonicMs += 1_500;
        _node.Clock.UnixTimeMicroseconds += 1_600_000;
        Assert.Equal("*-1\r\n", _client.Send(""));
    }

    [Theory]
    [InlineData("BLPOP q r 1", "*2\r\n$1\r\nr\r\n$1\r\na\r\n")]
    [InlineData("BLMOVE r q LEFT LEFT 1", "$1\r\na\r\n")]
    [InlineData("BLPOP q s 1", "*-1\r\n")]
    public void A_pop_whose_time_ends_before_its_turn_returns_null_only_if_its_keys_are_empty(string pop, string expected)
    {
        _other.Send("RPUSH r a\r\n");
        _client.Feed($"{pop}\r\n");
        Assert.NotEqual(0, _node.Gate.Waiters.Count);
        _node.Clock.MonotonicMs += 1_000;
        _node.Clock.UnixTimeMicroseconds += 1_100_000;

        Assert.Equal(expected, _client.Send(""));
        Assert.Equal(0, _node.Gate.Waiters.Count);
    }

    [Fact]
    public void Who_leaves_while_it_waits_takes_nothing()
    {
        _client.Send("BRPOP q 0\r\n");
        Assert.True(_client.Session.IsIdle);
        _client.Dispose();
        Assert.Equal(":1\r\n$1\r\na\r\n", _other.Send("RPUSH q a\r\nLPOP q\r\n"));
        Assert.Equal(0, _node.Gate.Waiters.Count);
    }

    [Fact]
    public void Who_was_too_slow_waits_again_in_its_place()
    {
        _client.Send("BLPOP q 0\r\n");
        _other.Feed("RPUSH q a\r\nLPOP q\r\n");
        _node.Gate.Waiters.Serve();
        FakeConnection third = _node.Connect();
        Assert.Equal("", third.Send("BLPOP q 0\r\n"));
        _other.Send("RPUSH q b\r\n");
        Assert.Equal("*2\r\n$1\r\nq\r\n$1\r\nb\r\n", _client.Send(""));
        Assert.Equal("", third.Send(""));
        third.Dispose();
    }

    [Theory]
    [InlineData(false, "*-1\r\n")]
    [InlineData(true, "-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n")]
    public void An_operator_can_end_a_wait(bool withError, string expected)
    {
        _client.Send("BLMOVE q r LEFT RIGHT 0\r\n");
        _client.Session.Unblock(withError);
        Assert.Equal(expected, _client.Take());
        Assert.Equal(0, _node.Gate.Waiters.Count);
        Assert.Equal("+PONG\r\n", _client.Send("PING\r\n"));
    }

    [Fact]
    public void Info_counts_each_key_that_clients_are_blocked_on_once()
    {
        using FakeConnection admin = _node.Connect();
        void AssertKeys(int all, int ofGroups) => Assert.Contains(
            $"total_blocking_keys:{all}\r\ntotal_blocking_keys_on_nokey:{ofGroups}\r\n",
            admin.Send("INFO clients\r\n"),
            StringComparison.Ordinal);

        _client.Send("BLPOP s q q 0\r\n");
        AssertKeys(2, 0);
        _other.Send("XGROUP CREATE s g $ MKSTREAM\r\nXREADGROUP GROUP g c BLOCK 0 STREAMS s >\r\n");
        AssertKeys(2, 1);
        admin.Send("RPUSH q a\r\n");
        Assert.NotEmpty(_client.Send(""));
        AssertKeys(1, 1);
        _other.Session.Unblock(withError: false);
        AssertKeys(0, 0);
    }

    [Fact]
    public void A_wait_outlives_a_change_of_leader_and_ends_with_an_error_where_there_is_none()
    {
        _client.Send("BLPOP q 0\r\n");
        _node.Gate.Fails = (operation, _) => operation == Operation.Measure ? new Fault(FaultCode.NoLeader, Outcome.NotApplied, "nobody leads") : null;
        _node.Gate.Waiters.Refuse(FaultCode.NoLeader);
        Assert.StartsWith("-CLUSTERDOWN", _client.Send(""), StringComparison.Ordinal);

        _node.Gate.Fails = (_, _) => null;
        _client.Send("BLPOP q 0\r\n");
        _node.Gate.Waiters.Refuse(FaultCode.NoLeader);
        Assert.Equal("", _client.Send(""));
        _other.Send("RPUSH q a\r\n");
        Assert.Equal("*2\r\n$1\r\nq\r\n$1\r\na\r\n", _client.Send(""));
    }

    [Fact]
    public void Nothing_waits_in_a_transaction() =>
        Assert.EndsWith("*3\r\n*-1\r\n:1\r\n*2\r\n$1\r\nq\r\n$1\r\na\r\n", _client.Send("MULTI\r\nBLPOP q 0\r\nRPUSH q a\r\nBLPOP q 0\r\nEXEC\r\n"), StringComparison.Ordinal);
}
