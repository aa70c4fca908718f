using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>The fake clock stands still, so only counts end these scripts, unless a test says otherwise.</summary>
public sealed class ScriptLimitTests : IDisposable
{
    private const string TooMuchWork = "the script exceeded its CPU time limit of 1000 ms";
    private const string TooMuchMemory = "the script exceeded its memory limit of 268435456 bytes";

    private readonly FakeNode _node = new(scriptLimits: new() { CpuTime = TimeSpan.FromSeconds(1), MemoryBytes = 256 << 20 });
    private readonly FakeConnection _client;

    public ScriptLimitTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData("while true do redis.call('sintercard', 2, KEYS[1], KEYS[1]) end", TooMuchWork)]
    [InlineData("return string.find(string.rep('a', 1e6), '[' .. string.rep('b', 1e5) .. ']')", TooMuchWork)]
    [InlineData("local t = {string.rep('a', 1e5)} for i = 1, 60 do t = {t, t} end return t", TooMuchMemory)]
    [InlineData("local s = string.rep('a', 1e6) while true do redis.pcall('publish', 'c', s) end", TooMuchMemory)]
    [InlineData("local s = string.rep('a', 1e6) while true do pcall(redis.call, 'hset', 'h', 'f', s) end", TooMuchMemory)]
    [InlineData("local s, t = string.rep('a', 1e7), {} for i = 1, 99 do t[i] = s end redis.call('del', unpack(t))", TooMuchMemory)]
    public void A_script_that_causes_too_much_ends_without_effect(string script, string error)
    {
        _client.Call(["SADD", "set", .. Enumerable.Range(0, 10_000).Select(i => $"{i}")]);
        string reply = _client.Call("EVAL", "redis.call('set', 'mark', 1) " + script, "3", "set", "mark", "h");

        Assert.StartsWith("-ERR " + error, reply, StringComparison.Ordinal);
        Assert.Equal(":0\r\n", _client.Call("EVAL", "return redis.call('exists', 'mark', 'h')", "0"));
        Assert.DoesNotContain(_node.Gate.Log, request => request.StartsWith("Publish", StringComparison.Ordinal));
    }

    [Fact]
    public void Old_values_of_a_string_take_no_memory()
    {
        _client.Call("SETBIT", "bloom", "32000000", "1");
        const string Script = "for i = 1, 100 do redis.call('setbit', KEYS[1], i * 31991, 1) end return redis.call('bitcount', KEYS[1])";
        Assert.Equal(":101\r\n", _client.Call("EVAL", Script, "1", "bloom"));
    }

    [Fact]
    public void Cheap_commands_on_a_large_collection_cost_little()
    {
        _client.Call(["SADD", "set", .. Enumerable.Range(0, 50_000).Select(i => $"{i}")]);
        const string Script = "local n = 0 for i = 1, 100000 do n = n + redis.call('sismember', KEYS[1], i) end return n";
        Assert.Equal(":49999\r\n", _client.Call("EVAL", Script, "1", "set"));
    }

    [Fact]
    public void The_scripts_of_a_transaction_share_their_limits()
    {
        const string Script = "local s = string.rep('a', 1e6) for i = 1, 100 do redis.call('publish', 'c', s) end";
        _client.Call("MULTI");
        _client.Call("EVAL", Script, "0");
        _client.Call("EVAL", Script, "0");
        Assert.StartsWith("-ERR " + TooMuchMemory, _client.Call("EXEC"), StringComparison.Ordinal);
    }

    [Fact]
    public void Work_that_is_not_counted_is_ended_by_its_CPU_time()
    {
        (_node.Clock.MeasuresCpuTime, _node.Clock.MsPerLook) = (true, 100);
        string reply = _client.Call("EVAL", "for i = 1, 1000 do pcall(type, i) end", "0");
        Assert.StartsWith("-ERR " + TooMuchWork, reply, StringComparison.Ordinal);
    }

    [Fact]
    public void A_script_may_take_any_number_of_steps_within_its_CPU_time() =>
        Assert.Equal(":24000000\r\n", _client.Call("EVAL", "local n = 0 for i = 1, 12e6 do n = n + 2 end return n", "0"));

    [Theory]
    [InlineData(true, "for i = 1, 3e6 do end", ":1\r\n")]
    [InlineData(false, "for i = 1, 3e6 do end", "-ERR the script exceeded its CPU time limit of 10 ms")]
    [InlineData(false, "table.insert({}, -2147483648, 1)", "-ERR the script exceeded its CPU time limit of 10 ms")]
    public void The_estimate_ends_a_script_only_where_CPU_time_is_not_measured(bool isMeasured, string script, string expected)
    {
        FakeNode node = new(scriptLimits: new() { CpuTime = TimeSpan.FromMilliseconds(10) });
        node.Clock.MeasuresCpuTime = isMeasured;
        using FakeConnection client = node.Connect();

        Assert.StartsWith(expected, client.Call("EVAL", script + " return 1", "0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hold() for i = 1, 100 do local garbage = s .. i end return 1", ":1")]
    [InlineData("publish() return 1", ":1")]
    [InlineData("hold() publish()", "-ERR the script exceeded its memory limit")]
    [InlineData("publish() hold()", "-ERR the script exceeded its memory limit")]
    public void Live_Lua_values_and_messages_share_the_memory_limit(string script, string expected)
    {
        const string Functions = "local s, t = string.rep('x', 2^20), {} local function hold() for i = 1, 9 do t[i] = s .. i end end "
            + "local function publish() for i = 1, 4 do redis.call('publish', 'c', s) end end ";
        using FakeConnection client = new FakeNode(scriptLimits: new() { MemoryBytes = 16 << 20 }).Connect();

        Assert.StartsWith(expected, client.Call("EVAL", Functions + script, "0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("table.concat(redis.call('time'), '.')")]
    [InlineData("math.random(1e9)")]
    [InlineData("redis.call('srandmember', KEYS[1])")]
    public void A_script_that_runs_again_names_the_same_key(string name)
    {
        _client.Call(["SADD", "set", .. Enumerable.Range(0, 10_000).Select(i => $"{i}")]);
        int runs = 0;
        _node.Gate.ChangeProgram = program => new Observed(program, () => _node.Clock.UnixTimeMicroseconds += ++runs);

        // The count of subscribers takes a second run, and another name would take a third.
        string script = $"local key = 'k' .. {name} redis.call('set', key, 1 + redis.call('publish', key, '')) return key";
        string key = _client.Call("EVAL", script, "1", "set").Split("\r\n")[1];

        Assert.Equal(2, runs);
        Assert.Equal("$1\r\n1\r\n", _client.Call("GET", key));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_script_visits_100000_undeclared_keys_in_one_run_after_an_interrupted_one()
    {
        int runs = 0;
        _node.Gate.ChangeProgram = program => new Observed(program, () => runs++);

        Assert.Equal(":0\r\n", _client.Call("EVAL", "for i = 1, 100000 do redis.call('set', 'k' .. i, i) end return 0", "0"));
        string sum = _client.Call("EVAL", "local n = 0 for i = 1, 100000 do n = n + redis.call('get', 'k' .. i) end return n", "0");

        Assert.Equal((":5000050000\r\n", 4), (sum, runs));
    }

    [Fact]
    public void A_script_deletes_more_than_it_could_copy()
    {
        for (int i = 0; i < 20; i++)
        {
            _client.Call("SETRANGE", $"large{i}", $"{15 << 20}", "x");
        }

        const string Script =
            "local n = 0 for i = 0, 19 do n = n + redis.call('exists', 'large' .. i) + redis.call('del', 'large' .. i) end return n";

        Assert.Equal(":40\r\n", _client.Call("EVAL", Script, "0"));
        Assert.Equal(":0\r\n", _client.Call("DBSIZE"));
    }

    private sealed class Observed(IKeyProgram program, Action beforeRun) : IKeyProgram
    {
        public void Run(IKeyCopies copies)
        {
            beforeRun();
            program.Run(copies);
        }
    }
}
