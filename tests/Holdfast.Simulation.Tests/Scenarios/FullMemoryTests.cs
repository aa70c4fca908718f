namespace Holdfast.Simulation.Tests;

/// <summary>At the memory limit, the cluster admits what Redis admits, and still stays bounded.</summary>
public sealed class FullMemoryTests : IDisposable
{
    private const string Library = """
        #!lua name=queue
        redis.register_function('pop', function() return redis.call('LPOP', '{a}list') end)
        redis.register_function('refill', function() redis.call('LPOP', '{a}list') return redis.call('RPUSH', '{a}list', 'x') end)
        redis.register_function{function_name='force', callback=function() return redis.call('SET', 'k', 1) end, flags={'allow-oom'}}
        """;

    private readonly RedisScene _redis = new(static options => options with { MaxMemoryBytes = 100_000 });

    public FullMemoryTests()
    {
        _redis.Call("FUNCTION LOAD", Library);
        _redis.Pipeline(
            "RPUSH {a}list 1 2 3 4 5 6 7 8 9", "SADD {a}set 1 2 3", "ZADD {a}zset 1 a 2 b", "HSET {a}hash f v g w", "SET {a}lock me");

        // One write takes the nodes far past their limit, as lowering the limit would.
        Assert.Equal("OK", _redis.Call("SET filler x*400000"));
        _redis.Settle();
        AssertRefused(_redis.Call("SET more 1"));
    }

    public void Dispose() => _redis.Dispose();

    [Fact]
    public void Keys_and_members_can_move_between_partitions()
    {
        Assert.Equal("OK", _redis.Call("RENAME {a}hash {b}hash"));
        Assert.Equal("1", _redis.Call("SMOVE {a}set {b}set 1"));
        Assert.Equal("OK 1", _redis.Exec("RENAME {b}hash {c}hash", "LPOP {a}list"));
        Assert.Equal("1", _redis.Call("MOVE {a}lock 1"));
        AssertRefused(_redis.Call("COPY {c}hash {a}hash"));
        AssertRefused(_redis.Call("LMOVE {a}list {b}list LEFT LEFT"));
        AssertRefused(_redis.Exec("RENAME {c}hash {a}hash", "SET k 1"));
    }

    [Fact]
    public void A_script_without_flags_is_judged_by_its_first_write()
    {
        Assert.Equal("1", _redis.Eval("return redis.call('PEXPIRE', '{a}lock', 30000)"));
        Assert.Equal("1", _redis.Eval("redis.call('HDEL', '{a}hash', 'f') return redis.call('ZREM', '{a}zset', 'a')"));
        Assert.Equal("1", _redis.Eval("return redis.call('ZADD', '{b}reserved', 1, redis.call('LPOP', '{a}list'))"));
        Assert.Equal("OK", _redis.Eval("return redis.call('SET', '{a}job', redis.call('RPOPLPUSH', '{a}list', '{a}active'))"));
        AssertRefused(_redis.Eval("redis.call('GET', '{a}lock') redis.call('RPUSH', '{a}list', 0) redis.call('DEL', '{a}set')"));
        Assert.Equal(["7", "3"], _redis.Pipeline("LLEN {a}list", "SCARD {a}set"));
    }

    [Fact]
    public void A_script_with_flags_adds_data_only_with_allow_oom()
    {
        Assert.Equal("1", _redis.Call("FCALL pop 0"));
        Assert.Equal("OK", _redis.Call("FCALL force 0"));
        Assert.Equal("8", _redis.Eval("#!lua flags=no-writes\nreturn redis.call('LLEN', '{a}list')"));
        Assert.Equal("2", _redis.Eval("#!lua flags=allow-oom\nreturn redis.call('INCR', 'k')"));
        AssertRefused(_redis.Call("FCALL refill 0"));
        AssertRefused(_redis.Eval("#!lua\nredis.call('DEL', 'k') return redis.call('SET', 'k', 1)"));
    }

    [Fact]
    public void A_script_does_not_lend_its_admission_to_its_neighbors()
    {
        const string Add = "EVAL redis.call('SET','{a}new',1) 1 {a}list";
        const string Pop = "EVAL redis.call('SET','{a}job',redis.call('LPOP','{a}list')) 1 {a}list";

        for (_redis.Node = 0; _redis.Node < 3; _redis.Node++)
        {
            Assert.Equal(["", "OOM", ""], _redis.Pipeline(Pop, Add, Pop).Select(static reply => reply.Split(' ')[0]));
            AssertRefused(_redis.Exec(Pop, "SET {a}new 1"));
            AssertRefused(_redis.Exec("DEL {a}set", Add));
        }
    }

    [Fact]
    public void Scripts_that_keep_adding_are_stopped_and_those_that_free_memory_are_not()
    {
        const string Grow = "redis.call('DEL', '{a}none') return redis.call('RPUSH', '{a}list', string.rep('x', 500000))";

        string[] replies = [.. Enumerable.Range(0, 12).Select(_ => _redis.Eval(Grow))];

        // Four fit into the reserve of 2 MiB. While another node's report is outdated, one of them can be refused at first.
        Assert.Equal(["10", "11", "12", "13"], replies.Where(static reply => !reply.StartsWith("OOM ", StringComparison.Ordinal)));
        AssertRefused(replies[^1]);
        Assert.Equal("OK", _redis.Eval("return redis.call('SET', '{a}job', #redis.call('RPOP', '{a}list'))"));
    }

    [Fact]
    public void Small_jobs_can_be_taken_after_other_scripts_have_used_up_the_reserve()
    {
        const string Grow = "redis.call('DEL', '{a}none') return redis.call('RPUSH', '{a}log', string.rep('x', 1500000))";
        const string Double = "return redis.call('RPUSH', '{a}log', string.rep(redis.call('LPOP', '{a}log'), 2))";
        const string Take = "EVAL redis.call('SET','{a}job'..redis.call('LPOP','{a}list'),string.rep('x',500)) 1 {a}list";
        Assert.Equal(["1", "1"], [_redis.Eval(Grow), _redis.Eval(Double)]);
        AssertRefused(_redis.Eval("redis.call('DEL', '{a}none') return redis.call('SET', '{a}new', 1)"));

        Assert.All(_redis.Pipeline([.. Enumerable.Repeat(Take, 6)]), static reply => Assert.Equal("", reply));
        Assert.Equal("1", _redis.Eval("return redis.call('ZADD', '{b}reserved', 1, redis.call('LPOP', '{a}list'))"));
        Assert.Equal("OK", _redis.Eval("return redis.call('SET', '{a}job', redis.call('RPOPLPUSH', '{a}list', '{a}active'))"));
    }

    [Fact]
    public void Libraries_can_be_deleted_but_not_loaded()
    {
        AssertRefused(_redis.Call("FUNCTION LOAD REPLACE", Library));
        Assert.Equal(40, _redis.Call("SCRIPT LOAD return(1)").Length);
        Assert.Equal(["OK", "OK"], _redis.Pipeline("FUNCTION DELETE queue", "FUNCTION FLUSH"));

        _redis.Call("DEL filler");
        _redis.Settle();
        _redis.Settle();
        Assert.Equal("queue", _redis.Call("FUNCTION LOAD", Library));
    }

    private static void AssertRefused(string reply) => Assert.StartsWith("OOM ", reply, StringComparison.Ordinal);
}
