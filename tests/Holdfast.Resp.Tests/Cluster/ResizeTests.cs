using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Cluster;

/// <summary>Commands while the real store moves slots.</summary>
public sealed class ResizeTests : IDisposable
{
    private const int KeyCount = 60;

    private static readonly string[] Keys = [.. Enumerable.Range(0, KeyCount).Select(static i => $"key{i}").Order()];

    private readonly FakeShards _shards = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly FakeConnection _cluster;

    public ResizeTests()
    {
        _node = new FakeNode(2, _shards, _shards);
        _client = _node.Connect();
        _cluster = _node.Connect(new RespOptions { Cluster = true });
        _client.Send(string.Concat(Keys.Select(static key => $"HSET {key} text hello\r\n")));
    }

    private FakeGate Gate => _node.Gate;

    public void Dispose()
    {
        _client.Dispose();
        _cluster.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_scan_returns_each_key_once_although_slots_move_between_its_pages(int partitions)
    {
        string[] more = [.. Enumerable.Range(KeyCount, 3_000).Select(static i => $"key{i}")];
        _client.Call(["MSET", .. more.SelectMany(static key => new[] { key, "" })]);

        Assert.Equal(Keys.Concat(more).Order(), Scan(_client, between: () => Gate.Layout = Gate.Resize(partitions, maxMoves: 2)));
        Assert.InRange(Gate.Layout!.Version, 10u, 100u);
    }

    [Fact]
    public void Commands_on_all_keys_cover_partitions_with_several_ranges()
    {
        Gate.Layout = Gate.Resize(4, maxMoves: 3);
        Gate.Layout = Gate.Resize(1, maxMoves: 2);
        Gate.Layout = Gate.Resize(3, maxMoves: 2);
        Assert.True(Gate.Layout.Runs.Count > Gate.Layout.Owners.Count);

        Assert.Equal(Keys, Scan(_client));
        Assert.Equal(Keys, KeysIn(_client.Send("KEYS *\r\n")));
        Assert.Equal(Keys, KeysIn(_client.Send("MULTI\r\nSCAN 0 COUNT 1000\r\nEXEC\r\n")));
        Assert.Equal($":{KeyCount}\r\n", _client.Send("DBSIZE\r\n"));
        Assert.Single(KeysIn(_client.Send("RANDOMKEY\r\n")));
        Assert.Equal("+OK\r\n:0\r\n", _client.Send("FLUSHALL\r\nDBSIZE\r\n"));
    }

    [Theory]
    [InlineData("DBSIZE")]
    [InlineData("KEYS *")]
    [InlineData("SCAN 0 COUNT 1000")]
    [InlineData("CLUSTER COUNTKEYSINSLOT 13252")]
    [InlineData("FT.SEARCH i hello NOCONTENT WITHSCORES LIMIT 0 100")]
    [InlineData("FT.AGGREGATE i * GROUPBY 0 REDUCE COUNT 0")]
    [InlineData("FT._LIST")]
    public void A_node_that_has_missed_moves_waits_for_the_layout_and_gives_the_same_reply(string command)
    {
        _client.Send("FT.CREATE i SCHEMA text TEXT\r\n");
        Gate.Layout = Gate.Resize(3);
        string[] expected = [.. _client.Send($"{command}\r\n").Split("\r\n").Order()];
        SlotLayout layout = Gate.Resize(1);

        string reply = _client.Send($"{command}\r\n");
        Assert.Equal(command == "FT._LIST", reply != "");
        Gate.Layout = layout;
        Assert.Equal(expected, (reply + _client.Wait(20)).Split("\r\n").Order());
    }

    [Fact]
    public void A_command_fails_if_the_layout_does_not_arrive_in_time()
    {
        Gate.Resize(1);
        Assert.Equal("", _client.Send("DBSIZE\r\n"));
        Assert.Equal("", _client.Wait(20));
        Assert.StartsWith("-TRYAGAIN not-applied: ", _client.Wait(Limits.DefaultTimeoutMs), StringComparison.Ordinal);
    }

    [Fact]
    public void A_listing_that_moves_keep_interrupting_reads_from_a_snapshot()
    {
        _client.Feed("KEYS *\r\n");
        while (!Gate.Log.Exists(static entry => entry.StartsWith("Cut ", StringComparison.Ordinal)))
        {
            Gate.Layout = Gate.Resize(1, maxMoves: 1);
            Assert.True(Gate.Deliver(2) > 0);
        }

        Assert.Equal(Keys, KeysIn(_client.Send("")));
        Assert.Equal(2, Gate.Log.Count(static entry => entry.StartsWith("EndCut ", StringComparison.Ordinal)));
    }

    [Fact]
    public void After_a_merge_commands_send_one_request_as_with_one_partition()
    {
        _client.Send("FT.CREATE i SCHEMA text TEXT\r\n");
        Gate.Layout = Gate.Resize(1);
        string[] commands = ["DBSIZE", "SCAN 0 COUNT 1000", "EXISTS key1 key2 key3 key4", "SINTER a b c d", "FT.INFO i"];
        _client.Send("FT._LIST\r\n");
        Gate.Log.Clear();

        Array.ForEach(commands, command => _client.Send($"{command}\r\n"));
        Assert.Equal(["Count 0", "Scan 0", "Query key1", "Query a", "Search 0"], Gate.Log);
    }

    [Fact]
    public void An_index_reaches_a_partition_that_gains_its_first_slots_while_it_is_created()
    {
        _client.Feed("FT.CREATE i SCHEMA text TEXT\r\n");

        // The change is built with the old layout, and sent after the moves.
        Gate.OnSubmit = () =>
        {
            Gate.OnSubmit = null;
            Gate.Layout = Gate.Resize(4);
        };
        Assert.Equal("+OK\r\n", _client.Send(""));
        Assert.Equal(Keys, KeysIn(_client.Send("FT.SEARCH i hello NOCONTENT LIMIT 0 100\r\n")));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_node_that_has_missed_moves_changes_the_catalog_once_it_has_the_layout(int partitions)
    {
        SlotLayout layout = Gate.Resize(partitions);
        Assert.Equal("", _client.Send("FT.CREATE i SCHEMA text TEXT\r\n"));
        for (int i = 0; i < 20; i++)
        {
            Assert.Equal("", _client.Wait(20));
        }

        Gate.Layout = layout;
        Assert.Equal("+OK\r\n", _client.Wait(20));
        Assert.Equal(Keys, KeysIn(_client.Send("FT.SEARCH i hello NOCONTENT LIMIT 0 100\r\n")));
    }

    [Fact]
    public void Indexes_change_while_partitions_are_idle_and_are_current_there_after_a_split()
    {
        _client.Send("FT.CREATE old SCHEMA text TEXT\r\n");
        Gate.Layout = Gate.Resize(1);
        Assert.Equal("+OK\r\n+OK\r\n", _client.Send("FT.DROPINDEX old\r\nFT.CREATE new SCHEMA text TEXT\r\n"));
        Gate.Layout = Gate.Resize(3);

        Assert.Equal(Keys, KeysIn(_client.Send("FT.SEARCH new hello NOCONTENT LIMIT 0 100\r\n")));
        Assert.Equal("+OK\r\n:0\r\n", _client.Send("FT.DROPINDEX new DD\r\nDBSIZE\r\n"));
    }

    [Fact]
    public void A_blocked_client_waits_again_after_its_key_has_moved()
    {
        using FakeConnection other = _node.Connect();
        Assert.Equal("", _client.Send("BLPOP a b 0\r\n"));
        Gate.Waiters.Refuse(FaultCode.Moved);
        Assert.Equal("", _client.Send(""));
        Gate.Layout = Gate.Resize(1);
        Assert.Equal("", _client.Wait(20));

        Gate.Log.Clear();
        other.Send("RPUSH b x\r\n");
        Assert.Equal("*2\r\n$1\r\nb\r\n$1\r\nx\r\n", _client.Send(""));
        Assert.Equal(["Call b", "Sequential: Check a, Call b"], Gate.Log);
    }

    [Fact]
    public void An_RDB_transfer_has_all_keys_after_a_resize()
    {
        Gate.Layout = Gate.Resize(3, maxMoves: 5);
        _client.Send("REPLCONF capa eof rdb-only 1\r\n");
        string file = _client.Send("SYNC\r\n");

        Assert.All(Keys, key => Assert.Contains((char)key.Length + key, file, StringComparison.Ordinal));
        Assert.EndsWith(file.Substring("$EOF:".Length, 40), file, StringComparison.Ordinal);
    }

    [Fact]
    public void The_cluster_port_lists_all_ranges_of_a_node_and_no_idle_partition()
    {
        Gate.Layout = new SlotLayout(2).WithPartitions(3).WithMove(SlotRange.Of(100, 50), new PartitionId(1)).AfterMove(50);
        string[] nodes = _cluster.Send("CLUSTER NODES\r\n").Split('\n');

        Assert.EndsWith(" connected 0-99 150-8191", nodes[1], StringComparison.Ordinal);
        Assert.EndsWith(" connected 100-149 8192-16383", nodes[2], StringComparison.Ordinal);
        Assert.Contains(" slave ", nodes[3], StringComparison.Ordinal);
        Assert.StartsWith("*4\r\n", _cluster.Send("CLUSTER SLOTS\r\n"), StringComparison.Ordinal);
        Assert.StartsWith("*2\r\n", _cluster.Send("CLUSTER SHARDS\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_flush_on_the_cluster_port_repeats_for_partitions_whose_slots_have_changed_and_reaches_idle_ones()
    {
        SlotLayout layout = Gate.Resize(1);
        Assert.Equal("", _cluster.Send("FLUSHALL\r\n"));
        Gate.Layout = layout;
        Gate.Log.Clear();

        Assert.Equal("+OK\r\n", _cluster.Wait(20));
        Assert.Equal(["Flush 0", "Flush 1"], Gate.Log);
        Assert.Equal(":0\r\n", _client.Send("DBSIZE\r\n"));
    }

    [Theory]
    [InlineData("FLUSHALL")]
    [InlineData("FLUSHDB")]
    [InlineData("MULTI\r\nFLUSHALL\r\nEXEC")]
    public void A_flush_on_the_cluster_port_reaches_the_slots_that_have_just_left_the_node(string command)
    {
        string[] own = KeysIn(_cluster.Send("KEYS *\r\n"));
        Gate.Layout = Gate.Resize(3);
        _shards.JustLed.Add(1);

        Assert.EndsWith("+OK\r\n", _cluster.Send($"{command}\r\n"), StringComparison.Ordinal);

        string[] left = KeysIn(_client.Send("KEYS *\r\n"));
        Assert.Empty(left.Intersect(own));
        Assert.NotEmpty(left);
    }

    [Theory]
    [InlineData("KEYS *")]
    [InlineData("SCAN 0 COUNT 1000")]
    [InlineData("EVAL \"return 1\" 0\r\nKEYS *")]
    public void A_listing_in_a_transaction_on_the_cluster_port_has_the_keys_that_move_before_it_is_executed(string commands)
    {
        string[] own = KeysIn(_cluster.Send("KEYS *\r\n"));
        _cluster.Send($"MULTI\r\n{commands}\r\n");
        Gate.Layout = Gate.Resize(3);

        Assert.Empty(own.Except(KeysIn(_cluster.Send("EXEC\r\n"))));
        Assert.NotEqual(own, KeysIn(_cluster.Send("KEYS *\r\n")));
    }

    private static string[] KeysIn(string reply) =>
        [.. reply.Split("\r\n").Where(static line => line.StartsWith("key", StringComparison.Ordinal)).Order()];

    private static string[] Scan(FakeConnection client, Action? between = null)
    {
        string replies = "";
        long cursor = 0;
        do
        {
            string reply = client.Send($"SCAN {cursor} COUNT 4\r\n");
            cursor = long.Parse(reply.Split("\r\n")[2], CultureInfo.InvariantCulture);
            replies += reply;
            between?.Invoke();
        }
        while (cursor != 0);
        return KeysIn(replies);
    }
}
