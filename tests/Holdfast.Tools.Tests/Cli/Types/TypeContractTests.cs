using System.Text.Json.Nodes;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Types;

/// <summary>What every type in <see cref="TypeTable"/> must do on a real node (docs/internals/adding-a-type.md).</summary>
public sealed class TypeContractTests : IDisposable
{
    private const string CallInScript = "return redis.call(unpack(ARGV))";

    private readonly TemporaryDirectory _directory = new();

    public static TheoryData<KeyType> All => Where(static _ => true);

    public static TheoryData<KeyType> Visible => Where(static type => !type.IsHidden);

    public static TheoryData<KeyType> Hidden => Where(static type => type.IsHidden);

    public void Dispose() => _directory.Dispose();

    // SampleNode writes spaces through the etcd API.
    [Fact]
    public void Every_type_has_a_descriptor_and_a_sample()
    {
        Assert.Equal(Enum.GetValues<KeyType>(), TypeTable.All.Select(static type => type.Number));
        Assert.Equal(Enum.GetValues<KeyType>(), TypeSample.All.Keys.Append(KeyType.Space).Order());
    }

    [Theory]
    [MemberData(nameof(All))]
    [Trait("Tier", "Extended")]
    public async Task A_restart_loads_a_snapshot_and_replays_the_log_after_it(KeyType type)
    {
        ServerOptions Keep(ServerOptions options) => options with { Data = _directory.PathOf("data"), Partitions = 1 };
        string expected;
        int port;
        await using (SampleNode node = await SampleNode.StartAsync(type, Keep))
        {
            await node.FillAsync();

            // A partition writes a snapshot once its log has grown enough.
            byte[] filler = new byte[4 << 20];
            await SampleNode.UntilAsync(async () =>
            {
                await node.CallAsync("SET", "filler", filler);
                return Directory.EnumerateFiles(_directory.PathOf("data"), "1-*.snapshot", SearchOption.AllDirectories).Any();
            });
            await node.WriteAsync("large", 101);
            (expected, port) = (await node.ReadAllAsync(), node.Node.Endpoint.Port);
        }

        await using SampleNode restarted = await SampleNode.StartAsync(type, Keep, port);
        Assert.Equal(expected, await restarted.ReadAllAsync());
    }

    [Theory]
    [MemberData(nameof(Visible))]
    [Trait("Tier", "Extended")]
    public async Task An_aborted_transaction_is_undone(KeyType type)
    {
        const int MaxValueBytes = 1 << 20;
        await using SampleNode node =
            await SampleNode.StartAsync(type, static options => options with { Partitions = 1, MaxValueBytes = MaxValueBytes });
        string expected = await node.FillAsync();
        await node.CallAsync("SETRANGE", "full", MaxValueBytes - 1, "x");
        RedisWord[][] commands =
            [["MULTI"], node.Add("small", 101), node.Add("large", 101), node.Add("new", 1), ["DEL", "large"], ["APPEND", "full", "x"]];
        foreach (RedisWord[] command in commands)
        {
            await node.CallAsync(command);
        }

        Assert.True((await node.TryAsync("EXEC")).IsError);
        Assert.Equal(expected, await node.ReadAllAsync());
        Assert.Equal(0, (await node.CallAsync("EXISTS", "new")).Number);
    }

    [Theory]
    [MemberData(nameof(Visible))]
    [Trait("Tier", "Extended")]
    public async Task A_script_reads_and_writes_as_a_client_does(KeyType type)
    {
        await using SampleNode node = await SampleNode.StartAsync(type);
        await node.FillAsync();
        foreach (string key in SampleNode.Keys.Append("new"))
        {
            await node.CallAsync("COPY", key, $"{{{key}}}twin");
            await node.WriteAsync($"{{{key}}}twin", 101);
            await node.CallAsync(["EVAL", CallInScript, 1, key, .. node.Add(key, 101)]);

            Assert.Equal(await node.ReadAsync($"{{{key}}}twin"), await node.ReadAsync(key));
            RedisReply inScript = await node.CallAsync(["EVAL", CallInScript, 1, key, .. node.ReadCommand(key)]);
            Assert.Equal(node.TextOf(await node.CallAsync(node.ReadCommand(key))), node.TextOf(inScript));
        }
    }

    [Theory]
    [MemberData(nameof(Visible))]
    [Trait("Tier", "Extended")]
    public async Task A_rename_moves_the_value_within_and_across_partitions(KeyType type)
    {
        await using SampleNode node = await SampleNode.StartAsync(type);
        await node.FillAsync();
        foreach (string key in SampleNode.Keys)
        {
            // The slots of a and b are 15495 and 3300.
            (string expected, string from) = (await node.ReadAsync(key), key);
            foreach (string to in new[] { "{a}1", "{a}2", "{b}1" })
            {
                await node.CallAsync("RENAME", from, to);
                Assert.Equal((expected, 0), (await node.ReadAsync(to), (await node.CallAsync("EXISTS", from)).Number));
                from = to;
            }
        }
    }

