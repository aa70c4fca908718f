using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>With <c>pipeline-order strict</c>, requests for different partitions are never in flight at the same time.</summary>
public sealed class StrictOrderTests : IDisposable
{
    private readonly FakeShards _shards = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly string _one;
    private readonly string _two;

    public StrictOrderTests()
    {
        _node = new FakeNode(4, _shards, _shards);
        _client = _node.Connect();
        (_one, _two) = (_shards.KeyIn(1, "one"), _shards.KeyIn(2, "two"));
        Assert.Equal("+OK\r\n", _client.Call("CONFIG", "SET", "pipeline-order", "STRICT"));
        _node.Gate.Log.Clear();
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public void The_setting_is_stored_for_the_cluster_and_can_be_switched_off()
    {
        Assert.Equal("strict", _node.Gate.Settings.Values[SharedSettings.PipelineOrder]);
        Assert.EndsWith("\r\nstrict\r\n", _client.Call("CONFIG", "GET", "pipeline-order"), StringComparison.Ordinal);
        Assert.EndsWith("partition, strict\r\n", _client.Call("CONFIG", "SET", "pipeline-order", "any"), StringComparison.Ordinal);

        _client.Call("CONFIG", "SET", "pipeline-order", "partition");
        _client.Feed($"SET {_one} 1\r\nSET {_two} 1\r\n");
        Assert.Equal([$"Put {_one}", $"Put {_two}"], _node.Gate.Log[^2..]);
    }

    [Fact]
    public void Commands_in_different_partitions_commit_together()
    {
        Assert.Equal(":1\r\n:1\r\n$1\r\nv\r\n", _client.Send($"HSET {_one} f v\r\nLPUSH {_two} job\r\nHGET {_one} f\r\n"));
        Assert.Equal([$"Sequential: Call {_one}, Call {_two}, Query {_one}"], _node.Gate.Log);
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
        _client.Feed($"LRANGE {_one} 0 -1\r\nHGETALL {_one}\r\nLRANGE {_two} 0 -1\r\n");
        Assert.Equal([$"Query {_one}", $"Query {_one}"], _node.Gate.Log);

        _node.Gate.Deliver(1);
        Assert.Equal(2, _node.Gate.Log.Count);
        _node.Gate.Deliver(1);
        Assert.Equal($"Query {_two}", _node.Gate.Log[^1]);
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
