using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Transactions;

/// <summary>The limits of KEYS and SWAPDB stop their whole transaction.</summary>
public sealed class DatabaseLimitTests
{
    private const string Aborted = "; none of the transaction's commands were applied\r\n";

    private readonly FakeNode _node = new();

    [Fact]
    public void A_transaction_whose_KEYS_matches_too_many_keys_writes_nothing()
    {
        using FakeConnection client = _node.Connect(new RespOptions { MaxKeysReply = 2 });
        client.Send("MSET a 1 b 1 c 1\r\n");

        Assert.EndsWith(Aborted, client.Send("MULTI\r\nKEYS a\r\nKEYS *\r\nDEL a b c\r\nEXEC\r\n"), StringComparison.Ordinal);
        Assert.Equal(":3\r\n", client.Send("DBSIZE\r\n"));
    }

    [Theory]
    [InlineData("SET mark 1")]
    [InlineData("EVAL \"redis.call('SET', KEYS[1], 1)\" 1 mark")]
    public void A_transaction_whose_SWAPDB_has_too_many_keys_writes_nothing(string write)
    {
        using FakeConnection client = _node.Connect(new RespOptions { MaxSwappedKeys = 3_333 });
        client.Call(["MSET", .. Enumerable.Range(0, 3_334).SelectMany(static i => new[] { $"k{i}", "1" })]);

        Assert.EndsWith(Aborted, client.Send($"MULTI\r\n{write}\r\nSWAPDB 0 1\r\nEXEC\r\n"), StringComparison.Ordinal);
        Assert.Equal(":3334\r\n", client.Send("DBSIZE\r\n"));

        client.Send("DEL k0 k1\r\n");
        Assert.EndsWith("+OK\r\n", client.Send($"MULTI\r\n{write}\r\nSWAPDB 0 1\r\nEXEC\r\n"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n:3333\r\n", client.Send("SELECT 1\r\nDBSIZE\r\n"));
    }

    [Fact]
    public void SWAPDB_moves_the_keys_that_its_transaction_has_written()
    {
        using FakeConnection client = _node.Connect();
        client.Send("SET old 1\r\n");

        Assert.EndsWith("*2\r\n+OK\r\n+OK\r\n", client.Send("MULTI\r\nSET new 1\r\nSWAPDB 0 1\r\nEXEC\r\n"), StringComparison.Ordinal);

        Assert.Equal(":0\r\n+OK\r\n:2\r\n", client.Send("DBSIZE\r\nSELECT 1\r\nDBSIZE\r\n"));
    }

    [Theory]
    [InlineData("SWAPDB 0 1", "b=2 c=2|a=1 b=1|")]
    [InlineData("SWAPDB 0 1;SWAPDB 1 2", "b=2 c=2||a=1 b=1")]
    [InlineData("APPEND c 3;RENAME a d;DEL b;SWAPDB 1 0", "b=2 c=2|c=3 d=1|")]
    [InlineData("FLUSHDB;SET c 3;SWAPDB 0 1", "b=2 c=2|c=3|")]
    [InlineData("FLUSHALL;SET c 3;SWAPDB 0 1", "|c=3|")]
    [InlineData("SET d 4;DBSIZE;SWAPDB 0 2", "|b=2 c=2|a=1 b=1 d=4")]
    [InlineData("EVAL \"redis.call('SET', 'c', 3)\" 0;SWAPDB 0 1;SWAPDB 1 2", "b=2 c=2||a=1 b=1 c=3")]
    [InlineData("SWAPDB 0 1;DEL b;SET d 4", "c=2 d=4|a=1 b=1|")]
    public void SWAPDB_sees_the_earlier_commands_of_its_transaction(string commands, string databases)
    {
        using FakeConnection client = _node.Connect();
        client.Send("SELECT 1\r\nMSET b 2 c 2\r\nSELECT 0\r\nMSET a 1 b 1\r\n");
        string ContentOf(int database)
        {
            client.Send($"SELECT {database}\r\n");
            return string.Join(' ',
                from key in "abcd"
                let reply = client.Send($"GET {key}\r\n")
                where reply != "$-1\r\n"
                select $"{key}={reply[4]}");
        }

        string replies = client.Send($"MULTI;{commands};EXEC;".Replace(";", "\r\n", StringComparison.Ordinal));

        Assert.EndsWith("+OK\r\n", replies, StringComparison.Ordinal);
        Assert.Equal(databases, string.Join('|', Enumerable.Range(0, 3).Select(ContentOf)));
    }
}
