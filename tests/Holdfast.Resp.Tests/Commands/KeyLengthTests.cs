using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>The empty key, long keys, and keys that are too long to exist.</summary>
public sealed class KeyLengthTests
{
    private const string Usual = "the-key";

    // KEY stands for the key under test. No reply depends on the order of keys or on the time.
    private static readonly string[] Writes =
    [
        "SET KEY v EX 100", "GET KEY", "TTL KEY", "KEYS *", "KEYS KEY", "SCAN 0 COUNT 1000", "RANDOMKEY", "DBSIZE", "MGET KEY a",
        "RENAME KEY a", "COPY a KEY", "DEL a", "MOVE KEY 3", "SWAPDB 0 3", "SWAPDB 3 2", "EXISTS KEY", "FLUSHALL",
        "RPUSH KEY 2 1 3", "SORT KEY", "BLPOP a KEY 0", "LMPOP 2 a KEY LEFT", "LMOVE KEY KEY LEFT RIGHT", "UNLINK KEY",
        "HSET KEY f v", "HGETALL KEY", "DEL KEY", "SADD KEY m", "SUNIONSTORE KEY KEY a", "SMEMBERS KEY", "DEL KEY",
        "ZADD KEY 1 m", "BZPOPMIN KEY 0", "XADD KEY 1-1 f v", "XREAD STREAMS KEY 0", "XACK KEY g 1-1", "XPENDING KEY g", "DEL KEY",
        "WATCH KEY", "MULTI", "MSET KEY 1", "INCR KEY", "KEYS *", "EXEC",
        "EVAL return{KEYS[1],redis.call('incr',KEYS[1]),redis.call('keys','*')} 1 KEY", "PEXPIRE KEY 0", "DBSIZE",
    ];

    private static readonly string[] Reads =
    [
        "GET KEY", "MGET a KEY", "EXISTS KEY a", "TYPE KEY", "TTL KEY", "STRLEN KEY", "HGETALL KEY", "HMGET KEY f g", "LRANGE KEY 0 -1",
        "SUNION KEY b", "ZSCORE KEY m", "XLEN KEY", "XREAD STREAMS KEY 0", "PFCOUNT KEY", "DUMP KEY", "SORT KEY", "COPY KEY b", "KEYS KEY",
        "DEL KEY", "GETDEL KEY", "LPOP KEY", "RENAME KEY b", "WATCH KEY", "MULTI", "GET KEY", "INCR a", "EXEC",
        "EVAL return{redis.call('get',ARGV[1])} 0 KEY",
    ];

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 2)]
    [InlineData(32_768, 0)]
    [InlineData(32_768, 2)]
    public void An_empty_or_long_key_works_like_any_other(int length, int database)
    {
        string key = new('k', length);
        string[] expected =
            [.. Run(Writes, Usual, database).Select(reply => reply.Replace($"$7\r\n{Usual}", $"${length}\r\n{key}").Replace(Usual, key))];

        Assert.Equal(expected, Run(Writes, key, database));
    }

    [Theory]
    [InlineData(Limits.MaxKeyBytes + 1, 0)]
    [InlineData(Limits.MaxKeyBytes, 2)]
    [InlineData(100_000, 0)]
    public void A_key_that_is_too_long_reads_as_absent(int length, int database) =>
        Assert.Equal(Run(Reads, Usual, database), Run(Reads, new string('k', length), database));

    [Theory]
    [InlineData("SET KEY v")]
    [InlineData("MSET a 1 KEY v")]
    [InlineData("RENAME a KEY")]
    [InlineData("SUNIONSTORE KEY a")]
    public void A_write_to_a_key_that_is_too_long_is_refused(string command)
    {
        Assert.DoesNotContain("invalid-key", Run([command], new string('k', Limits.MaxKeyBytes), 0)[0], StringComparison.Ordinal);
        Assert.Equal(
            ["-ERR invalid-key not-applied: a key must have at most 40960 bytes\r\n", ":0\r\n"],
            Run([command, "DBSIZE"], new string('k', Limits.MaxKeyBytes + 1), 0));
    }

    [Fact]
    public void Stored_names_keep_the_slot_that_a_cluster_client_computes()
    {
        FakeShards routes = new();
        byte[] tooLong = new byte[Limits.MaxKeyBytes + 1];
        tooLong[^1] = 1;

        Assert.Equal(routes.SlotOf([]), routes.SlotOf(Primitives.KeyDatabase.EmptyKey));
        Assert.Equal(routes.SlotOf(tooLong), routes.SlotOf(AbsentKey.For(tooLong, routes)));
    }

    private static string[] Run(string[] commands, string key, int database)
    {
        using FakeConnection client = new FakeNode(partitions: 4, routes: new FakeShards()).Connect();
        client.Call("SELECT", $"{database}");
        return [.. commands.Select(command => client.Call([.. command.Split(' ').Select(word => word == "KEY" ? key : word)]))];
    }
}