    [Theory]
    [MemberData(nameof(Visible))]
    [Trait("Tier", "Extended")]
    public async Task Restore_takes_what_dump_gives(KeyType type)
    {
        await using SampleNode node = await SampleNode.StartAsync(type);
        string expected = await node.FillAsync();
        foreach (string key in SampleNode.Keys)
        {
            byte[] payload = (await node.CallAsync("DUMP", key)).Bytes!;
            await node.CallAsync("DEL", key);
            await node.CallAsync("RESTORE", key, 0, payload);
        }

        Assert.Equal(expected, await node.ReadAllAsync());
    }

    [Theory]
    [MemberData(nameof(All))]
    [Trait("Tier", "Extended")]
    public async Task A_backup_restores_to_another_cluster(KeyType type)
    {
        ServerOptions WithBackups(ServerOptions options) => options with { Backups = _directory.PathOf("backups") };
        await using SampleNode node = await SampleNode.StartAsync(type, WithBackups);
        string expected = await node.FillAsync();
        await node.RunAsync("backup", "now");
        string cluster = (await node.Node.Client.GetClusterAsync()).Id!;
        await using SampleNode other = await SampleNode.StartAsync(type, options => WithBackups(options) with { Partitions = 3 });
        await other.RunAsync("restore", "--cluster", cluster);
        Assert.Equal(expected, await other.ReadAllAsync());
    }

    [Theory]
    [MemberData(nameof(Visible))]
    [Trait("Tier", "Extended")]
    public async Task An_import_takes_json_lines_commands_and_rdb_files(KeyType type)
    {
        await using SampleNode node = await SampleNode.StartAsync(type);
        string expected = await node.FillAsync();
        await node.RunAsync("export", _directory.PathOf("keys.jsonl"));
        await node.RunAsync("export", _directory.PathOf("keys.resp"), "--format", "redis");
        await File.WriteAllBytesAsync(_directory.PathOf("keys.rdb"), await node.FetchRdbAsync());
        foreach (string file in new[] { "keys.jsonl", "keys.resp", "keys.rdb" })
        {
            await node.CallAsync("FLUSHALL");
            await node.RunAsync("import", _directory.PathOf(file));
            Assert.Equal(expected, await node.ReadAllAsync());
        }
    }

    [Theory]
    [MemberData(nameof(Visible))]
    [Trait("Tier", "Extended")]
    public async Task The_command_line_shows_the_value(KeyType type)
    {
        await using SampleNode node = await SampleNode.StartAsync(type);
        await node.WriteAsync("key", 1, textBytes: 7);

        Assert.Contains("xxxxxxx", await node.RunAsync("get", "key"), StringComparison.Ordinal);
        JsonNode json = JsonNode.Parse(await node.RunAsync("get", "key", "--json"))!;
        Assert.Contains("xxxxxxx", json["value"]!.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Visible))]
    public async Task A_write_publishes_its_event_in_the_class_of_the_type(KeyType type)
    {
        await using SampleNode node = await SampleNode.StartAsync(type);
        await node.CallAsync("CONFIG", "SET", "notify-keyspace-events", $"K{TypeTable.Find(type)!.EventClass}");
        await using RedisLink listener = await SampleNode.ConnectAsync(node.Node);
        await listener.CallAsync(["SUBSCRIBE", "__keyspace@0__:key"], default);
        await node.WriteAsync("key", 1);

        RedisReply message = await listener.ReadAsync(default).AsTask().WaitAsync(ServedNode.Patience);
        Assert.Equal(TypeSample.All[type].Event, message.Items[2].Text);
    }

    [Theory]
    [MemberData(nameof(Hidden))]
    public async Task A_hidden_type_is_neither_counted_nor_listed_nor_flushed(KeyType type)
    {
        await using SampleNode node = await SampleNode.StartAsync(type);
        string expected = await node.FillAsync();

        Assert.Equal(0, (await node.CallAsync("DBSIZE")).Number);
        Assert.Empty(await node.RunAsync("export", "-", "--prefix", ""));
        await node.CallAsync("FLUSHALL");
        Assert.Equal(expected, await node.ReadAllAsync());
    }

    private static TheoryData<KeyType> Where(Func<TypeDescriptor, bool> condition) =>
        [.. TypeTable.All.Where(condition).Select(static type => type.Number)];
}
