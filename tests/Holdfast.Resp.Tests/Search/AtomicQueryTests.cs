using Holdfast.Api;

namespace Holdfast.Resp.Tests.Search;

/// <summary>Queries in transactions and scripts, and beside the writes of other clients.</summary>
public sealed class AtomicQueryTests : IDisposable
{
    private const string Refusal = "a query can't follow a write under its index's prefixes";

    private readonly Shop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData(2, "FT.SEARCH i rake|gift WITHSCORES WITHSORTKEYS SORTBY price")]
    [InlineData(3, "FT.SEARCH i rake|gift WITHSCORES WITHSORTKEYS SORTBY price")]
    [InlineData(3, "FT.AGGREGATE i * GROUPBY 1 @kind REDUCE COUNT 0 SORTBY 1 @kind")]
    [InlineData(3, "FT.INFO i")]
    [InlineData(3, "FT.TAGVALS i kind")]
    [InlineData(2, "FT._LIST")]
    [InlineData(2, "FT.SEARCH absent *")]
    public void A_queued_command_has_the_same_reply_as_a_plain_one(int protocol, string command)
    {
        _shop.Run($"HELLO {protocol}");
        string expected = _shop.Run(command);

        Assert.Equal($"*3 :1 {expected} :2", Execute("INCR other", command, "INCR other"));
    }

    [Fact]
    public void A_script_can_write_what_its_query_has_found()
    {
        const string Script = "local hits = redis.call('FT.SEARCH', 'i', '@kind:{b}', 'RETURN', 1, 'price') "
            + "return redis.call('HSET', hits[2], 'kind', 'c', 'old', hits[3][2])";

        Assert.Equal(":1", _shop.Run("EVAL", Script, "0"));
        Assert.Equal("*3 :1 d:3 *2 old 4", _shop.Run("FT.SEARCH i @kind:{c} RETURN 1 old"));
    }

    [Theory]
    [InlineData("HSET d:9 kind a")]
    [InlineData("DEL d:1")]
    [InlineData("FLUSHDB")]
    public void A_query_after_a_write_under_its_prefix_fails_the_whole_transaction(string write)
    {
        string reply = Execute(write, "FT.SEARCH i *");

        Assert.Contains(Refusal, reply, StringComparison.Ordinal);
        Assert.DoesNotContain("too-large", reply, StringComparison.Ordinal);
        Assert.Equal(":4", _shop.Run("DBSIZE"));
    }

    [Fact]
    public void A_write_between_the_prefixes_of_an_index_does_not_fail_a_query()
    {
        _shop.Run("FT.CREATE two PREFIX 2 a: d: SCHEMA kind TAG");

        Assert.Equal("*2 :1 *1 :4", Execute("HSET b:1 kind a", "FT.SEARCH two * LIMIT 0 0"));
    }

    [Fact]
    public void A_query_takes_a_snapshot_only_if_its_keys_change_between_its_partitions()
    {
        using Fakes.FakeConnection writer = _shop.Node.Connect();
        List<string> log = _shop.Node.Gate.Log;
        Assert.Equal("*1 :4", _shop.Run("FT.SEARCH i * LIMIT 0 0"));
        Assert.DoesNotContain(log, static line => line.StartsWith("Cut", StringComparison.Ordinal));

        _shop.Node.Gate.OnSubmit = () =>
        {
            if (log[^1].StartsWith(nameof(Operation.Search), StringComparison.Ordinal))
            {
                _shop.Node.Gate.OnSubmit = null;
                writer.Session.Consume("DEL d:4\r\n"u8);
            }
        };

        Assert.Equal("*1 :3", _shop.Run("FT.SEARCH i * LIMIT 0 0"));
        Assert.Contains(log, static line => line.StartsWith("Cut", StringComparison.Ordinal));
        Assert.StartsWith(nameof(Operation.EndCut), log[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HPEXPIRE {0} 50 FIELDS 1 price")]
    [InlineData("PEXPIRE {0} 50")]
    public void A_query_sees_one_instant_if_its_hits_expire_between_its_partitions(string expire)
    {
        Array.ForEach(["d:1", "d:2", "d:3"], key => _shop.Run(expire.Replace("{0}", key, StringComparison.Ordinal)));
        Assert.Equal("*1 :3", _shop.Run("FT.SEARCH i", "@price:[0 99]", "LIMIT", "0", "0"));
        int searches = 0;
        _shop.Node.Gate.Fails = (operation, _) =>
        {
            _shop.Node.Clock.UnixTimeMicroseconds += operation == Operation.Search && ++searches == 3 ? 100_000 : 0;
            return null;
        };

        Assert.Equal("*1 :0", _shop.Run("FT.SEARCH i", "@price:[0 99]", "LIMIT", "0", "0"));
    }

    [Fact]
    public void A_slow_query_is_stopped_when_its_client_has_left()
    {
        _shop.Client.Wait(1_000);
        _shop.Client.Session.Consume("FT.SEARCH i * LIMIT 0 0\r\n"u8);
        _shop.Client.RunDelayed();
        Assert.DoesNotContain(_shop.Node.Gate.Log, static line => line.StartsWith(nameof(Operation.EndCut), StringComparison.Ordinal));

        _shop.Client.IsClosedByClient = true;
        _shop.Client.RunDelayed();

        Assert.StartsWith(nameof(Operation.EndCut), _shop.Node.Gate.Log[^1], StringComparison.Ordinal);
        Assert.StartsWith("-ERR the query was stopped", _shop.Client.Send(""), StringComparison.Ordinal);
    }

    private string Execute(params string[] commands)
    {
        _shop.Run("MULTI");
        Assert.All(commands, command => Assert.Equal("+QUEUED", _shop.Run(command)));
        return _shop.Run("EXEC");
    }
}
