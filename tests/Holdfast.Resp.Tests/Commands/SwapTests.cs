using Holdfast.Resp.Scripts;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>SWAPDB lists and renames its keys atomically.</summary>
public sealed class SwapTests
{
    private const string TooManyKeys = "-ERR not-applied: SWAPDB supports at most 4 keys in both databases together";

    private readonly FakeNode _node = new();

    [Theory]
    [InlineData("SWAPDB 0 1")]
    [InlineData("MULTI;SWAPDB 0 1;EXEC")]
    public void A_key_that_another_client_renames_meanwhile_is_not_left_behind(string swap)
    {
        using FakeConnection client = _node.Connect();
        using FakeConnection other = _node.Connect();
        Run(client, "SET a 1");

        client.Feed(Pipeline(swap));
        other.Feed(Pipeline("RENAME a b"));

        Assert.EndsWith("+OK\r\n", client.Send(""), StringComparison.Ordinal);
        Assert.Equal(":0\r\n+OK\r\n:1\r\n", Run(client, "DBSIZE;SELECT 1;DBSIZE"));
    }

    [Fact]
    public void More_keys_than_one_slice_takes_are_swapped_with_their_values()
    {
        using FakeConnection client = _node.Connect(new RespOptions { MaxSwappedKeys = 20_000 });
        Fill(client, 4_000);
        Run(client, "SELECT 1;RPUSH k7 element;SET only 1;SELECT 0");

        Assert.Equal("+OK\r\n:2\r\n:1\r\n", Run(client, "SWAPDB 0 1;DBSIZE;LLEN k7"));
        Assert.Equal("+OK\r\n:4000\r\n$1\r\n7\r\n", Run(client, "SELECT 1;DBSIZE;GET k7"));
    }

    [Theory]
    [InlineData("MSET a 1 b 1 c 1 d 1 e 1", 5)]
    [InlineData("MSET a 1 b 1 c 1;SELECT 1;MSET a 1 b 1;SELECT 0", 3)]
    public void Too_many_keys_are_refused_without_effect(string setup, int keys)
    {
        using FakeConnection client = _node.Connect(new RespOptions { MaxSwappedKeys = 4 });
        Run(client, setup);

        Assert.Equal($"{TooManyKeys}\r\n:{keys}\r\n", Run(client, "SWAPDB 0 1;DBSIZE"));
        Assert.EndsWith(
            $"{TooManyKeys}; none of the transaction's commands were applied\r\n:{keys}\r\n",
            Run(client, "MULTI;SET mark 1;SWAPDB 0 1;EXEC;DBSIZE"),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Keys_of_other_or_flushed_databases_do_not_count()
    {
        using FakeConnection client = _node.Connect(new RespOptions { MaxSwappedKeys = 4 });
        Run(client, "SELECT 12;MSET a 1 b 1 c 1 d 1 e 1;SELECT 0;SET \"\" 1;SET \"\\xff\\xff\" 1;SET \"\\xffdb3x\" 1;SET a 1");

        Assert.Equal("+OK\r\n:0\r\n", Run(client, "SWAPDB 0 1;DBSIZE"));
        Run(client, "SELECT 12");
        Assert.EndsWith("*2\r\n+OK\r\n+OK\r\n:4\r\n", Run(client, "MULTI;FLUSHDB;SWAPDB 1 12;EXEC;DBSIZE"), StringComparison.Ordinal);
    }

    [Fact]
    public void It_has_the_memory_limit_of_a_script()
    {
        var node = new FakeNode(scriptLimits: ScriptLimits.Default with { MemoryBytes = 100_000 });
        using FakeConnection client = node.Connect();
        Fill(client, 1_000);

        string reply = Run(client, "SWAPDB 0 1");

        Assert.StartsWith("-ERR not-applied: SWAPDB runs as a script, and the script exceeded its memory", reply, StringComparison.Ordinal);
        Assert.Equal(":1000\r\n", Run(client, "DBSIZE"));
    }

    [Fact]
    public void The_swapping_client_gets_its_invalidations_though_the_feed_is_behind()
    {
        using FakeConnection client = _node.Connect();
        Run(client, "HELLO 3;SET k 1;CLIENT TRACKING ON;GET k");
        _node.Gate.IsBehind = true;

        Assert.Equal("+OK\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n+PONG\r\n", Run(client, "SWAPDB 0 1;PING"));
    }

    private static string Pipeline(string commands) => commands.Replace(";", "\r\n", StringComparison.Ordinal) + "\r\n";

    private static string Run(FakeConnection client, string commands) => client.Send(Pipeline(commands));

    private static void Fill(FakeConnection client, int keys) =>
        Assert.Equal("+OK\r\n", client.Call(["MSET", .. Enumerable.Range(0, keys).SelectMany(static i => new[] { $"k{i}", $"{i}" })]));
}
