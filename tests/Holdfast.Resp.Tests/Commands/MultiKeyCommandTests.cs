using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>MGET, EXISTS, TOUCH, DEL, UNLINK, XREAD and XREADGROUP take effect in one request, which the engine runs atomically.</summary>
public sealed class MultiKeyCommandTests : IDisposable
{
    private readonly FakeShards _shards = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly string _one;
    private readonly string _two;

    public MultiKeyCommandTests()
    {
        _node = new FakeNode(4, _shards, _shards);
        _client = _node.Connect();
        (_one, _two) = (_shards.KeyIn(1, "one"), _shards.KeyIn(2, "two"));
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public void MGET_has_one_operation_for_each_partition_and_replies_in_the_order_of_its_keys()
    {
        (string empty, string list) = (_shards.KeyIn(2, "empty"), _shards.KeyIn(1, "list"));
        _client.Call("MSET", _one, "1", _two, "22", empty, "");
        _client.Call("LPUSH", list, "element");
        _node.Gate.Log.Clear();

        string reply = _client.Call("MGET", _two, list, _one, empty, _shards.KeyIn(1, "absent"), _two);

        Assert.Equal("*6\r\n$2\r\n22\r\n$-1\r\n$1\r\n1\r\n$0\r\n\r\n$-1\r\n$2\r\n22\r\n", reply);
        Assert.Equal([$"Sequential: Query {list}, Query {_two}"], _node.Gate.Log);
        Assert.Contains("keyspace_hits:4\r\nkeyspace_misses:2\r\n", _client.Call("INFO", "stats"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_front_end_leaves_the_slots_of_MGET_to_the_engine()
    {
        const int Keys = 100;
        string[] command = ["MGET", _one, _two, .. Enumerable.Range(2, Keys - 2).Select(static i => $"k{i}")];
        _shards.Hashes = 0;

        Assert.StartsWith($"*{Keys}\r\n", _client.Call(command), StringComparison.Ordinal);

        // The first keys show that the command spans partitions, which matters for the order of a pipeline.
        Assert.InRange(_shards.Hashes, 0, 10);
    }

    [Theory]
    [InlineData("")]
    [InlineData("BLOCK 0")]
    public void XREAD_reads_all_streams_in_one_request(string option)
    {
        _client.Send($"XADD {_one} 1 f v\r\nXADD {_two} 1 f v\r\n");
        int sent = _node.Gate.Requests;

        Assert.Equal(FirstEntries(_one, _two), _client.Send($"XREAD {option} STREAMS {_one} absent {_two} 0 $ +\r\n"));
        Assert.Equal(sent + 1, _node.Gate.Requests);
    }

    [Fact]
    public void A_blocked_XREAD_gets_all_entries_of_the_transaction_that_wakes_it()
    {
        using FakeConnection writer = _node.Connect();
        Assert.Equal("", _client.Send($"XREAD BLOCK 0 STREAMS {_one} {_two} $ $\r\n"));

        writer.Send($"MULTI\r\nXADD {_one} 1 f v\r\nXADD {_two} 1 f v\r\nEXEC\r\n");

        Assert.Equal(FirstEntries(_one, _two), _client.Send(""));
    }

    [Theory]
    [InlineData("")]
    [InlineData("BLOCK 0")]
    public void XREAD_fails_with_the_first_error_of_its_streams(string option)
    {
        _client.Send($"XADD {_one} 1 f v\r\nSET {_two} text\r\n");

        Assert.StartsWith("-WRONGTYPE", _client.Send($"XREAD {option} STREAMS {_one} {_two} {_one} 0 0 x\r\n"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR Invalid", _client.Send($"XREAD {option} STREAMS {_one} {_two} x 0\r\n"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("BLOCK 0")]
    [InlineData("NOACK")]
    public void XREADGROUP_gets_all_entries_of_a_transaction_that_commits_after_its_peek(string option)
    {
        using FakeConnection writer = _node.Connect();
        CreateGroups();
        _client.Send($"XREADGROUP GROUP g c STREAMS {_one} {_two} > >\r\nXADD {_one} 1 f v\r\n");

        _client.Feed($"XREADGROUP GROUP g c {option} STREAMS {_one} {_two} > >\r\n");
        writer.Feed($"MULTI\r\nXADD {_one} 2 f v\r\nXADD {_two} 2 f v\r\nEXEC\r\n");

        Assert.Equal($"*2\r\n{Entries(_one, 1, 2)}{Entries(_two, 2)}", _client.Send(""));
        Assert.StartsWith(option == "NOACK" ? "*4\r\n:0" : "*4\r\n:1", _client.Call("XPENDING", _two, "g"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_blocked_XREADGROUP_gets_all_entries_of_the_transaction_that_wakes_it()
    {
        using FakeConnection writer = _node.Connect();
        CreateGroups();
        Assert.Equal("", _client.Send($"XREADGROUP GROUP g c BLOCK 0 STREAMS {_one} {_two} > >\r\n"));

        writer.Send($"MULTI\r\nXADD {_one} 1 f v\r\nXADD {_two} 1 f v\r\nEXEC\r\n");

        Assert.Equal(FirstEntries(_one, _two), _client.Send(""));
        Assert.Equal(FirstEntries(_one, _two), _client.Send($"XREADGROUP GROUP g c BLOCK 0 STREAMS {_one} {_two} 0 0\r\n"));
        Assert.Equal(0, _node.Gate.Waiters.Count);
    }

    [Fact]
    public void An_XREADGROUP_that_finds_nothing_only_reads()
    {
        string read = $"XREADGROUP GROUP g c STREAMS {_one} {_two} > >\r\n";
        CreateGroups();
        _client.Send(read);
        _node.Gate.Log.Clear();

        Assert.Equal("*-1\r\n", _client.Send(read));
        Assert.Equal([$"Sequential: Query {_one}, Query {_two}"], _node.Gate.Log);
    }

    [Fact]
    public void XREADGROUP_delivers_nothing_if_a_group_is_destroyed_after_its_peek()
    {
        using FakeConnection other = _node.Connect();
        CreateGroups();
        _client.Send($"XADD {_one} 1 f v\r\n");

        _client.Feed($"XREADGROUP GROUP g c STREAMS {_one} {_two} > >\r\n");
        other.Feed($"XGROUP DESTROY {_two} g\r\n");

        Assert.StartsWith($"-NOGROUP No such key '{_two}'", _client.Send(""), StringComparison.Ordinal);
        Assert.Equal(FirstEntries(_one), _client.Send($"XREADGROUP GROUP g c STREAMS {_one} >\r\n"));
    }

    [Theory]
    [InlineData("EXISTS", 3)]
    [InlineData("TOUCH", 3)]
    [InlineData("DEL", 2)]
    [InlineData("UNLINK", 2)]
    public void A_command_that_counts_keys_is_one_request(string name, int count)
    {
        _client.Send($"SET {_one} 1\r\nSADD {_two} member\r\n");
        _node.Gate.Log.Clear();

        Assert.Equal($":{count}\r\n", _client.Call(name, _one, _two, "absent", _one));
        Assert.Single(_node.Gate.Log);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Commands_may_have_more_keys_than_a_batch_has_operations()
    {
        string[] keys = [.. Enumerable.Range(0, Limits.MaxBatchOperations + 1).Select(i => $"{i}")];
        _client.Send($"SET 0 first\r\nLPUSH 7 element\r\nSET {keys[^1]} last\r\n");
        _node.Gate.Log.Clear();

        string nulls = string.Concat(Enumerable.Repeat("$-1\r\n", keys.Length - 2));
        Assert.Equal($"*{keys.Length}\r\n$5\r\nfirst\r\n{nulls}$4\r\nlast\r\n", _client.Call(["MGET", .. keys]));
        Assert.Equal(":3\r\n", _client.Call(["EXISTS", .. keys]));
        Assert.Equal(":3\r\n", _client.Call(["DEL", .. keys, "0"]));
        Assert.Equal(3, _node.Gate.Log.Count);
        Assert.Equal(":0\r\n", _client.Call("DBSIZE"));
    }

    [Theory]
    [InlineData("PING")]
    [InlineData("CLIENT TRACKING ON")]
    public void A_pipeline_of_MGETs_is_one_request(string first)
    {
        _client.Send($"HELLO 3\r\n{first}\r\nSET {_one} 1\r\n");
        _node.Gate.Log.Clear();

        string replies = _client.Send(string.Concat(Enumerable.Repeat($"MGET {_one} {_two}\r\n", 20)));

        Assert.Equal(string.Concat(Enumerable.Repeat("*2\r\n$1\r\n1\r\n_\r\n", 20)), replies);
        Assert.Single(_node.Gate.Log, line => line.Contains("Query", StringComparison.Ordinal));
    }

    [Fact]
    public void Held_reads_are_not_sent_until_the_client_reads_its_replies()
    {
        using FakeConnection client = _node.Connect(new RespOptions { MaxUnsentBytes = 1_000_000 });
        client.Feed($"MGET {_one} {_two}\r\n");
        client.Feed("LRANGE list 0 -1\r\n");
        client.UnsentBytes = 1_000_000;
        _node.Gate.DeliverAll();
        Assert.Single(_node.Gate.Log);

        client.UnsentBytes = 0;
        client.Session.OnDrained();
        Assert.Equal("Query list", _node.Gate.Log[^1]);
    }

    [Fact]
    public void After_READONLY_each_key_is_read_by_itself_but_DEL_is_still_atomic()
    {
        _client.Send($"READONLY\r\nMGET {_one} {_two}\r\n");
        Assert.Equal(RequestFlags.Stale, _node.Gate.LastFlags);
        _client.Call("DEL", _one, _two);

        Assert.Equal([$"Get {_one}", $"Get {_two}", $"Batch: Delete {_one}, Delete {_two}"], _node.Gate.Log);
    }

    [Fact]
    public void Values_above_the_limit_of_a_reply_are_refused()
    {
        using FakeConnection client = _node.Connect(new RespOptions { MaxGatheredBytes = 1000 });
        client.Call("SET", _one, new string('v', 600));

        Assert.StartsWith("-ERR the values are too large", client.Call("MGET", _one, _two, _one), StringComparison.Ordinal);
    }

    private static string FirstEntries(params string[] streams) =>
        $"*{streams.Length}\r\n" + string.Concat(streams.Select(static key => Entries(key, 1)));

    private static string Entries(string key, params int[] ids) => $"*2\r\n${key.Length}\r\n{key}\r\n*{ids.Length}\r\n"
        + string.Concat(ids.Select(static id => $"*2\r\n$3\r\n{id}-0\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n"));

    private void CreateGroups() => _client.Send($"XGROUP CREATE {_one} g 0 MKSTREAM\r\nXGROUP CREATE {_two} g 0 MKSTREAM\r\n");
}
