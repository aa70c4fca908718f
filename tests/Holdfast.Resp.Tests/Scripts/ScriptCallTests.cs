using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>A command works in a script as it does in a transaction.</summary>
public sealed class ScriptCallTests
{
    [Theory]
    [InlineData("BLPOP none list 0")]
    [InlineData("BLPOP none 0")]
    [InlineData("BRPOP list 0")]
    [InlineData("BLMOVE list other LEFT RIGHT 0")]
    [InlineData("BRPOPLPUSH list other 0")]
    [InlineData("BRPOPLPUSH none other 0")]
    [InlineData("BZPOPMIN none sorted 0")]
    [InlineData("BZPOPMAX sorted 0")]
    [InlineData("WAIT 0 0")]
    [InlineData("MOVE list 1")]
    [InlineData("MOVE none 1")]
    [InlineData("OBJECT ENCODING sorted")]
    public void A_command_has_the_same_reply(string command)
    {
        using FakeConnection direct = Connect(), scripted = Connect();
        direct.Call("MULTI");
        direct.Call(command.Split(' '));

        // Lua has only one kind of null.
        string expected = direct.Call("EXEC").Replace("*-1", "$-1", StringComparison.Ordinal);

        Assert.Equal(expected, scripted.Call(["EVAL", "return {redis.call(unpack(ARGV))}", "0", .. command.Split(' ')]));
    }

    [Theory]
    [InlineData("redis.call('hgetall', 'hash').map.f", "$1\r\nv\r\n")]
    [InlineData("next(redis.call('hgetall', 'none').map) == nil", ":1\r\n")]
    [InlineData("redis.call('smembers', 'set').set.m", ":1\r\n")]
    [InlineData("redis.call('zrange', 'sorted', 0, -1, 'withscores')[2][2].double", ":2\r\n")]
    [InlineData("redis.call('zincrby', 'sorted', '-inf', 'a').double == -math.huge", ":1\r\n")]
    [InlineData("redis.call('get', 'none') == nil", ":1\r\n")]
    [InlineData("redis.call('info', 'server').verbatim_string.format", "$3\r\ntxt\r\n")]
    public void A_reply_in_RESP3_becomes_the_Lua_value_of_its_type(string expression, string expected)
    {
        using FakeConnection client = Connect();
        client.Call("HSET", "hash", "f", "v");
        client.Call("SADD", "set", "m");

        string reply = client.Call("EVAL", $"redis.setresp(3) local v = {expression} return v == true and 1 or v", "0");

        Assert.Equal(expected, reply);
    }

    [Fact]
    public void A_number_is_hashed_as_its_text()
    {
        using FakeConnection client = Connect();

        Assert.Equal("$40\r\n180505679cfe0cca79bae51fdda0296b7cd9c493\r\n", client.Call("EVAL", "return redis.sha1hex(0.1)", "0"));
    }

    [Theory]
    [InlineData("2", "$23\r\n12345678901234567890123\r\n")]
    [InlineData("3", "(12345678901234567890123\r\n")]
    public void A_script_can_return_a_big_number(string protocol, string expected)
    {
        using FakeConnection client = Connect();
        client.Call("HELLO", protocol);

        Assert.Equal(expected, client.Call("EVAL", "return {big_number='12345678901234567890123'}", "0"));
    }

    [Fact]
    public void A_script_that_runs_out_of_memory_within_a_reply_does_not_affect_the_next_one()
    {
        using FakeConnection client = new FakeNode(scriptLimits: new() { MemoryBytes = 4 << 20 }).Connect();
        client.Call("SET", "k", new string('x', 1 << 19));

        string reply = client.Call("EVAL", "return #redis.call('mget', unpack(ARGV))", "0", "k", "k", "k", "k", "k", "k", "k", "k", "k");

        Assert.StartsWith("-ERR the script exceeded its memory limit", reply, StringComparison.Ordinal);
        Assert.Equal(":2\r\n", client.Call("EVAL", "return #redis.call('mget', 'k', 'none')", "0"));
    }

    private static FakeConnection Connect()
    {
        FakeConnection client = new FakeNode().Connect();
        client.Call("CONFIG", "SET", "zset-max-listpack-entries", "1");
        client.Call("RPUSH", "list", "a", "b");
        client.Call("ZADD", "sorted", "1", "a", "2", "b");
        return client;
    }
}
