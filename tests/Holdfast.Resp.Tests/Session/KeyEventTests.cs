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

    [Theory]
    [InlineData("redis", "incrby rpush rpush ltrim lrem lpop del")]
    [InlineData("legacy", "set lpush rpush rpop del")]
    public void A_setting_chooses_the_names(string names, string events)
    {
        Assert.Equal("+OK\r\n", _writer.Send($"CONFIG SET keyspace-event-names {names}\r\n"));
        Assert.EndsWith($"\r\n{names}\r\n", _writer.Send("CONFIG GET keyspace-event-names\r\n"), StringComparison.Ordinal);
        _listener.Send("SUBSCRIBE __keyspace@0__:{k}1 __keyspace@0__:{k}2\r\n");
        _writer.Send("INCR {k}1\r\n");
        string messages = _listener.Send("");
        _writer.Send("RPUSH {k}2 a\r\nRPUSH {k}2 b\r\nLTRIM {k}2 0 -1\r\nLREM {k}2 1 b\r\nLPOP {k}2\r\n");
        Assert.Equal(events, NamesIn(messages + _listener.Send("")));
    }

    [Theory]
    [InlineData("BLPOP other k 0", "rpush lpop del")]
    [InlineData("BRPOPLPUSH k other 0", "rpush rpop del")]
    public void A_client_that_was_blocked_pops_after_the_push(string pop, string events)
    {
        using FakeConnection blocked = _node.Connect();
        _listener.Send("SUBSCRIBE __keyspace@0__:k\r\n");
        Assert.Equal("", blocked.Send(pop + "\r\n"));
        _writer.Send("RPUSH k a\r\n");
        Assert.Equal(events, NamesIn(_listener.Send("")));
    }

    [Fact]
    public void Expired_fields_are_published_and_the_last_one_deletes_the_hash()
    {
        _writer.Send("HSETEX k PX 100 FIELDS 2 a 1 b 1\r\nHSETEX k EX 5 FIELDS 1 c 1\r\n");
        _listener.Send("SUBSCRIBE __keyspace@0__:k\r\n");
        foreach (string events in (string[])["hexpired", "hexpired del"])
        {
            _node.Clock.UnixTimeMicroseconds += 3_000_000;
            _writer.Send("SET other v\r\n");
            Assert.Equal(events, NamesIn(_listener.Send("")));
        }
    }

    [Theory]
    [InlineData(10, "incrby")]
    [InlineData(2_500, "")]
    public void A_script_whose_events_would_exceed_the_commit_succeeds_and_disconnects_subscribers(int keys, string events)
    {
        _node.Gate.BudgetBytes = 184 << 20;
        _listener.Send("SUBSCRIBE __keyspace@0__:k\r\n");
        string script = $"for i = 1, {keys} do redis.call('INCR', string.rep('x', 4000) .. i) end return redis.call('INCR', 'k')";
        Assert.Equal(":1\r\n", _writer.Call("EVAL", script, "0"));
        Assert.Equal((events, events.Length == 0), (NamesIn(_listener.Take()), _listener.IsCutOff));
    }

    [Theory]
    [InlineData(10, "incrby")]
    [InlineData(2_500, "")]
    public void A_transaction_whose_events_would_exceed_the_commit_succeeds_and_disconnects_subscribers(int keys, string events)
    {
        _node.Gate.BudgetBytes = 184 << 20;
        _listener.Send("SUBSCRIBE __keyspace@0__:k\r\n");
        string increments = string.Concat(Enumerable.Range(1, keys - 1).Select(i => $"INCR {new string('x', 4000)}{i}\r\n"));
        string reply = _writer.Send($"MULTI\r\n{increments}INCR k\r\nMSETEX 4 a 1 b 1 c 1 d 1\r\nEXEC\r\n");
        Assert.EndsWith($"*{keys + 1}\r\n" + string.Concat(Enumerable.Repeat(":1\r\n", keys + 1)), reply, StringComparison.Ordinal);
        Assert.Equal((events, events.Length == 0), (NamesIn(_listener.Take()), _listener.IsCutOff));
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
        _node.Gate.EndPolls();
        int before = _node.Gate.Log.Count;
        _node.Gate.DeliverAll();
        Assert.Equal(before, _node.Gate.Log.Count);
    }

    private static string NamesIn(string messages) => string.Join(' ', messages.Split("\r\n").Where((_, line) => line % 7 == 6));
}
