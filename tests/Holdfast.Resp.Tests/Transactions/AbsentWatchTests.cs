using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Transactions;

/// <summary>WATCH of a key that is absent at EXEC, for each kind of transaction. ONE and TWO are in two partitions.</summary>
public sealed class AbsentWatchTests : IDisposable
{
    private const string Aborted = "*-1\r\n";

    private static readonly string[] Transactions =
    [
        "", "GET ONE", "GET TWO", "SET ONE 1", "SET TWO 1", "SET TWO 1;RENAME TWO ONE", "RPUSH TWO a;LMOVE TWO ONE LEFT LEFT",
        "EVAL \"return 1\" 0", "EVAL \"return redis.call('SET',KEYS[1],1)\" 1 TWO", "DBSIZE", "FLUSHALL",
    ];

    private readonly FakeShards _shards = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly FakeConnection _other;

    public AbsentWatchTests()
    {
        _node = new FakeNode(4, routes: _shards);
        (_client, _other) = (_node.Connect(), _node.Connect());
    }

    public void Dispose()
    {
        _client.Dispose();
        _other.Dispose();
    }

    [Theory]
    [InlineData("SET ONE 1;DEL ONE")]
    [InlineData("SET ONE 1 PX 100")]
    [InlineData("SET ONE 1;RENAME ONE TWO")]
    [InlineData("SET TWO 1;RENAME TWO ONE;UNLINK ONE")]
    [InlineData("RPUSH ONE a;LPOP ONE")]
    [InlineData("SETBIT ONE 9 1;FLUSHALL")]
    [InlineData("XADD ONE * a b;FLUSHDB")]
    [InlineData("SET ONE 1;MOVE ONE 1")]
    [InlineData("SELECT 1;SET ONE 1;SELECT 0;SWAPDB 0 1;SWAPDB 0 1")]
    [InlineData("HSETEX ONE PXAT 1 FIELDS 1 a b")]
    [InlineData("MULTI;SET ONE 1;DEL ONE;EXEC")]
    [InlineData("MULTI;SET ONE 1;SET TWO 1;DEL ONE;EXEC")]
    [InlineData("MULTI;SET ONE 1;RENAME ONE TWO;EXEC")]
    [InlineData("MULTI;RPUSH ONE a;LMOVE ONE TWO LEFT LEFT;EXEC")]
    [InlineData("MULTI;SET ONE 1;FLUSHALL;EXEC")]
    [InlineData("EVAL \"redis.call('SET',KEYS[1],1) redis.call('DEL',KEYS[1])\" 1 ONE")]
    [InlineData("EVAL \"redis.call('SADD',KEYS[1],1) redis.call('SMOVE',KEYS[1],KEYS[2],1)\" 2 ONE TWO")]
    [InlineData("EVAL \"redis.call('SET',KEYS[1],1,'PX',100)\" 1 ONE")]
    [InlineData("SET ONE 1;DEL ONE;WATCH ONE;UNWATCH")]
    public void A_key_that_was_created_and_is_gone_again_has_changed(string change) =>
        Assert.All(Transactions, transaction => Assert.EndsWith(Aborted, Run("", change, transaction), StringComparison.Ordinal));

    [Theory]
    [InlineData("", "DEL ONE;LPOP ONE;SET ONE 1 XX;EXPIRE ONE 10;SINTERSTORE ONE none")]
    [InlineData("", "SET ONE 1 PXAT 1;SET ONE 1 EXAT 1 NX;MULTI;SET ONE 1 PXAT 1;SET TWO 1;EXEC")]
    [InlineData("", "EVAL \"redis.call('SET',KEYS[1],1,'PXAT',1)\" 1 ONE")]
    [InlineData("", "SET TWO 1;FLUSHDB;SET TWO 1;FLUSHALL;SWAPDB 0 1")]
    [InlineData("", "SELECT 1;SET ONE 1;DEL ONE;SELECT 0")]
    [InlineData("", "EVAL \"redis.call('DEL',KEYS[1]) redis.call('SET',KEYS[2],1) redis.call('DEL',KEYS[2])\" 2 ONE TWO")]
    [InlineData("", "WATCH ONE TWO;SET TWO 1;DEL TWO;MULTI;SET ONE 1;EXEC")]
    [InlineData("SET ONE 1;DEL ONE", "WATCH ONE;UNWATCH")]
    public void A_key_that_stayed_absent_has_not_changed(string before, string change) =>
        Assert.All(Transactions, transaction => Assert.Matches(@"^\+OK\r\n(\+QUEUED\r\n)*\*\d", Run(before, change, transaction)));

    [Theory]
    [InlineData("DEL ONE")]
    [InlineData("PEXPIRE ONE 100")]
    [InlineData("DEL ONE;SET ONE 1")]
    [InlineData("EVAL \"redis.call('DEL',KEYS[1]) redis.call('SET',KEYS[1],1)\" 1 ONE")]
    public void A_key_that_existed_and_was_deleted_has_changed(string change) =>
        Assert.All(Transactions, transaction => Assert.EndsWith(Aborted, Run("SET ONE 1", change, transaction), StringComparison.Ordinal));

    [Fact]
    public void Only_the_first_watch_of_an_absent_key_writes_to_the_log()
    {
        _client.Call("WATCH", "k");
        _other.Call("WATCH", "k");
        Assert.Equal(["Measure k", "MarkAbsent k", "Measure k"], _node.Gate.Log);
    }

    [Fact]
    public void A_key_that_is_created_between_the_read_and_the_mark_is_watched_by_its_revision()
    {
        _client.Feed("WATCH k\r\n");
        _other.Feed("SET k 1\r\n");
        Assert.Equal("+OK\r\n+OK\r\n*0\r\n", _client.Send("") + _client.Send("MULTI\r\nEXEC\r\n"));
    }

    private string Run(string before, string change, string transaction)
    {
        Assert.DoesNotContain("-ERR", Send(_other, $"FLUSHALL;{before}"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", Send(_client, "WATCH ONE"));
        Assert.DoesNotContain("-ERR", Send(_other, change), StringComparison.Ordinal);
        _node.Clock.UnixTimeMicroseconds += 200_000;
        return Send(_client, $"MULTI;{transaction};EXEC");
    }

    private string Send(FakeConnection connection, string commands) => connection.Send(
        string.Concat(commands.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(static command => command + "\r\n"))
            .Replace("ONE", _shards.KeyIn(0, "one"), StringComparison.Ordinal)
            .Replace("TWO", _shards.KeyIn(2, "two"), StringComparison.Ordinal));
}
