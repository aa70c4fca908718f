using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>The expected texts are replies of Redis 8.8 and, for the old text, of Redis 7.0.</summary>
public sealed class NumberTextTests
{
    private const string NotAFloat = "-ERR value is not a valid float";
    private const string NotSortable = "-ERR One or more scores can't be converted into double";
    private const string Store = "redis.call('SET', KEYS[1], tonumber(ARGV[1])) return redis.call('GET', KEYS[1])";

    [Theory]
    [InlineData("19.99", "19.99", "19.989999999999998")]
    [InlineData("-0.1", "-0.1", "-0.10000000000000001")]
    [InlineData("3", "3", "3")]
    [InlineData("1e17", "100000000000000000", "1e+17")]
    [InlineData("4611686018427387904", "4611686018427387904", "4.6116860184273879e+18")]
    [InlineData("9223372036854775808", "9223372036854776000", "9.2233720368547758e+18")]
    [InlineData("1.5e19", "1.5e+19", "1.5e+19")]
    [InlineData("1e23", "99999999999999990000000", "9.9999999999999992e+22")]
    [InlineData("1e-6", "0.000001", "9.9999999999999995e-07")]
    [InlineData("1e-7", "1e-7", "9.9999999999999995e-08")]
    [InlineData("12345.1234567", "1.23451234567e+4", "12345.123456699999")]
    [InlineData("-inf", "-inf", "-inf")]
    public void Scores_have_the_short_text_and_lua_numbers_follow_the_age_of_the_cluster(string number, string text, string oldText)
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect();
        client.Call("ZADD", "z", number, "m");
        Assert.Equal(Bulk(text), client.Call("ZSCORE", "z", "m"));
        Assert.EndsWith(Bulk(text), client.Call("ZSCAN", "z", "0"), StringComparison.Ordinal);
        Assert.Equal(Bulk(text), client.Call("EVAL", Store, "1", "k", number));

        node.FoundingLevel = 0;
        Assert.Equal(Bulk(text), client.Call("ZSCORE", "z", "m"));
        Assert.Equal(Bulk(oldText), client.Call("EVAL", Store, "1", "k", number));
    }

    [Fact]
    public void An_upgraded_cluster_finds_old_members_until_the_setting_changes()
    {
        FakeNode node = new() { FoundingLevel = 0 };
        using FakeConnection client = node.Connect();
        string[] find = ["EVAL", "return redis.call('SISMEMBER', KEYS[1], 0.1)", "1", "s"];
        client.Call("SADD", "s", "0.10000000000000001");
        Assert.Equal(":1\r\n", client.Call(find));
        Assert.EndsWith(Bulk("legacy"), client.Call("CONFIG", "GET", "lua-number-text"), StringComparison.Ordinal);
        Assert.EndsWith("redis, legacy\r\n", client.Call("CONFIG", "SET", "lua-number-text", "short"), StringComparison.Ordinal);

        Assert.Equal("+OK\r\n", client.Call("CONFIG", "SET", "lua-number-text", "Redis"));
        Assert.Equal("redis", node.Gate.Settings.Values["lua-number-text"]);
        Assert.Equal(":0\r\n", client.Call(find));
    }

    [Fact]
    public void Scores_and_coordinates_have_their_short_text()
    {
        using FakeConnection client = new FakeNode().Connect();
        client.Call("ZADD", "z", "0.1", "m");
        client.Call("GEOADD", "g", "13.361389", "38.115556", "m");
        Assert.EndsWith(Bulk("0.1"), client.Call("ZSCAN", "z", "0"), StringComparison.Ordinal);
        Assert.Contains(Bulk("13.361389338970184"), client.Call("GEOPOS", "g", "m"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ZINCRBY a 0x1.8p3 m", "12")]
    [InlineData("ZINCRBY a 0x1.000000000000080000000000000000001 m", "1.0000000000000002")]
    [InlineData("ZINCRBY a 0x1p-1075 m", NotAFloat)]
    [InlineData("ZINCRBY a 1e400 m", NotAFloat)]
    [InlineData("ZINCRBY a 1e-400 m", NotAFloat)]
    [InlineData("ZINCRBY a 0.0e-400 m", "0")]
    [InlineData("ZINCRBY a 5e-324 m", "5e-324")]
    [InlineData("ZADD a inf m;ZADD a NX INCR -inf m", "$-1")]
    [InlineData("ZADD a 16 m;ZCOUNT a 0x10 1e400", ":1")]
    [InlineData("SET a 0x10;INCRBYFLOAT a -0x.8", "15.5")]
    [InlineData("INCRBYFLOAT a 3e-4951", "0")]
    [InlineData("HINCRBYFLOAT a f 0XAp-1", "5")]
    [InlineData("GEOADD a 0x10 0x10 m", ":1")]
    [InlineData("RPUSH a 0x10 3;SORT a", "0x10")]
    [InlineData("RPUSH a 1e-400;SORT a", NotSortable)]
    [InlineData("ZADD a 0 m;ZUNION 1 a WEIGHTS -1 WITHSCORES", "-0")]
    [InlineData("ZADD a 0 m;ZINTER 2 a a WEIGHTS -1 1 AGGREGATE MAX WITHSCORES", "-0")]
    [InlineData("ZADD a 0 m;ZUNIONSTORE a 1 a WEIGHTS -1;ZSCORE a m", "0")]
    [InlineData("ZADD a inf m;ZINTERSTORE a 2 a a WEIGHTS 1 0;ZSCORE a m", "0")]
    public void Floats_follow_redis(string commands, string reply) => Assert.Equal(reply, LastLine(commands));

    [Theory]
    [InlineData("0x10", "x")]
    [InlineData("-0.001", "x")]
    [InlineData("-0.002", "-ERR timeout is negative")]
    [InlineData("9223372036854775", "-ERR timeout is out of range")]
    [InlineData("1e400", "-ERR timeout is out of range")]
    [InlineData("1e5000", "-ERR timeout is not a float or out of range")]
    public void A_timeout_is_read_as_a_long_double(string timeout, string reply) =>
        Assert.Equal(reply, LastLine($"RPUSH a x;BLPOP a {timeout}"));

    [Fact]
    public void A_stream_read_refuses_a_timeout_that_overflows() =>
        Assert.Equal("-ERR timeout is out of range", LastLine($"XREAD BLOCK {long.MaxValue} STREAMS s $"));

    [Theory]
    [InlineData("0x1.00000000000008001", "1.0000000000000002")]
    [InlineData("0x1p99999999999", "inf")]
    public void Lua_rounds_a_hexadecimal_number_as_C_does(string number, string text)
    {
        using FakeConnection client = new FakeNode().Connect();
        Assert.Equal(Bulk(text), client.Call("EVAL", Store, "1", "k", number));
    }

    private static string LastLine(string commands)
    {
        using FakeConnection client = new FakeNode().Connect();
        return string.Concat(commands.Split(';').Select(command => client.Call(command.Split(' ')))).Split("\r\n")[^2];
    }

    private static string Bulk(string text) => $"${text.Length}\r\n{text}\r\n";
}
