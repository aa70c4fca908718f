using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Transactions;

/// <summary>On the main port what is atomic takes keys of any partitions.</summary>
public sealed class AnyKeysTests : IDisposable
{
    private readonly FakeShards _shards = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly string _one;
    private readonly string _two;

    public AnyKeysTests()
    {
        _node = new FakeNode(4, _shards, _shards);
        _client = _node.Connect();
        (_one, _two) = (_shards.KeyIn(0, "one"), _shards.KeyIn(2, "two"));
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public void Functions_on_keys_that_are_apart_give_what_they_give_on_keys_together()
    {
        Assert.Equal("+OK\r\n", _client.Send($"MSET {_one} ohmytext {_two} mynewtext\r\n"));
        Assert.Equal("$6\r\nmytext\r\n:6\r\n", _client.Send($"LCS {_one} {_two}\r\nLCS {_one} {_two} LEN\r\n"));
        Assert.Equal("-ERR syntax error\r\n", _client.Send($"LCS {_one} {_two} FOO\r\n"));
        Assert.Equal(":9\r\n", _client.Send($"BITOP OR {_one} {_one} {_two}\r\n"));
        Assert.Equal("-ERR BITOP NOT must be called with a single source key.\r\n", _client.Send($"BITOP NOT {_one} {_one} {_two}\r\n"));
    }

    [Fact]
    public void Keys_of_one_partition_are_pipelined_whatever_their_slots()
    {
        string other = _shards.KeyIn(0, "other");
        _client.Feed($"SET {_one} 1\r\nMSET {_one} 2 {other} 2\r\nMULTI\r\nGET {_one}\r\nGET {other}\r\nEXEC\r\n");
        Assert.Equal([$"Put {_one}", $"Batch: Put {_one}, Put {other}", $"Sequential: Get {_one}, Get {other}"], _node.Gate.Log);
    }

    [Fact]
    public void A_watched_key_may_be_in_another_partition_than_what_is_written()
    {
        using FakeConnection other = _node.Connect();
        Assert.Equal("+OK\r\n", _client.Send($"WATCH {_one} {_two}\r\n"));
        other.Call("SET", _two, "changed");
        Assert.Equal("+OK\r\n+QUEUED\r\n*-1\r\n$-1\r\n", _client.Send($"MULTI\r\nSET {_one} 1\r\nEXEC\r\nGET {_one}\r\n"));
        Assert.Equal("+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n", _client.Send($"WATCH {_two}\r\nMULTI\r\nSET {_one} 1\r\nEXEC\r\n"));
    }

    [Fact]
    public void In_a_transaction_a_set_of_new_keys_is_all_or_nothing_by_itself()
    {
        _client.Call("SET", _two, "old");
        Assert.Equal(
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*4\r\n:0\r\n:1\r\n:1\r\n*3\r\n$-1\r\n$-1\r\n$1\r\n2\r\n",
            _client.Send($"MULTI\r\nMSETNX {_one} 1 {_two} 1\r\nDEL {_two}\r\nMSETNX x 1 {_two} 2\r\nMGET {_one} absent {_two}\r\nEXEC\r\n"));
    }

    [Fact]
    public void Where_slots_are_not_known_keys_may_be_apart()
    {
        FakeNode node = new(4);
        using FakeConnection client = node.Connect();
        client.Feed("SET a 0\r\nMSET a 1 b 2\r\n");
        Assert.Equal(["Put a"], node.Gate.Log);
        Assert.Equal("+OK\r\n+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n$1\r\n2\r\n", client.Send("MULTI\r\nGET b\r\nEXEC\r\n"));
    }
}
