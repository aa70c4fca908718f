using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>The commands that came after Redis 7.0: one example of each, and what can't be compared with a real server.</summary>
public sealed class NewerCommandTests : IDisposable
{
    private const string Group = "XADD s 1 a b;XADD s 2 c d;XGROUP CREATE s g 0;XREADGROUP GROUP g c COUNT 1 STREAMS s >";

    private readonly FakeNode _node = new();
    private readonly FakeConnection _client;

    public NewerCommandTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("SET k a", "SET k b IFEQ x;SET k b IFEQ a GET EX 9;TTL k;DELEX k IFNE b;DELEX k IFEQ b", "$-1 a :9 :0 :1")]
    [InlineData("SET k v", "DIGEST k;SET k w IFDEQ f7042be43fb80714;SET k x IFDEQ f7042be43fb80714", "f7042be43fb80714 +OK $-1")]
    [InlineData("SET b 0", "MSETEX 3 a 1 b 2 c 3 NX;MSETEX 3 a 1 b 2 c 3 EX 9;MGET a b c;TTL c", ":0 :1 1 2 3 :9")]
    [InlineData("SET n 8", "INCREX n BYINT 5 UBOUND 10;INCREX n BYINT 5 UBOUND 10 SATURATE EX 9 ENX;TTL n", ":8 :0 :10 :2 :9")]
    [InlineData("SET a c;SET b a", "BITOP DIFF d a b;BITCOUNT d;BITOP ONE d a b b;BITCOUNT d", ":1 :1 :1 :1")]
    [InlineData("ZADD z 0.5 a 2 b", "ZRANK z a WITHSCORE;ZUNION 2 z z AGGREGATE COUNT WITHSCORES", ":0 0.5 a 2 b 2")]
    [InlineData("HSET h a 1;ZADD z 1 b", "HSCAN h 0 NOVALUES;ZSCAN z 0 NOSCORES", "0 a 0 b")]
    [InlineData("GEOADD p 1 1 in 3 3 out", "GEOSEARCH p BYPOLYGON 3 0 0 4 0 0 4", "in")]
    [InlineData("PING", "WAITAOF 1 0 0;TS.GET k", ":1 :0 -ERR unknown command 'TS.GET': Holdfast does not support time series commands")]
    [InlineData(Group, "XREAD STREAMS s +;XDELEX s ACKED IDS 3 1 2 0;XACKDEL s g ACKED IDS 1 1;XLEN s", "s 2-0 c d :2 :2 :-1 :1 :1")]
    [InlineData(Group, "XTRIM s MAXLEN 0 ACKED;XTRIM s MAXLEN 0 DELREF;XPENDING s g - + 9", ":0 :2")]
    [InlineData(Group, "XNACK s g FATAL IDS 1 1;XPENDING s g - + 9;XCLAIM s g d 999999 1 JUSTID", ":1 1-0 :-1 :9223372036854775807 1-0")]
    public void A_command_replies_as_in_redis_8(string setup, string commands, string expected)
    {
        Run(setup);
        Assert.Equal(expected, Run(commands));
    }

    [Theory]
    [InlineData("SMEMBERS s")]
    [InlineData("SUNION s t")]
    [InlineData("SINTER s s")]
    [InlineData("SDIFF s t")]
    [InlineData("SORT s BY nosort")]
    [InlineData("SSCAN s 0 COUNT 5")]
    [InlineData("MULTI;SMEMBERS s;EXEC")]
    [InlineData("EVAL \"return redis.call('smembers',KEYS[1])\" 1 s")]
    public void A_set_of_512_integers_is_returned_in_order(string command)
    {
        int[] members = [.. Enumerable.Range(0, 512).Select(i => (i * 37 % 512 * 1000) - 9000)];
        Run($"SADD s {string.Join(' ', members)}");
        Assert.EndsWith(string.Join(' ', members.Order()), Run(command), StringComparison.Ordinal);
    }

    [Fact]
    public void A_duplicate_is_recognized_in_a_copy_of_the_stream_until_it_expires()
    {
        Run("XGROUP CREATE s g 0 MKSTREAM;XCFGSET s IDMP-DURATION 2");
        string first = Run("XADD s IDMP p i * a b");
        Run("XREADGROUP GROUP g c STREAMS s >;COPY s a;RENAME a b;RENAME b c");
        _node.Clock.UnixTimeMicroseconds += 1_998_000;
        Assert.Equal($"{first} :1", Run("XADD c IDMP p i * a other;XLEN c"));
        _node.Clock.UnixTimeMicroseconds += 2_000;
        Assert.EndsWith(" :2", Run("XADD c IDMP p i * a b;XLEN c"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_restored_stream_keeps_its_idempotency_ids_and_released_entries()
    {
        Run($"{Group};XREADGROUP GROUP g c STREAMS s >;XNACK s g FAIL IDS 2 2 1;XCFGSET s IDMP-MAXSIZE 7");
        string first = Run("XADD s IDMP p i * a b");
        string dump = _client.Call("DUMP", "s");
        Assert.Equal("+OK\r\n", _client.Call("RESTORE", "c", "0", dump[(dump.IndexOf('\n', StringComparison.Ordinal) + 1)..^2]));
        Assert.Equal(Run("XINFO STREAM s FULL"), Run("XINFO STREAM c FULL"));
        Assert.Equal($"{first} :3", Run("XADD c IDMP p i * a other;XLEN c"));
    }

    [Theory]
    [InlineData("sanitize-dump-payload", "yes", "no")]
    public void A_fixed_setting_can_be_read_and_set_only_to_its_value(string name, string value, string other)
    {
        Assert.Equal($"{name} {value} +OK", Run($"CONFIG GET {name};CONFIG SET {name} {value}"));
        Assert.StartsWith("-ERR", Run($"CONFIG SET {name} {other}"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_expired_ids_of_stopped_producers_do_not_accumulate()
    {
        long SizeAfterRound(int round)
        {
            _node.Clock.UnixTimeMicroseconds += 200_000_000;
            Run(string.Join(';', Enumerable.Range(0, 300).Select(i => $"XADD s IDMP p{round}-{i} i MAXLEN 0 * a b")));
            return long.Parse(Run("MEMORY USAGE s")[1..], provider: null);
        }

        long[] sizes = [.. Enumerable.Range(0, 8).Select(SizeAfterRound)];
        Assert.InRange(sizes[^1], 1, 2 * sizes[0]);
    }

    [Fact]
    public void A_blocked_consumer_claims_an_entry_once_it_is_idle()
    {
        Run(Group + ";XDEL s 2");
        Assert.Equal("", Run("XREADGROUP GROUP g d BLOCK 0 CLAIM 1000 STREAMS s >"));
        string reply = "";
        for (int step = 0; step < 10; step++)
        {
            Assert.Equal("", reply);
            _node.Clock.UnixTimeMicroseconds += 100_000;
            _node.Clock.MonotonicMs += 100;
            reply = Flatten(_client.Send(""));
        }

        Assert.Equal("s 1-0 a b :1000 :1", reply);
    }

    [Fact]
    public void A_consumer_that_finds_nothing_is_seen_but_not_active()
    {
        Run(Group + ";XDEL s 2");
        _node.Clock.UnixTimeMicroseconds += 300_000;
        Run("XREADGROUP GROUP g c STREAMS s >;XREADGROUP GROUP g d STREAMS s >");
        Assert.Equal("name c pending :1 idle :0 inactive :300 name d pending :0 idle :0 inactive :-1", Run("XINFO CONSUMERS s g"));
    }

    // The values of replies, without the lengths of arrays and strings.
    private static string Flatten(string replies) => string.Join(
        ' ', replies.Split("\r\n", StringSplitOptions.RemoveEmptyEntries).Where(line => line is not ['*' or '$', not '-', ..]));

    private string Run(string commands) => Flatten(_client.Send(commands.Replace(";", "\r\n", StringComparison.Ordinal) + "\r\n"));
}
