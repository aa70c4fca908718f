using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Transactions;

/// <summary>Below feature level 18, the commands on all keys in a transaction read a snapshot after the commit.</summary>
public sealed class AllKeysTests : IDisposable
{
    private readonly FakeNode _node = new(partitions: 2);
    private readonly FakeConnection _client;

    public AllKeysTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public void They_show_what_was_there_before_and_what_the_transaction_changed_up_to_them()
    {
        _client.Send("SET a 1\r\nSET b 1\r\n");
        Assert.Equal(
            "*8\r\n:2\r\n:1\r\n*1\r\n$1\r\nb\r\n+OK\r\n:2\r\n+OK\r\n:1\r\n*2\r\n$1\r\n0\r\n*1\r\n$1\r\nd\r\n",
            _client.Send("MULTI\r\nDBSIZE\r\nDEL a\r\nKEYS *\r\nSET c 1\r\nDBSIZE\r\nRENAME b d\r\nEXISTS d\r\nSCAN 0 MATCH d\r\nEXEC\r\n")[(5 + (8 * 9))..]);
    }

    [Fact]
    public void All_keys_go_between_them()
    {
        Assert.Equal(
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n"
            + "*6\r\n+OK\r\n:1\r\n*1\r\n$1\r\na\r\n+OK\r\n:0\r\n+PONG\r\n$-1\r\n",
            _client.Send("MULTI\r\nSET a 1\r\nDBSIZE\r\nKEYS *\r\nFLUSHALL\r\nDBSIZE\r\nPING\r\nEXEC\r\nGET a\r\n"));
    }

    [Fact]
    public void Without_others_they_are_the_transaction()
    {
        _client.Call("SET", "a", "1");
        Assert.Equal("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n$1\r\na\r\n*2\r\n$1\r\n0\r\n*1\r\n$1\r\na\r\n", _client.Send("MULTI\r\nRANDOMKEY\r\nSCAN 0\r\nEXEC\r\n"));
    }

    [Fact]
    public void Later_commands_wait_until_they_are_answered()
    {
        _client.Feed("SET a 1\r\nMULTI\r\nGET a\r\nDBSIZE\r\nDBSIZE\r\nEXEC\r\nDEL a\r\n");
        Assert.Equal(["Put a"], _node.Gate.Log);
        Assert.Equal("+OK\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*3\r\n$1\r\n1\r\n:1\r\n:1\r\n:1\r\n", _client.Send(""));
        Assert.Equal(["Put a", "Sequential: Get a, Listing , Listing ", "Delete a"], _node.Gate.Log);
    }

    [Fact]
    public void A_transaction_that_does_nothing_does_not_go_on_to_them()
    {
        using FakeConnection other = _node.Connect();
        _client.Send("SET w 1\r\nWATCH w\r\nMULTI\r\nSET a 1\r\nFLUSHALL\r\n");
        other.Call("SET", "w", "2");
        Assert.Equal("*-1\r\n:1\r\n", _client.Send("EXEC\r\nEXISTS w\r\n"));

        _node.Gate.Fails = (operation, _) => operation == Operation.Batch ? new Fault(FaultCode.Timeout, Outcome.Unknown, "late") : null;
        Assert.Equal(
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n-UNKNOWN outcome unknown: late\r\n:1\r\n",
            _client.Send("MULTI\r\nSET a 1\r\nFLUSHALL\r\nEXEC\r\nEXISTS w\r\n"));
    }

    [Fact]
    public void All_keys_go_where_the_transaction_says_so()
    {
        _client.Send("SET a 1\r\nSET b 2\r\n");
        Assert.Equal(
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*5\r\n:2\r\n+OK\r\n$-1\r\n:1\r\n:1\r\n:1\r\n",
            _client.Send("MULTI\r\nINCR a\r\nFLUSHDB ASYNC\r\nGET b\r\nINCR a\r\nEXISTS a b\r\nEXEC\r\nDBSIZE\r\n"));
    }

    [Fact]
    public void Keys_that_others_write_meanwhile_are_not_shown()
    {
        using FakeConnection other = _node.Connect();
        _client.Send("SET a 1\r\nSET b 1\r\n");
        _client.Feed("MULTI\r\nSET c 1\r\nKEYS *\r\nDBSIZE\r\nSCAN 0\r\nRANDOMKEY\r\nEXEC\r\n");

        // The batch is sent after the trial of KEYS has listed both partitions.
        _node.Gate.Deliver(2);
        other.Feed("FLUSHALL\r\nSET d 1\r\n");
        Assert.Matches(
            @"\*5\r\n\+OK\r\n\*3\r\n(\$1\r\n[abc]\r\n){3}:3\r\n\*2\r\n\$1\r\n0\r\n\*3\r\n(\$1\r\n[abc]\r\n){3}\$1\r\n[abc]\r\n$", _client.Send(""));
        Assert.EndsWith("+OK\r\n:1\r\n", other.Call("DBSIZE"));
    }

    [Fact]
    public void A_client_without_replies_gets_none_from_them()
    {
        _client.Send("MULTI\r\nSET a 1\r\nDBSIZE\r\nFLUSHALL\r\nCLIENT REPLY SKIP\r\nDISCARD\r\n");
        Assert.Equal("", _client.Send("CLIENT REPLY OFF\r\nMULTI\r\nSET a 1\r\nDBSIZE\r\nFLUSHALL\r\nEXEC\r\n"));
        Assert.Equal("+OK\r\n:0\r\n", _client.Send("CLIENT REPLY ON\r\nDBSIZE\r\n"));
    }

    [Fact]
    public void What_is_about_the_node_is_answered_as_of_when_the_transaction_is_carried_out()
    {
        _client.Send("MULTI\r\nTIME\r\nSET a 1\r\nCONFIG GET databases\r\nINFO server\r\n");
        _node.Clock.UnixTimeMicroseconds = 1_800_000_000_000_007;
        string reply = _client.Call("EXEC");
        Assert.StartsWith("*4\r\n*2\r\n$10\r\n1800000000\r\n$1\r\n7\r\n+OK\r\n*2\r\n$9\r\ndatabases\r\n$", reply);
        Assert.Contains("redis_version:", reply);
    }
}
