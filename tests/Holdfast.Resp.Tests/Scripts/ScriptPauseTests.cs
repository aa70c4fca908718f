using System.Buffers;
using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>Whatever keeps a script busy, the engine can interrupt and pause it. The fake clock is stopped by default.</summary>
public sealed class ScriptPauseTests : IDisposable
{
    private const string Spin = "local function spin() for i = 1, 10000 do end end ";

    private readonly FakeNode _node = new();
    private readonly FakeConnection _client;

    public ScriptPauseTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("for i = 1, 500 do spin() end")]
    [InlineData("for i = 1, 500 do pcall(spin) end")]
    [InlineData("coroutine.wrap(function() for i = 1, 500 do spin() end end)()")]
    [InlineData("local t = {} for i = 1, 100 do t[i] = -i end table.sort(t, function(a, b) spin() return a < b end)")]
    [InlineData("string.gsub(string.rep('a', 500), '.', spin)")]
    [InlineData("for i = 1, 70000 do redis.call('time') end")]
    public void A_long_script_takes_effect_once_and_another_script_can_run_in_its_pauses(string body)
    {
        IKeyProgram? other = null;
        _node.Gate.ChangeProgram = program => other = program;
        _client.Call("EVAL", "return ARGV[1]", "0", "other");
        List<int> reports = [];
        _node.Gate.ChangeProgram = program => new Observed(program, reports, other);

        string reply = _client.Call("EVAL", $"{Spin} redis.call('incr', 'n') {body} return ARGV[1] .. redis.call('incr', 'n')", "0", "own");

        Assert.Equal("$4\r\nown2\r\n", reply);
        Assert.Equal(2, reports.Count);
        Assert.True(reports[0] >= 20 && reports[1] > reports[0], $"reports: {reports[0]}, {reports[1]}");
    }

    [Fact]
    public void A_script_can_pause_before_each_copy_of_a_huge_argument()
    {
        List<int> reports = [];
        _node.Gate.ChangeProgram = program => new Observed(program, reports, between: null);

        string reply = _client.Call("EVAL", "return redis.call('hset', 'jobs', 'job', ARGV[1])", "0", new string('x', 16 << 20));

        // The copies are the Lua string, the command, its request and its write.
        Assert.Equal(":1\r\n", reply);
        Assert.InRange(reports[^1], 4, int.MaxValue);
    }

    [Fact]
    public void A_scheduled_script_does_not_see_a_time_before_its_commit()
    {
        _node.Gate.ChangeProgram = program => new Observed(program, [], between: null) { StoppedMicros = 4_102_444_800_123_001 };

        Assert.Equal("*2\r\n$10\r\n4102444800\r\n$6\r\n123001\r\n", _client.Call("EVAL", "return redis.call('time')", "0"));
    }

    [Fact]
    public void Time_does_not_go_back_after_a_script_in_a_transaction()
    {
        _node.Gate.ChangeProgram = program => new Observed(program, [], between: null) { StoppedMicros = 4_102_444_800_123_001 };
        const string Start = "*2\r\n$10\r\n1700000000\r\n$6\r\n123456\r\n";
        const string Later = "*2\r\n$10\r\n4102444800\r\n$6\r\n123001\r\n";

        _client.Send("MULTI\r\nTIME\r\nEVAL \"return redis.call('time')\" 0\r\nTIME\r\n");

        Assert.Equal($"*3\r\n{Start}{Later}{Later}", _client.Call("EXEC"));
    }

    [Fact]
    public void A_transaction_with_a_long_script_takes_effect_once()
    {
        _client.Call("MULTI");
        _client.Call("INCR", "n");
        _client.Call("EVAL", "for i = 1, 5e6 do end return redis.call('incr', 'n')", "0");
        _client.Call("INCR", "n");
        Assert.Equal("*3\r\n:1\r\n:2\r\n:3\r\n", _client.Call("EXEC"));
    }

    [Theory]
    [InlineData("local t = {1} for i = 1, 40 do t = {t, t} end return t")]
    [InlineData("local t = {} t[1] = t t[2] = t return t")]
    [InlineData("local t = {} for i = 1, 40 do t = {map = {a = t, b = t}} end return t")]
    [InlineData("local t = 1 for i = 1, 4 do local u = {} for j = 1, 1000 do u[j] = t end t = u end return t")]
    public void A_reply_of_exponential_size_is_refused_before_the_script_counts_as_long(string script)
    {
        List<int> reports = [];
        _node.Gate.ChangeProgram = program => new Observed(program, reports, between: null);

        Assert.Matches("^-ERR the script.* (memory limit|for a reply)", _client.Call("EVAL", script, "0"));
        Assert.InRange(Assert.Single(reports), 0, 2);
    }

    [Fact]
    public void A_large_reply_that_repeats_a_table_is_written_whole()
    {
        string expected = "*1\r\n:1\r\n";
        for (int i = 0; i < 16; i++)
        {
            expected = $"*2\r\n{expected}{expected}";
        }

        Assert.Equal(expected, _client.Call("EVAL", "local t = {1} for i = 1, 16 do t = {t, t} end return t", "0"));
    }

    [Theory]
    [InlineData("redis.call('rpush', 'k', text)")]
    [InlineData("redis.call('xadd', 'k', i, 'f', text)")]
    [InlineData("redis.call('json.set', 'k', '$', '[]', 'nx') redis.call('json.arrappend', 'k', '$', cjson.encode(text))")]
    public void A_script_pauses_within_a_large_dump_and_restore(string add)
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect();
        client.Call("EVAL", $"local text = string.rep('x', 140000) for i = 1, 15 do {add} end", "0");
        string dump = client.Call("DUMP", "k");
        string payload = dump[(dump.IndexOf('\n', StringComparison.Ordinal) + 1)..^2];
        List<int> reports = [];
        node.Gate.ChangeProgram = program => new Observed(program, reports, between: null);
        (node.Clock.MeasuresCpuTime, node.Clock.MsPerLook) = (true, 5);

        Assert.Equal("+OK\r\n", client.Call("EVAL", "return redis.call('restore', 'copy', 0, ARGV[1])", "0", payload));
        Assert.InRange(reports[^1], 15, 100);
        Assert.Equal(dump, client.Call("EVAL", "return redis.call('dump', 'copy')", "0"));
        Assert.InRange(reports[^1], 15, 100);
    }

    [Fact]
    public void A_script_pauses_while_a_large_reply_becomes_a_table()
    {
        _client.Call("EVAL", "local job = string.rep('x', 1000) for i = 1, 2000 do redis.call('rpush', 'k', job) end", "0");
        List<int> reports = [];
        _node.Gate.ChangeProgram = program => new Observed(program, reports, between: null);
        (_node.Clock.MeasuresCpuTime, _node.Clock.MsPerLook) = (true, 5);

        Assert.Equal(":2000\r\n", _client.Call("EVAL", "return #redis.call('lrange', 'k', 0, -1)", "0"));
        Assert.InRange(reports[^1], 10, 100);
    }

    /// <summary>Counts how often each run reports its cost, and runs another program each time.</summary>
    private sealed class Observed(IKeyProgram program, List<int> reports, IKeyProgram? between) : IKeyProgram, IKeyCopies
    {
        private IKeyCopies _copies = null!;

        public bool LacksKey => _copies.LacksKey;

        public bool IsGivenUp => _copies.IsGivenUp;

        public long Cost => _copies.Cost;

        public long MemoryBytes => _copies.MemoryBytes;

        public ulong Version => _copies.Version;

        public ulong StoppedMicros { get; init; }

        public void Run(IKeyCopies copies)
        {
            _copies = copies;
            reports.Add(0);
            program.Run(this);
        }

        public bool MayContinue(long cost)
        {
            reports[^1]++;
            between?.Run(_copies);
            return _copies.MayContinue(cost);
        }

        public void GiveUp() => _copies.GiveUp();

        public void CarryOut(ReadOnlySpan<byte> requests, IBufferWriter<byte> replies) => _copies.CarryOut(requests, replies);
    }
}
