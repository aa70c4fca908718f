using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>A command or transaction across partitions is sent in one batch with its neighbors in the pipeline.</summary>
public sealed class PipelinePackTests : IDisposable
{
    private readonly FakeShards _shards = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly string _one;
    private readonly string _two;

    public PipelinePackTests()
    {
        _node = new FakeNode(4, _shards, _shards);
        _client = _node.Connect();
        (_one, _two) = (_shards.KeyIn(0, "one"), _shards.KeyIn(2, "two"));
    }

    private string MSet => $"MSET {_one} 2 {_two} 2\r\n";

    private string Exec => $"MULTI\r\nSADD {_one} default\r\nLPUSH {_two} job\r\nEXEC\r\n";

    public void Dispose() => _client.Dispose();

    [Fact]
    public void A_huge_mset_is_copied_once_and_keeps_its_place_in_the_pipeline()
    {
        const int ValueBytes = 1 << 20;
        string[] keys = [.. Enumerable.Range(0, SharedArrays.MinBytes / ValueBytes).Select(i => $"k{i}"), _one];
        string value = new('v', ValueBytes);
        byte[] mset = Encoding.Latin1.GetBytes(FakeConnection.Encode(["MSET", .. keys.SelectMany(key => (string[])[key, value])]));
        _client.Feed($"SET {_one} before\r\n");

        long before = GC.GetAllocatedBytesForCurrentThread();
        long? allocated = null;
        _node.Gate.OnSubmit = () => allocated ??= GC.GetAllocatedBytesForCurrentThread() - before;
        int consumed = _client.Session.Consume(mset);
        _node.Gate.DeliverAll();
        Assert.Equal(mset.Length, consumed + _client.Session.Consume(mset.AsSpan(consumed)));

        Assert.InRange(allocated!.Value, 0, 1.5 * mset.Length);
        Assert.Equal($"+OK\r\n+OK\r\n:{ValueBytes}\r\n:{ValueBytes}\r\n", _client.Send($"STRLEN {_one}\r\nSTRLEN k0\r\n"));
    }

