using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>By default, requests for different partitions are never in flight at the same time.</summary>
public sealed class StrictOrderTests : IDisposable
{
    private readonly FakeShards _shards = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly string _one;
    private readonly string _two;

    public StrictOrderTests()
    {
        _shards.Current = _shards.Current with { FeatureLevel = new FeatureLevelView(FeatureLevels.Newest, FeatureLevels.Newest, []) };
        _node = new FakeNode(4, _shards, _shards);
        _client = _node.Connect();
        (_one, _two) = (_shards.KeyIn(1, "one"), _shards.KeyIn(2, "two"));
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public void The_order_is_strict_until_the_cluster_stores_another()
    {
        Assert.EndsWith("\r\nstrict\r\n", _client.Call("CONFIG", "GET", "pipeline-order"), StringComparison.Ordinal);
        Assert.EndsWith("partition, strict\r\n", _client.Call("CONFIG", "SET", "pipeline-order", "any"), StringComparison.Ordinal);

        _client.Call("CONFIG", "SET", "pipeline-order", "PARTITION");
        Assert.Equal("partition", _node.Gate.Settings.Values[SharedSettings.PipelineOrder]);
        _client.Feed($"SET {_one} 1\r\nSET {_two} 1\r\n");
        Assert.Equal([$"Put {_one}", $"Put {_two}"], _node.Gate.Log[^2..]);
    }

    [Fact]
    public void Commands_in_different_partitions_commit_together()
    {
        Assert.Equal(":1\r\n:1\r\n$1\r\nv\r\n", _client.Send($"HSET {_one} f v\r\nLPUSH {_two} job\r\nHGET {_one} f\r\n"));
        Assert.Equal([$"Sequential: Call {_one}, Call {_two}, Query {_one}"], _node.Gate.Log);
    }

    [Theory]
    [InlineData("LPUSH ONE a b|LTRIM ONE 0 0|LPUSH TWO a|LREM TWO 0 a|LRANGE ONE 0 -1")]
    [InlineData("HGETALL ONE|HGETALL TWO|STRLEN ONE|SMEMBERS TWO|JSON.MGET ONE TWO $")]
    [InlineData("ZADD ONE 1 a|ZREMRANGEBYRANK ONE 0 -2|ZRANGE ONE 0 9|XADD TWO 1 f v|XTRIM TWO MAXLEN 5|XRANGE TWO - +|DUMP ONE")]
    [InlineData("SET ONE 1|PING|SELECT 1|MULTI|LPUSH TWO a|LTRIM TWO 0 9|EXEC|GET ONE")]
    [InlineData("CLIENT NO-TOUCH ON|GET ONE|HGETALL TWO|MGET ONE TWO")]
    public void Short_commands_of_any_kind_share_one_request(string commands)
    {
        using FakeConnection single = new FakeNode(4, _shards, _shards).Connect();
        string expected = string.Concat(commands.Split('|').Select(command => single.Send(Pipeline(command))));

        Assert.Equal(expected, _client.Send(Pipeline(commands)));
        Assert.Equal(1, _node.Gate.Requests);
    }

    [Fact]
    public void Reads_of_a_client_that_touches_no_keys_are_packed_without_its_writes()
    {
        _client.Send(Pipeline("CLIENT NO-TOUCH ON|SET ONE 1|SET TWO 1|GET ONE|GET TWO"));

        Assert.Equal([$"Sequential: Put {_one}, Put {_two}", $"Sequential: Get {_one}, Get {_two}"], _node.Gate.Log);
        Assert.True(_node.Gate.LastFlags.HasFlag(UseMeasures.NoTouch));
    }

    [Theory]
    [InlineData("BCAST", 1)]
    [InlineData("BCAST NOLOOP", 0)]
    public void The_writes_of_a_caching_client_share_a_commit_and_are_invalidated_as_usual(string options, int invalidations)
    {
        _client.Send($"HELLO 3\r\nCLIENT TRACKING ON {options}\r\n");

        string replies = _client.Send(Pipeline("SET ONE 1|LPUSH TWO a")) + _client.Send("PING\r\n");

        Assert.Contains($"Sequential: Put {_one}, Call {_two}", _node.Gate.Log);
        Assert.All([_one, _two], key => Assert.Equal(invalidations, replies.Split("\r\n").Count(line => line == key)));
    }

    [Fact]
    public void A_call_over_HTTP_keeps_its_order_and_the_cluster_port_does_not_wait()
    {
        (string first, string second) = (_shards.KeyIn(0), _shards.KeyIn(3));
        string pipeline = $"SET {first} 1\r\nSET {second} 1\r\n";
        using FakeConnection call = _node.Connect(new RespOptions().ForCalls());
        using FakeConnection cluster = _node.Connect(new RespOptions { Cluster = true });

        call.Feed(pipeline);
        cluster.Feed(pipeline);

        Assert.Equal([$"Sequential: Put {first}, Put {second}", $"Put {first}", $"Put {second}"], _node.Gate.Log);
    }

    [Fact]
    public void Commands_in_one_partition_do_not_wait_for_each_other()
    {
        _client.Feed($"SET {_one} 1\r\nGET {_one}\r\n");
        _client.Feed($"INCR {_one}\r\n");

        Assert.Equal([$"Put {_one}", $"Get {_one}", $"Increment {_one}"], _node.Gate.Log);
    }

    [Theory]
    [InlineData("SET ONE 1", "GET TWO")]
    [InlineData("GET ONE", "GET TWO")]
    [InlineData("SET ONE 1|SET TWO 1 NONSENSE", "SET TWO 1")]
    [InlineData("SET ONE 1|PING", "SET TWO 1")]
    [InlineData("SET ONE 1", "MULTI|SET TWO 1|EXEC")]
    [InlineData("MULTI|SET ONE 1|EXEC", "SET TWO 1")]
    [InlineData("SET ONE 1", "WATCH ONE TWO")]
    [InlineData("READONLY|SET ONE 1|GET ONE", "SET TWO 1")]
    [InlineData("SET ONE 1|PUBLISH news 1", "SET ONE 2")]
    [InlineData("SET ONE 1|SPUBLISH news 1", "SET ONE 2")]
    [InlineData("SET ONE 1", "SCRIPT LOAD return")]
    [InlineData("SET ONE 1", "PUBSUB NUMSUB news")]
    [InlineData("PUBSUB NUMSUB news", "SET ONE 1")]
    public void A_command_waits_for_requests_that_are_in_flight_to_another_partition(string first, string second)
    {
        _client.Feed(Pipeline(first));
        int sent = _node.Gate.Requests;
        _client.Feed(Pipeline(second));
        Assert.Equal(sent, _node.Gate.Requests);

        _client.Send("");
        Assert.True(_node.Gate.Requests > sent);
    }

    [Fact]
    public void Consecutive_messages_and_commands_that_only_concern_the_connection_do_not_wait()
    {
        int sent = _node.Gate.Requests;
        _client.Feed("PUBLISH news 1\r\nPUBLISH news 2\r\n");
        Assert.Equal(sent + 2, _node.Gate.Requests);

        _client.Send("");
        _client.Feed(Pipeline("SET ONE 1|PING|CLIENT ID|SET ONE 2"));
        Assert.Equal(sent + 4, _node.Gate.Requests);
    }

    [Fact]
    public void CLIENT_UNBLOCK_wakes_a_client_only_after_the_earlier_writes()
    {
        using FakeConnection worker = _node.Connect();
        string id = worker.Call("CLIENT", "ID")[1..^2];
        worker.Send(Pipeline("BLPOP TWO 0"));

        _client.Feed(Pipeline($"SADD ONE queue|CLIENT UNBLOCK {id}"));
        Assert.True(worker.Session.IsBlocked);

        Assert.Equal(":1\r\n:1\r\n", _client.Send(""));
    }

    [Fact]
    public void Commands_that_cannot_be_packed_are_sent_one_partition_at_a_time()
    {
        string value = new('v', PipelinePack.MaxBytes);
        _client.Feed(string.Concat(new[] { _one, _one, _two }.Select(key => FakeConnection.Encode("SET", key, value))));
        Assert.Equal([$"Put {_one}", $"Put {_one}"], _node.Gate.Log);

        _node.Gate.Deliver(1);
        Assert.Equal(2, _node.Gate.Log.Count);
        _node.Gate.Deliver(1);
        Assert.Equal($"Put {_two}", _node.Gate.Log[^1]);
    }

    [Fact]
    public void The_commands_of_a_refused_pack_stay_in_order()
    {
        _node.Gate.Fails = (operation, _) => operation == Operation.Batch ? new Fault(FaultCode.MemoryFull, Outcome.NotApplied, "") : null;
        _client.Feed($"DEL {_one}\r\nDEL {_two}\r\nDEL {_one}\r\n");

        for (int sent = 1; sent <= 4; sent++)
        {
            Assert.Equal(sent, _node.Gate.Log.Count);
            _node.Gate.Deliver(1);
        }

        Assert.Equal(":0\r\n:0\r\n:0\r\n", _client.Take());
    }

    [Fact]
    public void Reads_after_READONLY_do_not_wait()
    {
        _client.Feed($"READONLY\r\nGET {_one}\r\nGET {_two}\r\n");

        Assert.Equal([$"Get {_one}", $"Get {_two}"], _node.Gate.Log);
    }

    private string Pipeline(string commands) => commands.Replace("ONE", _one, StringComparison.Ordinal)
        .Replace("TWO", _two, StringComparison.Ordinal).Replace("|", "\r\n", StringComparison.Ordinal) + "\r\n";
}
