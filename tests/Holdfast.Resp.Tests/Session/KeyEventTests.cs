using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>What those who listen are told of changes of keys.</summary>
public sealed class KeyEventTests : IDisposable
{
    private readonly FakeNode _node = new();
    private readonly FakeConnection _listener;
    private readonly FakeConnection _writer;

    public KeyEventTests() => (_listener, _writer) = (_node.Connect(), _node.Connect());

    public void Dispose()
    {
        _listener.Dispose();
        _writer.Dispose();
    }

    [Theory]
    [InlineData("SET k v", "set")]
    [InlineData("SET k v EX 100", "set expire")]
    [InlineData("DEL old", "del:old")]
    [InlineData("RPUSH k a b;LPUSH k c;RPOP k;LPOP k;LSET k 0 x", "rpush lpush rpop lpop lset")]
    [InlineData("HSET k f v g w;HDEL k f;EXPIRE k 100;PERSIST k", "hset hdel expire persist")]
    [InlineData("SADD k a b;SREM k a", "sadd srem")]
    [InlineData("ZADD k 1 a 2 b;ZREM k a", "zadd zrem")]
    [InlineData("XADD k 1 a b;XADD k MAXLEN 1 2 a b;XDEL k 2;XSETID k 3;EXPIRE k 100", "xadd xadd xtrim xdel xsetid expire")]
    [InlineData(
        "XGROUP CREATE k g $ MKSTREAM;XADD k 1 a b;XREADGROUP GROUP g c STREAMS k >;XACK k g 1;XGROUP SETID k g 0;XGROUP DELCONSUMER k g c;XGROUP DESTROY k g",
        "xgroup-create xadd xgroup-createconsumer xgroup-setid xgroup-delconsumer xgroup-destroy")]
    [InlineData("SELECT 5;SET k v", "set@5")]
    public void Each_change_of_a_key_is_an_event(string commands, string events)
    {
        _writer.Send("SET old v\r\n");
        _listener.Send("PSUBSCRIBE __keyevent@*__:*\r\n");
        _writer.Send(commands.Replace(";", "\r\n", StringComparison.Ordinal) + "\r\n");
        string[] told = _listener.Send("").Split("\r\n").Where((_, line) => line % 9 is 6 or 8).Chunk(2).Where(pair => pair.Length == 2)
            .Select(pair => (pair[0].Split(':')[1], pair[1], pair[0][11..pair[0].IndexOf("__:", StringComparison.Ordinal)]))
            .Select(told => told.Item1 + (told.Item2 == "k" ? "" : ":" + told.Item2) + (told.Item3 == "0" ? "" : "@" + told.Item3)).ToArray();
        Assert.Equal(events, string.Join(' ', told));
    }

    [Fact]
    public void That_a_key_has_expired_is_told_in_its_channel()
    {
        _listener.Send("SUBSCRIBE __keyspace@0__:k\r\n");
        _writer.Send("SET k v PX 100\r\n");
        Assert.Contains("\r\nset\r\n", _listener.Send(""), StringComparison.Ordinal);
        _node.Clock.UnixTimeMicroseconds += 1_000_000;
        _writer.Send("SET other v\r\n");
        Assert.Equal("*3\r\n$7\r\nmessage\r\n$16\r\n__keyspace@0__:k\r\n$7\r\nexpired\r\n", _listener.Send(""));
    }

    [Fact]
    public void Who_listens_to_everything_is_told_only_what_is_set()
    {
        _listener.Send("PSUBSCRIBE *\r\n");
        _writer.Send("SET k v\r\n");
        Assert.Equal("", _listener.Send(""));
        Assert.Equal("+OK\r\n", _writer.Send("CONFIG SET notify-keyspace-events Eg\r\n"));
        Assert.Equal("*2\r\n$22\r\nnotify-keyspace-events\r\n$2\r\ngE\r\n", _writer.Send("CONFIG GET notify-keyspace-events\r\n"));
        _writer.Send("SET k v\r\nDEL k\r\n");
        Assert.Equal("*4\r\n$8\r\npmessage\r\n$1\r\n*\r\n$18\r\n__keyevent@0__:del\r\n$1\r\nk\r\n", _listener.Send(""));
    }

    [Fact]
    public void Nobody_is_followed_when_nobody_listens()
    {
        _listener.Send("SUBSCRIBE __keyspace@0__:k news\r\nUNSUBSCRIBE __keyspace@0__:k\r\n");
        _writer.Send("SET k v\r\n");
        Assert.Equal("", _listener.Send(""));
        int before = _node.Gate.Log.Count;
        _node.Gate.DeliverAll();
        Assert.Equal(before, _node.Gate.Log.Count);
    }
}
