using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class LargeCommandTests
{
    private readonly FakeConnection _client = new FakeNode(partitions: 4, routes: new FakeShards()).Connect();

    [Theory]
    [InlineData("HSET", 55_000)]
    [InlineData("ZADD", 55_000)]
    [InlineData("SADD", 110_000)]
    [InlineData("RPUSH", 110_000)]
    public void A_command_can_have_more_than_100000_arguments(string name, int added) =>
        Assert.Equal($":{added}\r\n", _client.Call([name, "k", .. Numbers(110_000)]));

    [Fact]
    public void A_large_mset_replaces_values_of_any_type_and_the_last_value_of_a_key_wins()
    {
        _client.Call("SET", "0", "old", "EX", "100");
        _client.Call("RPUSH", "2", "element");

        Assert.Equal("+OK\r\n", _client.Call(["MSET", .. Numbers(30_000), "4", "last"]));

        Assert.Equal("*3\r\n$1\r\n1\r\n$1\r\n3\r\n$4\r\nlast\r\n", _client.Call("MGET", "0", "2", "4"));
        Assert.Equal(":-1\r\n:15000\r\n", _client.Send("TTL 0\r\nDBSIZE\r\n"));
        _client.Call("MULTI");
        _client.Call(["MSET", .. Numbers(30_002)]);
        Assert.Equal("+QUEUED\r\n*2\r\n+OK\r\n:15001\r\n", _client.Send("DBSIZE\r\nEXEC\r\n"));
    }

    [Fact]
    public void A_large_msetnx_sets_all_keys_or_none()
    {
        _client.Call("SADD", "29998", "member");
        Assert.Equal(":0\r\n", _client.Call(["MSETNX", .. Numbers(30_000)]));
        Assert.Equal(":1\r\n:1\r\n", _client.Send("DBSIZE\r\nDEL 29998\r\n"));
        Assert.Equal(":1\r\n", _client.Call(["MSETNX", .. Numbers(30_000), "0", "again"]));
        Assert.Equal(":15000\r\n", _client.Call("DBSIZE"));
    }

    [Fact]
    public void A_transaction_can_have_100000_commands()
    {
        _client.Call("WATCH", "{t}0");
        _client.Call("MULTI");
        for (int i = 0; i < 100; i++)
        {
            _client.Send(string.Concat(Numbers(1_000).Select(number => $"INCR {{t}}{number}\r\n")));
        }

        string reply = _client.Call("EXEC");

        Assert.StartsWith("*100000\r\n:1\r\n", reply, StringComparison.Ordinal);
        Assert.EndsWith(":100\r\n", reply, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Numbers(int count) => Enumerable.Range(0, count).Select(i => $"{i}");
}
