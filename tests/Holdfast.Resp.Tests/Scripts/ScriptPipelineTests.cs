using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>Consecutive scripts of a connection, and commands on all keys in scripts.</summary>
public sealed class ScriptPipelineTests : IDisposable
{
    private const string Increment = "return redis.call('incr', KEYS[1])";

    private readonly FakeNode _node = new(routes: new FakeShards());
    private readonly FakeConnection _client;
    private readonly List<int> _calls = [];

    public ScriptPipelineTests()
    {
        _client = _node.Connect();
        _node.Gate.ChangeProgram = first =>
        {
            _calls.Add(0);
            for (IKeyProgram? program = first; program is not null; program = program.Following)
            {
                _calls[^1]++;
            }

            return first;
        };
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public void Consecutive_scripts_are_one_call_and_other_commands_keep_their_place()
    {
        string script = FakeConnection.Encode("EVAL", Increment, "1", "n");
        string unknown = FakeConnection.Encode("EVALSHA", new string('0', 40), "1", "n");

        string replies = _client.Send(script + script + unknown + script + FakeConnection.Encode("INCRBY", "n", "10") + script + script);

        Assert.Equal(":1\r\n:2\r\n-NOSCRIPT No matching script. Please use EVAL.\r\n:3\r\n:13\r\n:14\r\n:15\r\n", replies);
        Assert.Equal([3, 2], _calls);
    }

    [Fact]
    public void A_script_in_one_partition_joins_a_call_that_spans_partitions()
    {
        string spanning = FakeConnection.Encode("EVAL", Increment, "2", "a", "b");
        string local = FakeConnection.Encode("EVAL", Increment, "2", "a", "{a}other");

        Assert.Equal(":1\r\n:2\r\n:3\r\n:4\r\n", _client.Send(local + spanning + local + spanning));
        Assert.Equal([1, 3], _calls);
    }

    [Theory]
    [InlineData("redis.call('incr', KEYS[1]) string.rep('x', 2^31 - 1)", "-ERR the script exceeded its memory limit")]
    [InlineData("for i = 1, 3 do redis.call('setrange', 'big' .. i, 1e7, 'x') end redis.call('incr', KEYS[1])", "-ERR the size of")]
    public void A_script_that_exceeds_a_limit_fails_alone(string failing, string error)
    {
        _node.Gate.BudgetBytes = 184 << 20;
        string script = FakeConnection.Encode("EVAL", Increment, "1", "n");

        string[] replies = _client.Send(script + FakeConnection.Encode("EVAL", failing, "1", "n") + script).Split("\r\n");

        Assert.Equal((":1", ":2"), (replies[0], replies[2]));
        Assert.StartsWith(error, replies[1], StringComparison.Ordinal);
        Assert.Equal(":1\r\n", _client.Call("DBSIZE"));
    }

    [Fact]
    public void Scripts_of_one_call_build_on_each_others_changes_of_a_collection()
    {
        _client.Call(["RPUSH", "list", .. Enumerable.Range(0, 2_000).Select(i => $"{i}")]);
        string[] scripts =
        [
            "redis.call('ltrim', KEYS[1], 0, 1)",
            "redis.call('pexpire', KEYS[1], 60000) redis.call('rpush', KEYS[1], 'a')",
            "redis.call('rename', KEYS[1], 'other') redis.call('rpush', KEYS[1], 'b')",
            "redis.call('rpoplpush', 'other', KEYS[1])",
        ];

        _client.Send(string.Concat(scripts.Select(script => FakeConnection.Encode("EVAL", script, "1", "list"))));

        Assert.Equal([4], _calls);
        Assert.Equal("*2\r\n$1\r\na\r\n$1\r\nb\r\n", _client.Call("LRANGE", "list", "0", "-1"));
        Assert.Equal("*2\r\n$1\r\n0\r\n$1\r\n1\r\n", _client.Call("LRANGE", "other", "0", "-1"));
        Assert.Equal((":-1\r\n", ":60\r\n"), (_client.Call("TTL", "list"), _client.Call("TTL", "other")));
    }

    [Theory]
    [InlineData("names = redis.call('keys', 'k:*')")]
    [InlineData("local at = '0' repeat local page = redis.call('scan', at, 'match', 'k:*', 'count', 3) at = page[1] "
        + "for _, name in ipairs(page[2]) do names[#names + 1] = name end until at == '0'")]
    public void A_listing_shows_all_partitions_with_the_changes_of_its_script(string listing)
    {
        _client.Call(["MSET", "other", "1", .. Enumerable.Range(0, 10).SelectMany(i => (string[])[$"k:{i}", "1"])]);
        const string Changes = "redis.call('del', 'k:3') redis.call('set', 'k:4', 2) redis.call('sadd', 'k:new', 1) local names = {} ";

        string reply = _client.Call("EVAL", $"{Changes} {listing} table.sort(names) return table.concat(names, ' ')", "0");

        Assert.Equal("k:0 k:1 k:2 k:4 k:5 k:6 k:7 k:8 k:9 k:new", reply.Split("\r\n")[1]);
        Assert.Equal(":0\r\n", _client.Call("EXISTS", "k:3"));
    }
}
