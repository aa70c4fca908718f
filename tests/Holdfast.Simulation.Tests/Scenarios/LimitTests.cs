namespace Holdfast.Simulation.Tests;

/// <summary>A limit that stops any part of a transaction or script stops all of it.</summary>
public sealed class LimitTests : IDisposable
{
    private const string Aborted = "; none of the transaction's commands were applied";

    private readonly RedisScene _redis = new(new SmallLimits(ValueBytes: 5_000, ReplyBytes: 10_000, WorkBytes: 20_000).Apply);

    public LimitTests() => _redis.Pipeline(
        "RPUSH {a}list x*4000 y*4000 z*4000", "SADD {a}set x*4000 y*4000 z*4000", "ZADD {a}zset 1 x*4000 2 y*4000 3 z*4000",
        "HSET {a}hash 1 x*4000 2 y*4000 3 z*4000", "XGROUP CREATE {a}stream g 0 MKSTREAM", "MSET {a}s x*4500 {b}s y*4500 {c}s z*4500");

    public void Dispose() => _redis.Dispose();

    [Fact]
    public void A_limit_aborts_its_transaction_in_one_partition_and_across_partitions()
    {
        string[][] transactions =
        [
            ["LRANGE {a}list 0 -1", "DEL {a}list"],
            ["LPOP {a}list 3"],
            ["SPOP {a}set 3"],
            ["ZPOPMIN {a}zset 3"],
            ["HGETDEL {a}hash FIELDS 3 1 2 3"],
            ["LMPOP 2 {b}none {a}list LEFT COUNT 3"],
            ["LPOP {a}list", "SPOP {a}set", "ZPOPMIN {a}zset"],
            ["GETDEL {a}s", "GETDEL {b}s", "GETDEL {c}s"],
            ["GET {c}s", "GET {c}s", "GETDEL {b}s", "GETDEL {a}s"],
            ["APPEND {a}s x*1000"],
            ["SETBIT {a}s 40000 1"],
            ["RENAME {a}s {b}s", "APPEND {b}s x*1000"],
            ["LMOVE {a}list {b}list LEFT LEFT", "APPEND {b}s x*1000"],
            ["LMOVE {a}list {b}list LEFT LEFT", "SUNION {a}set {b}none"],
            ["FLUSHALL", "SET {a}s x*4500", "GET {a}s", "GET {a}s", "GET {a}s"],
            ["LCS {a}s {a}s LEN", "LCS {a}s {a}s LEN"],
            ["XREADGROUP GROUP g c*1025 STREAMS {a}stream >"],
            [.. Enumerable.Repeat("BITCOUNT {a}s", 6)],
            ["LRANGE {a}list 0 -1", "EVAL return 0"],
        ];
        string before = State();

        foreach ((string[] commands, string mark) in transactions.SelectMany(static one => new[] { (one, "{a}mark"), (one, "{b}mark") }))
        {
            _redis.Node = (_redis.Node + 1) % 3;
            string reply = _redis.Exec([$"SET {mark} 1", .. commands]);

            Assert.True(reply.EndsWith(Aborted, StringComparison.Ordinal), $"{commands[0]} with {mark}: {reply}");
            Assert.Equal(before, State());
        }
    }

    [Theory]
    [InlineData("{a}mark")]
    [InlineData("{b}mark")]
    public void An_LCS_of_strings_that_are_too_long_aborts_its_transaction(string mark)
    {
        using var redis = new RedisScene(static options => options);
        redis.Call("SET {a}s x*12000");

        Assert.EndsWith(Aborted, redis.Exec($"SET {mark} 1", "LCS {a}s {a}s LEN"), StringComparison.Ordinal);

        Assert.Equal("0", redis.Call($"EXISTS {mark}"));
    }

    [Theory]
    [InlineData("redis.pcall('LRANGE', '{a}list', 0, -1)")]
    [InlineData("pcall(redis.call, 'APPEND', '{a}s', string.rep('x', 1000))")]
    [InlineData("redis.pcall('SET', '{a}s', string.rep('x', 6000))")]
    [InlineData("redis.pcall('SET', '{a}s', string.rep('x', 100000))")]
    [InlineData("redis.pcall('SET', string.rep('k', 50000), 1)")]
    [InlineData("redis.pcall('PUBLISH', string.rep('c', 20000), 1)")]
    public void A_script_cannot_catch_a_limit_error(string call)
    {
        string before = State();

        string reply = _redis.Eval($"redis.call('SET', '{{b}}mark', 1) {call} redis.call('DEL', '{{a}}list')");

        Assert.EndsWith("; none of its changes were applied", reply, StringComparison.Ordinal);
        Assert.Equal(before, State());
    }

    [Fact]
    public void A_limit_that_shows_when_a_command_is_queued_aborts_the_transaction()
    {
        string before = State();

        foreach (string command in (string[])["SET {a}s x*6000", "MSET k 1 {a}s x*6000", "SET k*50000 1", "PUBLISH c*20000 1"])
        {
            Assert.StartsWith("EXECABORT", _redis.Exec("DEL {a}list", command), StringComparison.Ordinal);
        }

        Assert.Equal(before, State());
    }

    [Fact]
    public void An_aborted_transaction_does_not_select_its_database()
    {
        Assert.EndsWith(Aborted, _redis.Exec("LPOP {a}list 3", "SELECT 1"), StringComparison.Ordinal);

        Assert.Equal("3", _redis.Call("LLEN {a}list"));
    }

    [Fact]
    public void An_error_that_Redis_has_too_does_not_abort_the_transaction()
    {
        Assert.Matches("^WRONGTYPE .* ERR index out of range 1$", _redis.Exec("INCR {a}list", "LSET {a}list 9 x", "DEL {b}s"));
    }

    [Fact]
    public void Pipelined_commands_fail_only_for_their_own_limits()
    {
        string[] replies = _redis.Pipeline("MSET {a}1 1 {b}1 1", "LPOP {a}list 3", "APPEND {b}s x*1000", "MSET {a}2 1 {b}2 1", "INCR {a}1");

        Assert.Equal(["OK", "ERR", "ERR", "OK", "2"], replies.Select(static reply => reply.Split(' ')[0]));
        Assert.Equal("3", _redis.Call("LLEN {a}list"));
    }

    private string State() => string.Join(' ', _redis.Pipeline(
        "DBSIZE", "LLEN {a}list", "SCARD {a}set", "ZCARD {a}zset", "HLEN {a}hash", "STRLEN {a}s", "STRLEN {b}s", "STRLEN {c}s"));
}