    [Theory]
    [InlineData("SET k", "GET k")]
    [InlineData("RPUSH k", "LPOP k")]
    [InlineData("HSET k f", "HGET k f")]
    [Trait("Tier", "Extended")]
    public void A_huge_value_is_copied_once(string write, string read)
    {
        string value = $"<{new string('v', SharedArrays.MinBytes)}>";
        byte[] command = Encoding.Latin1.GetBytes(FakeConnection.Encode([.. write.Split(' '), value]));
        long before = GC.GetAllocatedBytesForCurrentThread();
        long? allocated = null;
        _node.Gate.OnSubmit = () => allocated ??= GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.Equal(command.Length, _client.Session.Consume(command));

        Assert.InRange(allocated!.Value, 0, 1.5 * command.Length);
        Assert.EndsWith($"\r\n${value.Length}\r\n{value}\r\n", _client.Send($"{read}\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_pipeline_of_100_mixed_commands_is_one_transaction()
    {
        string ten = $"GET {_one}\r\nSET {_two} 1\r\n{MSet}INCR {_one}\r\nHSET h f 1\r\n"
            + $"MGET {_one} {_two}\r\nDEL {_one} h\r\nGET {_two}\r\nHGET h f\r\nEXPIRE {_two} 100\r\n";
        const string Replies = "$-1\r\n+OK\r\n+OK\r\n:3\r\n:1\r\n*2\r\n$1\r\n3\r\n$1\r\n2\r\n:2\r\n$1\r\n2\r\n$-1\r\n:1\r\n";

        // A new connection has at most 64 commands pending until it has seen how long its replies are.
        Assert.Equal(Replies, _client.Send(ten));
        _node.Gate.Log.Clear();

        Assert.Equal(string.Concat(Enumerable.Repeat(Replies, 10)), _client.Send(string.Concat(Enumerable.Repeat(ten, 10))));
        Assert.StartsWith("Sequential: ", Assert.Single(_node.Gate.Log), StringComparison.Ordinal);
    }

    [Fact]
    public void The_first_100_mixed_commands_of_a_connection_take_two_rounds()
    {
        string ten = $"{MSet}MULTI\r\nINCR {_one}\r\nGET {_two}\r\nEXEC\r\nMGET {_one} {_two}\r\nEXISTS {_one} {_two}\r\n"
            + $"GET {_one}\r\nUNLINK {_one} {_two}\r\nDEL {_one} {_two}\r\n";
        const string Replies = "+OK\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:3\r\n$1\r\n2\r\n"
            + "*2\r\n$1\r\n3\r\n$1\r\n2\r\n:2\r\n$1\r\n3\r\n:2\r\n:0\r\n";

        Assert.Equal(string.Concat(Enumerable.Repeat(Replies, 10)), _client.Send(string.Concat(Enumerable.Repeat(ten, 10))));
        Assert.Equal(2, _node.Gate.Requests);
    }

    [Fact]
    public void A_pipeline_of_100_transactions_is_one_round()
    {
        _client.Send(string.Concat(Enumerable.Repeat(Exec, 20)));
        int before = _node.Gate.Requests;

        string replies = _client.Send(string.Concat(Enumerable.Repeat(Exec, 100)));

        Assert.Equal(string.Concat(Enumerable.Range(21, 100).Select(n => $"+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:0\r\n:{n}\r\n")), replies);
        Assert.Equal(1, _node.Gate.Requests - before);
    }

    [Theory]
    [InlineData("SET ONE N|RENAME ONE TWO")]
    [InlineData("SET ONE N|COPY ONE TWO REPLACE")]
    [InlineData("RENAMENX ONE TWO")]
    [InlineData("SET ONE N|MOVE ONE 1|SET TWO N|MOVE TWO 1")]
    [InlineData("MSETNX ONE N TWO N")]
    [InlineData("LPUSH ONE N|RPOPLPUSH ONE TWO")]
    [InlineData("SADD ONE N|SMOVE ONE TWO N")]
    [InlineData("SADD ONE N|SUNIONSTORE TWO ONE TWO|SINTERCARD 2 ONE TWO")]
    [InlineData("MULTI|SET ONE N|RENAME ONE TWO|EXEC")]
    [InlineData("LPUSH ONE N|SORT ONE STORE TWO")]
    [InlineData("XADD ONE 1-* f N|XADD TWO 1-* f N|XREAD COUNT 2 STREAMS ONE TWO 1-2 0")]
    [InlineData("XGROUP CREATE ONE g 0 MKSTREAM|XGROUP CREATE TWO g 0 MKSTREAM|XADD TWO 1-* f N|XREADGROUP GROUP g c STREAMS ONE TWO > >")]
    public void A_pipeline_of_commands_that_read_one_partition_to_write_another_takes_two_rounds(string form)
    {
        string[] commands = [.. Enumerable.Range(0, 15).SelectMany(n => form.Split('|').Select(command =>
            string.Join(' ', command.Split(' ').Select(word => word switch { "ONE" => _one, "TWO" => _two, "N" => $"{n}", _ => word }))
            + "\r\n"))];
        using FakeConnection single = new FakeNode(4, _shards, _shards).Connect();

        Assert.Equal(string.Concat(commands.Select(single.Send)), _client.Send(string.Concat(commands)));
        Assert.InRange(_node.Gate.Requests, 1, 2);
    }

    [Fact]
    public void The_commands_around_a_single_RENAME_share_its_commit()
    {
        Assert.Equal("+OK\r\n+OK\r\n:2\r\n", _client.Send($"SET {_one} 1\r\nRENAME {_one} {_two}\r\nINCR {_two}\r\n"));
        Assert.Equal([$"Sequential: Put {_one}, Rename {_one}, Increment {_two}"], _node.Gate.Log);
    }

    [Fact]
    public void A_transaction_with_a_watch_begins_a_pack()
    {
        _client.Send($"WATCH {_one}\r\n");
        _node.Gate.Log.Clear();

        string replies = _client.Send($"MULTI\r\nINCR {_one}\r\nEXEC\r\nINCR {_two}\r\nINCR {_one}\r\n");

        Assert.EndsWith("*1\r\n:1\r\n:1\r\n:2\r\n", replies, StringComparison.Ordinal);
        Assert.Equal([$"Sequential: Check {_one}, Increment {_one}, Increment {_two}, Increment {_one}"], _node.Gate.Log);
    }

    [Theory]
    [InlineData("INCR TWO")]
    [InlineData("RENAME ONE TWO")]
    public void A_watch_sees_the_writes_before_its_transaction_and_aborts_nothing_else(string form)
    {
        string command = form.Replace("ONE", _one, StringComparison.Ordinal).Replace("TWO", _two, StringComparison.Ordinal);

        string replies = _client.Send(
            $"WATCH {_one}\r\n{MSet}MULTI\r\n{command}\r\nEXEC\r\nINCR {_one}\r\nINCR {_two}\r\nRENAME {_one} {_two}\r\n");

        Assert.EndsWith("*-1\r\n:3\r\n:3\r\n+OK\r\n", replies, StringComparison.Ordinal);
        Assert.Equal($"Sequential: Increment {_one}, Increment {_two}, Rename {_one}", _node.Gate.Log[^1]);
    }

    [Fact]
    public void A_stream_read_that_is_retried_with_a_limit_keeps_its_place()
    {
        _node.Gate.MaxReplyBytes = 64 << 10;
        _shards.Current = _shards.Current with
        {
            ReplyLimit = _node.Gate.MaxReplyBytes,
            FeatureLevel = new FeatureLevelView(FeatureLevels.Newest, FeatureLevels.Newest, []),
        };
        for (int i = 0; i < 20; i++)
        {
            _client.Call("XADD", i % 2 == 0 ? _one : _two, "1-*", "f", new string('v', 5_000));
        }

        string read = $"XREAD STREAMS {_one} {_two} 0 0\r\n";
        string alone = _client.Send(read);

        Assert.InRange(alone.Length, 10_000, _node.Gate.MaxReplyBytes);
        Assert.Equal(alone + ":2\r\n", _client.Send($"{read}DEL {_one} {_two}\r\n"));
    }

    [Fact]
    public void A_watch_across_partitions_waits_for_earlier_commands()
    {
        _client.Feed($"INCR {_shards.KeyIn(3, "other")}\r\nWATCH {_one} {_two}\r\n");
        Assert.Equal(1, _node.Gate.Requests);

        Assert.Equal(":1\r\n+OK\r\n", _client.Send(""));
    }

    [Fact]
    public void An_aborted_transaction_does_not_undo_a_later_SELECT()
    {
        _client.Send("WATCH k\r\nSET k 1\r\n");

        Assert.EndsWith("*-1\r\n+OK\r\n", _client.Send("MULTI\r\nINCR k\r\nEXEC\r\nSELECT 1\r\n"), StringComparison.Ordinal);
        Assert.Equal("$-1\r\n", _client.Send("GET k\r\n"));
    }

    [Fact]
    public void A_request_that_cannot_be_packed_keeps_its_place()
    {
        _client.Feed($"SET {_one} 1\r\n{MSet}OBJECT IDLETIME list\r\n{MSet}GET {_one}\r\nPING\r\n");
        string[] expected =
            [$"Sequential: Put {_one}, Put {_one}, Put {_two}", "Measure list", $"Sequential: Put {_one}, Put {_two}, Get {_one}"];

        for (int sent = 1; sent <= expected.Length; sent++)
        {
            Assert.Equal(expected[..sent], _node.Gate.Log);
            _node.Gate.Deliver(1);
        }

        Assert.Equal("+OK\r\n+OK\r\n$-1\r\n+OK\r\n$1\r\n2\r\n+PONG\r\n", _client.Send(""));
    }

    [Fact]
    public void An_MSET_waits_for_requests_that_were_sent_already()
    {
        _client.Feed($"SET {_one} 1\r\n");
        _client.Feed($"SET {_one} 2\r\n{MSet}");

        Assert.Equal([$"Put {_one}", $"Put {_one}"], _node.Gate.Log);
        Assert.Equal("+OK\r\n+OK\r\n+OK\r\n", _client.Send(""));
    }

    [Fact]
    public void The_commands_of_a_refused_pack_get_their_own_outcomes_in_order()
    {
        _node.Gate.Fails = (operation, _) => operation == Operation.Batch ? new Fault(FaultCode.MemoryFull, Outcome.NotApplied, "") : null;

        string replies = _client.Send($"SET {_one} 1\r\n{MSet}GET {_one}\r\n");

        Assert.Matches("^\\+OK\r\n-OOM .*\r\n\\$1\r\n1\r\n$", replies);
        Assert.Equal([$"Put {_one}", $"Batch: Put {_one}, Put {_two}", $"Get {_one}"], _node.Gate.Log.Skip(1));
    }

    [Fact]
    public void A_pack_whose_outcome_is_unknown_is_not_sent_again()
    {
        _node.Gate.Fails = (_, _) => new Fault(FaultCode.Timeout, Outcome.Unknown, "late");

        string replies = _client.Send($"INCR {_one}\r\n{MSet}GET {_one}\r\n");

        Assert.Equal("-UNKNOWN outcome unknown: late\r\n-UNKNOWN outcome unknown: late\r\n-TRYAGAIN not-applied: late\r\n", replies);
        Assert.Single(_node.Gate.Log);
    }

    [Theory]
    [InlineData("partition")]
    [InlineData("strict")]
    [Trait("Tier", "Extended")]
    public void Random_pipelines_get_the_replies_that_their_commands_get_one_by_one(string order)
    {
        Assert.Equal("+OK\r\n", _client.Call("CONFIG", "SET", "pipeline-order", order));
        string[] forms =
        [
            "MSET K 1 K x", "MSET K 5 K 6 K 7", "GET K", "SET K 1", "SET K y NX", "SET K 3 XX GET", "SET K z NX GET", "SETNX K 4",
            "GETSET K 8", "GETDEL K", "GETEX K EX 50", "GETEX K PERSIST", "SET K 1 EX 100", "INCR K", "INCRBYFLOAT K 1.5", "APPEND K a",
            "STRLEN K", "DEL K K", "UNLINK K", "EXISTS K K", "TOUCH K", "MGET K K K", "TYPE K", "TTL K", "PTTL K", "EXPIRETIME K",
            "EXPIRE K 10", "EXPIRE K 20 GT", "PERSIST K", "HSET K f 1", "HGET K f", "HMGET K f g", "HINCRBY K f 2", "HGETALL K",
            "LPUSH K a", "RPOP K", "LLEN K", "LSET K 5 x", "LTRIM K 0 1", "SADD K m", "SISMEMBER K m", "ZADD K 1 m", "ZSCORE K m",
            "ZRANK K m", "XADD K 1-* f v", "XLEN K", "XTRIM K MAXLEN 1", "SETBIT K 3 1", "GETBIT K 3", "RENAME K K", "MSETNX K 1 K 2",
            "RENAMENX K K", "COPY K K", "COPY K K REPLACE", "RPOPLPUSH K K", "SMOVE K K m", "SUNIONSTORE K K K", "SINTER K K",
            "LMPOP 2 K K LEFT", "MSETEX 2 K 1 K 2 NX EX 100",
            "LRANGE K 0 -1", "LRANGE K x 1", "LREM K 0 a", "LINSERT K BEFORE a b", "LPOS K a", "SMEMBERS K", "ZRANGE K 0 -1 WITHSCORES",
            "ZREMRANGEBYSCORE K 0 1", "XRANGE K - +", "XINFO GROUPS K", "GETRANGE K 0 1", "BITCOUNT K", "PFADD K a", "PFCOUNT K K",
            "JSON.SET K $ [1]", "JSON.GET K", "JSON.GET K $[", "JSON.MGET K K $", "GEOADD K 1 1 m", "GEORADIUS K 1 1 9 km STORE K",
            "LCS K K", "MOVE K 1", "HSCAN K 0", "ZUNION 2 K K", "BITOP OR K K K", "XREAD STREAMS K 0", "PUBLISH news 1",
            "OBJECT REFCOUNT K", "OBJECT ENCODING K", "DUMP K", "SORT K ALPHA", "PING", "SELECT 1", "SELECT 0", "MSET K", "NOSUCH",
            "SORT K", "SORT_RO K BY nosort GET #", "SORT K ALPHA STORE K", "SORT K BY k* ALPHA", "OBJECT FREQ K", "XREAD STREAMS K K 0 0",
            "XGROUP CREATE K g 0 MKSTREAM", "XREADGROUP GROUP g c STREAMS K >", "XREADGROUP GROUP g c COUNT 1 STREAMS K K > >",
            "XAUTOCLAIM K g d 0 0",
            "MULTI", "MULTI", "MULTI", "EXEC", "EXEC", "EXEC", "EXEC", "EXEC", "EXEC", "DISCARD", "WATCH K", "UNWATCH",
        ];
        var random = new SeededRandom(1);
        using FakeConnection single = new FakeNode(4, _shards, _shards).Connect();
        for (int i = 0; i < 1_500; i++)
        {
            string[] commands = [.. Enumerable.Range(0, 8).Select(_ => random.Chance(0.2) ? forms[0] : forms[random.Next(forms.Length)])
                .Select(form => string.Join(' ', form.Split(' ').Select(word => word == "K" ? $"k{random.Next(12)}" : word)) + "\r\n")];
            string pipeline = string.Concat(commands);

            Assert.Equal(pipeline + InSeconds(string.Concat(commands.Select(single.Send))), pipeline + InSeconds(_client.Send(pipeline)));
        }

        Assert.True(_node.Gate.Log.Count(line => line.StartsWith("Sequential: ", StringComparison.Ordinal) && line.Count(',') > 2) > 100);
    }

    // A fake node's clock advances by a millisecond whenever a transaction has to wait, so PTTL differs slightly between two nodes.
    private static string InSeconds(string replies) => string.Join("\r\n", replies.Split("\r\n").Select(line =>
        line.StartsWith(':') && int.TryParse(line.AsSpan(1), out int ms) && ms is > 9_000 and <= 100_000
            ? $"{(ms + 500) / 1000} s"
            : line));
}
