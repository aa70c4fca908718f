using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class ServerCommandTests : IDisposable
{
    private readonly FakeNode _node = new();
    private readonly FakeConnection _client;

    public ServerCommandTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public void Info_has_the_sections_that_clients_read()
    {
        string info = _client.Call("INFO");
        foreach (string line in new[]
        {
            "# Server", "redis_version:7.4.0", "redis_mode:standalone", "tcp_port:8000",
            "# Clients", "connected_clients:1", "# Memory",
            "used_memory:0", "loading:0", "# Replication", "role:master", "# Cluster", "cluster_enabled:0",
            "# Keyspace", "db0:keys=10,expires=0,avg_ttl=0,subexpiry=0",
        })
        {
            Assert.Contains($"{line}\r\n", info);
        }
    }

    [Fact]
    public void Info_names_the_nodes_that_hold_the_feature_level_back()
    {
        FakeCluster cluster = new();
        cluster.Current = cluster.Current with { FeatureLevel = new(18, 19, [new(0, 18, "runs an older version"), new(7, 18, "is held")]) };
        using FakeConnection client = new FakeNode(cluster: cluster).Connect();
        Assert.Contains("holdfast_feature_level:18\r\nholdfast_feature_level_held_back_by:0,7\r\n", client.Call("INFO"));
    }

    [Fact]
    public void Info_adds_up_the_databases_of_all_partitions()
    {
        FakeCluster cluster = new();
        FakeNode node = new(cluster: cluster);
        ulong now = (ulong)node.Clock.UnixTimeMicroseconds / 1000;
        PartitionView first = cluster.Current.Partitions[0];
        PartitionView one = first with { Databases = [new(7, 5, 1, now + 1000, 4)], Expired = new(2, 1, 30, 20) };
        PartitionView other = first with { Databases = [new(0, 1, 0, 0), new(7, 3, 3, now + 5000, 2)], Expired = new(3, 3, 7, 6) };
        cluster.Current = cluster.Current with { Partitions = [one, other] };
        using FakeConnection client = node.Connect();
        string info = client.Call("INFO");
        Assert.EndsWith("\r\ndb0:keys=1,expires=0,avg_ttl=0,subexpiry=0\r\ndb7:keys=8,expires=4,avg_ttl=4000,subexpiry=6\r\n\r\n", info);
        Assert.Contains("\nexpired_subkeys:37\r\nexpired_subkeys_active:26\r\nexpired_keys:5\r\nexpired_keys_active:4\r", info);
        Assert.Contains(
            "\nexpired_subkeys:0\r\nexpired_subkeys_active:0\r\nexpired_keys:0\r\nexpired_keys_active:0\r",
            client.Send("CONFIG RESETSTAT\r\nINFO\r\n"));
    }

    [Fact]
    public void Saving_has_always_just_finished()
    {
        Assert.Equal("+Background saving started\r\n:1700000000\r\n", _client.Send("BGSAVE\r\nLASTSAVE\r\n"));
        Assert.Contains("\nrdb_last_save_time:1700000000\r", _client.Call("INFO"));
    }

    [Fact]
    public void The_memory_reports_remember_the_peak_and_warn_of_the_limit()
    {
        UsedMemory memory = new() { UsedMemoryBytes = 2048 };
        FakeNode node = new(memory: memory);
        using FakeConnection client = node.Connect();
        node.Tick(10);
        Assert.Contains("writes are refused", client.Call("MEMORY", "DOCTOR"));
        memory.UsedMemoryBytes = 1024;
        Assert.Contains("No memory problems", client.Call("MEMORY", "DOCTOR"));
        Assert.Contains("used_memory_peak_human:2.00K\r\nused_memory_peak_perc:50.00%", client.Call("INFO"));
        Assert.Contains("peak.allocated\r\n:2048\r\n$15\r\ntotal.allocated\r\n:1024\r\n", client.Call("MEMORY", "STATS"));
    }

    [Fact]
    public void The_memory_reports_list_the_parts_of_the_resident_memory()
    {
        FakeNode node = new() { MemoryParts = { new("history", 7) } };
        using FakeConnection client = node.Connect();
        Assert.Contains("\nmem_resident_history:7\r", client.Call("INFO", "memory"));
        Assert.Contains("\nresident.history\r\n:7\r", client.Call("MEMORY", "STATS"));
    }

    [Fact]
    public void Info_gives_only_the_sections_asked_for()
    {
        Assert.Equal("$33\r\n# Cluster\r\ncluster_enabled:0\r\n".Length - 5 + 2, _client.Call("INFO", "cluster").Length - 5);
        string two = _client.Call("INFO", "keyspace", "CLUSTER");
        Assert.Contains("# Cluster", two);
        Assert.Contains("# Keyspace", two);
        Assert.DoesNotContain("# Server", two);
        Assert.Equal("$0\r\n\r\n", _client.Call("INFO", "nonsense"));
        _client.Call("HELLO", "3");
        Assert.StartsWith("=34\r\ntxt:# Cluster\r\n", _client.Call("INFO", "cluster"));
    }

    [Fact]
    public void Info_counts_commands_and_connections_until_they_are_reset()
    {
        _client.Call("PING");
        Assert.Contains("total_commands_processed:2\r\n", _client.Call("INFO", "stats"));
        _node.Connect(remote: "127.0.0.1:6000").Dispose();
        Assert.Contains("total_connections_received:2\r\n", _client.Call("INFO", "stats"));
        Assert.Equal("+OK\r\n", _client.Call("CONFIG", "RESETSTAT"));
        Assert.Contains("total_connections_received:0\r\ntotal_commands_processed:1\r\n", _client.Call("INFO", "stats"));
    }

    [Fact]
    public void Config_get_matches_patterns()
    {
        Assert.Equal("*4\r\n$10\r\nappendonly\r\n$3\r\nyes\r\n$4\r\nsave\r\n$0\r\n\r\n", _client.Call("CONFIG", "GET", "save", "appendonly"));
        Assert.Equal("*2\r\n$18\r\nproto-max-bulk-len\r\n$8\r\n67108864\r\n", _client.Call("CONFIG", "GET", "PROTO-*"));
        Assert.Equal("*2\r\n$7\r\naclfile\r\n$0\r\n\r\n", _client.Call("CONFIG", "GET", "aclfile"));
        Assert.Equal("*2\r\n$21\r\nmin-replicas-to-write\r\n$1\r\n0\r\n", _client.Call("CONFIG", "GET", "min-replicas-to-write"));
        Assert.Equal("*0\r\n", _client.Call("CONFIG", "GET", "nothing"));
        _client.Call("HELLO", "3");
        Assert.Equal("%1\r\n$9\r\ndatabases\r\n$2\r\n16\r\n", _client.Call("CONFIG", "GET", "databases"));
    }

    [Theory]
    [InlineData("+OK", "save", "")]
    [InlineData("+OK", "MaxMemory-Policy", "NoEviction", "timeout", "0")]
    [InlineData("+OK", "proto-max-bulk-len", "64mb")]
    [InlineData("+OK", "notify-keyspace-events", "")]
    [InlineData("-ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - Invalid event class character. Use 'Ag$lshzxeKEtmdnocSTIV'.", "notify-keyspace-events", "Q")]
    [InlineData("-ERR CONFIG SET failed (possibly related to argument 'databases') - can't set immutable config: it is fixed at '16' while the node runs", "save", "", "databases", "10")]
    [InlineData("-ERR CONFIG SET failed (possibly related to argument 'SAVE') - duplicate parameter", "save", "", "SAVE", "")]
    [InlineData("-ERR Unknown option or number of arguments for CONFIG SET - 'nothing'", "save", "", "nothing", "1")]
    [InlineData("-ERR syntax error", "save", "", "timeout")]
    public void Config_set_agrees_to_what_is_so_already(string expected, params string[] settings) =>
        Assert.Equal(expected + "\r\n", _client.Call(["CONFIG", "SET", .. settings]));

    [Theory]
    [InlineData("hash-max-ziplist-entries", "100")]
    [InlineData("hash-max-listpack-value", "64")]
    [InlineData("set-max-intset-entries", "512")]
    [InlineData("zset-max-listpack-entries", "1000")]
    public void An_encoding_setting_shows_the_value_that_it_accepted(string name, string value)
    {
        using FakeConnection client = new FakeNode().Connect();
        Assert.Equal("+OK\r\n", client.Call("CONFIG", "SET", name, value));
        Assert.EndsWith($"\r\n{value}\r\n", client.Call("CONFIG", "GET", name), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hash-max-listpack-entries", "1000", 512)]
    [InlineData("hash-max-ziplist-entries", "513", 512)]
    [InlineData("hash-max-listpack-value", "1kb", 64)]
    [InlineData("set-max-intset-entries", "1000", 512)]
    public void An_encoding_setting_that_promises_more_order_than_is_kept_is_refused(string name, string value, int limit) =>
        Assert.Contains($"must be at most {limit}:", _client.Call("CONFIG", "SET", name, value), StringComparison.Ordinal);

    [Fact]
    public void Info_counts_each_command_and_the_keys_that_were_read()
    {
        _client.Feed("SET a 1\r\nMGET a b c\r\nGET b\r\n");
        _node.Clock.MonotonicMs += 3;
        _client.Send("CLIENT ID\r\n");
        string stats = _client.Call("INFO", "commandstats", "stats");
        Assert.Contains("\r\nkeyspace_hits:1\r\nkeyspace_misses:3\r\n", stats);
        Assert.Contains("\r\ncmdstat_set:calls=1,usec=3000,usec_per_call=3000.00,rejected_calls=0,failed_calls=0\r\n", stats);
        Assert.Contains("\r\ncmdstat_client|id:calls=1,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=0\r\n", stats);
        Assert.DoesNotContain("cmdstat_", _client.Call("INFO"));
        Assert.Contains("cmdstat_mget:calls=1,", _client.Call("INFO", "all"));
    }

    [Fact]
    public void Info_counts_what_was_answered_with_an_error()
    {
        _client.Send("SET a x\r\nINCR a\r\nINCR\r\nSET a x FOO\r\nNONSENSE\r\nMULTI\r\nINCR a\r\nEXEC\r\n");
        string stats = _client.Call("INFO", "commandstats", "stats");
        Assert.Contains("\r\ntotal_error_replies:4\r\n", stats);
        Assert.Contains("\r\ncmdstat_incr:calls=2,usec=0,usec_per_call=0.00,rejected_calls=1,failed_calls=1\r\n", stats);
        Assert.Contains("\r\ncmdstat_set:calls=2,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=1\r\n", stats);
        Assert.Contains("\r\ncmdstat_exec:calls=1,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=0\r\n", stats);
    }

    [Fact]
    public void Info_tells_how_many_commands_a_second_came_lately()
    {
        _client.Call("PING");
        _client.Send(string.Concat(Enumerable.Repeat("PING\r\n", 500)));
        _node.Clock.MonotonicMs += 2_000;
        _client.Call("PING");
        Assert.Contains("\r\ninstantaneous_ops_per_sec:250\r\n", _client.Call("INFO", "stats"));
    }

    [Fact]
    public void Time_is_seconds_and_microseconds() =>
        Assert.Equal("*2\r\n$10\r\n1700000000\r\n$6\r\n123456\r\n", _client.Call("TIME"));

    [Fact]
    public void Every_command_of_the_table_is_listed_counted_and_documented()
    {
        string list = _client.Call("COMMAND", "LIST");
        int count = int.Parse(_client.Call("COMMAND", "COUNT")[1..]);
        Assert.StartsWith($"*{count}\r\n", _client.Call("COMMAND"));
        Assert.StartsWith($"*{count * 2}\r\n", _client.Call("COMMAND", "DOCS"));
        foreach (string name in new[] { "get", "set", "client", "command", "flushall", "scan", "client|id" })
        {
            Assert.Contains($"\r\n{name}\r\n", list);
        }
    }

    [Fact]
    public void Arguments_are_described_as_redis_cli_reads_them()
    {
        Assert.EndsWith(
            "$9\r\narguments\r\n*3\r\n"
            + "*6\r\n$4\r\nname\r\n$3\r\nkey\r\n$4\r\ntype\r\n$3\r\nkey\r\n$14\r\nkey_spec_index\r\n:0\r\n"
            + "*4\r\n$4\r\nname\r\n$7\r\nseconds\r\n$4\r\ntype\r\n$7\r\ninteger\r\n"
            + "*8\r\n$4\r\nname\r\n$9\r\ncondition\r\n$4\r\ntype\r\n$5\r\noneof\r\n$5\r\nflags\r\n*1\r\n+optional\r\n$9\r\narguments\r\n*4\r\n"
            + string.Concat(new[] { "nx", "xx", "gt", "lt" }.Select(word =>
                $"*6\r\n$4\r\nname\r\n$2\r\n{word}\r\n$4\r\ntype\r\n$10\r\npure-token\r\n$5\r\ntoken\r\n$2\r\n{word.ToUpperInvariant()}\r\n")),
            _client.Call("COMMAND", "DOCS", "EXPIRE"));
    }

    [Fact]
    public void Commands_can_be_filtered_and_their_keys_found()
    {
        Assert.Equal("*2\r\n$8\r\nflushall\r\n$7\r\nflushdb\r\n", _client.Call("COMMAND", "LIST", "FILTERBY", "PATTERN", "flush*"));
        Assert.Contains("flushall", _client.Call("COMMAND", "LIST", "FILTERBY", "ACLCAT", "dangerous"));
        Assert.Equal("*2\r\n$1\r\na\r\n$1\r\nb\r\n", _client.Call("COMMAND", "GETKEYS", "MGET", "a", "b"));
        Assert.Equal("-ERR The command has no key arguments\r\n", _client.Call("COMMAND", "GETKEYS", "KEYS", "a"));
        Assert.Equal("-ERR Invalid command specified\r\n", _client.Call("COMMAND", "GETKEYS", "FOO", "a"));
        Assert.StartsWith("*2\r\n$-1\r\n*10\r\n$9\r\nclient|id\r\n:2\r\n", _client.Call("COMMAND", "INFO", "foo", "client|id"));
    }

    [Fact]
    public void Containers_explain_their_subcommands()
    {
        Assert.Contains("+SETNAME\r\n+    Set the current connection name.\r\n", _client.Call("CLIENT", "HELP"));
        Assert.Contains("+GET\r\n", _client.Call("CONFIG", "HELP"));
        Assert.Contains("+COUNT\r\n", _client.Call("COMMAND", "HELP"));
    }

    private sealed class UsedMemory : IMemoryControl
    {
        public MemorySettings MemorySettings { get; set; } = new(MaxBytes: 2100, EvictionPolicy.NoEviction, Samples: 5);

        public long UsedMemoryBytes { get; set; }

        public long EvictedKeys => 0;

        public long AppliedWrites => 0;

        public PartitionView Recount(PartitionView partition) => partition;
    }
}
