using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;
using Holdfast.Server;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Cli.Tests.Inventory;

/// <summary>Every route carries each item of the inventory, or names it and fails.</summary>
public sealed class InventoryContractTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Every_item_has_a_sample() => Assert.Equal(InventoryItems.All, InventorySamples.All.Keys.Order());

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_restore_carries_everything()
    {
        ServerOptions WithBackups(ServerOptions options) => options with { Backups = _directory.PathOf("backups") };
        await using SampleNode old = await StartFilledAsync(WithBackups);
        await using SampleNode copy = await SampleNode.StartAsync(KeyType.String, options => WithBackups(options) with { Partitions = 3 });
        await old.RunAsync("backup", "now");
        await copy.RunAsync("restore", "--cluster", (await old.Node.Client.GetClusterAsync()).Id!, "--users");

        await AssertCompleteAsync(old, copy);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_restore_names_the_settings_that_keep_another_value()
    {
        const string Kept = "the setting timeout stays '700', but is '600' in the backup";
        ServerOptions WithBackups(ServerOptions options) => options with { Backups = _directory.PathOf("backups") };
        await using SampleNode old = await SampleNode.StartAsync(KeyType.String, WithBackups);
        await using SampleNode copy = await SampleNode.StartAsync(KeyType.String, WithBackups);
        await old.CallAsync("CONFIG", "SET", "timeout", "600");
        await old.CallAsync("SET", "k", "v");
        await old.RunAsync("backup", "now");
        string[] restore = ["restore", "--replace", "--cluster", (await old.Node.Client.GetClusterAsync()).Id!];

        await copy.CallAsync("CONFIG", "SET", "timeout", "700");
        Assert.Contains($"{Kept}. To accept this loss", await RunAsync(1, copy, restore), StringComparison.Ordinal);
        Assert.Equal("v", (await copy.CallAsync("GET", "k")).Text);
        await RunAsync(0, copy, [.. restore, "--accept-loss", "settings"]);

        await old.RunAsync("backup", "schedule", "--pause");
        await old.CallAsync("CONFIG", "SET", "timeout", "700");
        Assert.Contains($"warning: {Kept}", await RunAsync(0, old, restore), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Routes_that_use_commands_name_the_pending_entries_that_were_trimmed()
    {
        await using SampleNode old = await SampleNode.StartAsync(KeyType.String);
        await using SampleNode copy = await SampleNode.StartAsync(KeyType.String);
        await old.CallAsync("XGROUP", "CREATE", "jobs", "g", "0", "MKSTREAM");
        await old.CallAsync("XADD", "jobs", "1-1", "a", "b");
        await old.CallAsync("XADD", "jobs", "2-1", "a", "b");
        await old.CallAsync("XREADGROUP", "GROUP", "g", "c", "STREAMS", "jobs", ">");
        await old.RunAsync("export", _directory.PathOf("all.resp"));

        await old.CallAsync("XTRIM", "jobs", "MAXLEN", "1");
        Assert.Matches("pending entries.*jobs.*--accept-loss keys\n", await RunAsync(1, old, "export", _directory.PathOf("all.resp")));
        await using RunningFollower mirror = await RunningFollower.MirrorAsync(old.Node, copy.Node);
        await mirror.SaysAsync("can't mirror pending entries");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Extended")]
    public async Task A_copy_fits_its_transactions_to_a_node_with_small_buffers(bool isMirror)
    {
        await using SampleNode old = await SampleNode.StartAsync(KeyType.String);
        await using SampleNode copy =
            await SampleNode.StartAsync(KeyType.String, static options => options with { MaxBufferBytes = FrontOptions.MinBufferBytes });
        string element = new('x', 100_000);
        for (int i = 0; i < 50; i++)
        {
            await old.CallAsync("RPUSH", "list", element);
        }

        await using RunningFollower follower = isMirror
            ? await RunningFollower.MirrorAsync(old.Node, copy.Node)
            : new RunningFollower($"holdfast://{old.Node.Endpoint}", copy.Node);
        await follower.SaysAsync("in sync");
        await old.CallAsync("EVAL", "for i = 1, 50 do redis.call('SET', '{k}' .. i, ARGV[1]) end", "1", "{k}", element);
        await SampleNode.UntilAsync(async () => (await copy.TryAsync("EXISTS", "{k}50")).Text == "1");
        await CompareAsync(0, old, copy, "--accept-loss", "revision");
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task An_export_carries_everything_but_the_users_and_says_so()
    {
        await using SampleNode old = await StartFilledAsync();
        await using SampleNode copy = await SampleNode.StartAsync(KeyType.String, static options => options with { Partitions = 3 });
        Assert.Contains("users are not exported", await RunAsync(0, old, "export", _directory.PathOf("all.gz")), StringComparison.Ordinal);
        await copy.RunAsync("import", _directory.PathOf("all.gz"));

        // A second import would replace what etcd's clients have written since.
        Assert.Matches("default: it is not empty.*--accept-loss etcd\n", await RunAsync(1, copy, "import", _directory.PathOf("all.gz")));
        await InventorySamples.All[InventoryItem.Users].Add(copy);
        await AssertCompleteAsync(old, copy);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_migration_carries_everything_but_the_users_and_says_so()
    {
        await using SampleNode old = await StartFilledAsync();
        await using SampleNode copy = await SampleNode.StartAsync(KeyType.String, static options => options with { Partitions = 3 });
        await using var follower = new RunningFollower($"holdfast://{old.Node.Endpoint}", copy.Node);
        await follower.SaysAsync("in sync");
        await CompareAsync(0, old, copy);
        await CompareAsync(0, copy, old);
        Assert.Contains("\"etcd\"", await copy.RunAsync("export", "-"), StringComparison.Ordinal);
        await copy.RunAsync("migrate", "switch");
        await follower.SaysAsync("users are not copied");

        await InventorySamples.All[InventoryItem.Users].Add(copy);
        await AssertCompleteAsync(old, copy);
    }

    [Theory]
    [InlineData("redis", "etcd")]
    [InlineData("csv", "functions,indexes,etcd")]
    [Trait("Tier", "Extended")]
    public async Task A_format_for_other_programs_carries_an_item_or_names_it(string format, string lost)
    {
        await using SampleNode old = await StartFilledAsync();
        await using SampleNode copy = await SampleNode.StartAsync(KeyType.String);
        string[] export = ["export", _directory.PathOf("all"), "--format", format];
        await old.RunAsync([.. export, "--prefix", "brief"]);
        Assert.EndsWith($"--accept-loss {lost}\n", await RunAsync(1, old, export), StringComparison.Ordinal);
        await old.RunAsync([.. export, "--accept-loss", lost]);
        await copy.RunAsync("import", _directory.PathOf("all"));

        InventoryItem[] absent = [.. InventoryItems.Parse(lost)!, InventoryItem.Revision, InventoryItem.Settings, InventoryItem.Users];
        foreach (InventoryItem item in InventoryItems.All)
        {
            Assert.Equal((item, !absent.Contains(item)), (item, await InventorySamples.All[item].IsIn(copy)));
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task An_etcd_keyspace_that_lacks_a_part_is_not_imported()
    {
        await using SampleNode old = await StartFilledAsync();
        await using SampleNode copy = await SampleNode.StartAsync(KeyType.String);
        string[] parts =
            [.. (await old.RunAsync("export", "-")).Split('\n').Where(static line => line.Contains("\"etcd\"", StringComparison.Ordinal))];

        foreach ((string[] lines, string missing) in new[] { (parts[..^1], "last"), (parts[1..], "first") })
        {
            string file = _directory.Write("cut.jsonl", string.Join('\n', lines));
            Assert.Contains($"its {missing} part is missing", await RunAsync(1, copy, "import", file), StringComparison.Ordinal);
        }

        Assert.False(await InventorySamples.All[InventoryItem.Etcd].IsIn(copy));
    }

    [Theory]
    [InlineData("key,value,ttl,expires_at_ms\ngone,v,9000,5\nlive,old,9000,5\n")]
    [InlineData("""
        {"key":"gone","list":["a"]}
        {"key":"gone","list":["b"],"from":1,"ttl":9000,"expires_at_ms":5}
        {"key":"fields","hash":{"f":"v"},"field_ttl":{"f":9000},"field_ttl_since_ms":5}
        {"key":"live","value":"old","ttl":9000,"expires_at_ms":5}
        """)]
    [Trait("Tier", "Extended")]
    public async Task What_has_expired_since_the_export_is_not_imported(string text)
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.String);
        await node.CallAsync("SET", "live", "new");
        await node.RunAsync("import", _directory.Write("old", text));

        Assert.Equal(0, (await node.CallAsync("EXISTS", "gone")).Number);
        Assert.Empty((await node.CallAsync("HGETALL", "fields")).Items);
        Assert.Equal("new", (await node.CallAsync("GET", "live")).Text);
    }

    private static async Task<SampleNode> StartFilledAsync(Func<ServerOptions, ServerOptions>? change = null)
    {
        SampleNode node = await SampleNode.StartAsync(KeyType.String, change);
        foreach (InventorySample sample in InventorySamples.All.Values)
        {
            await sample.Add(node);
        }

        return node;
    }

    /// <summary>The copy has each item, and <c>compare</c> finds each one once it is removed.</summary>
    private static async Task AssertCompleteAsync(SampleNode old, SampleNode copy)
    {
        await CompareAsync(0, old, copy, "--users");
        foreach ((InventoryItem item, InventorySample sample) in InventorySamples.All)
        {
            Assert.True(await sample.IsIn(copy), $"the copy lacks the {item.Name()}");
        }

        foreach (InventorySample sample in InventorySamples.All.Values)
        {
            await sample.Remove(old, copy);
        }

        string report = await CompareAsync(1, old, copy, "--users");
        Assert.All(InventorySamples.All.Values, sample => Assert.Contains(sample.Difference.Trim(), report, StringComparison.Ordinal));
    }

    private static Task<string> CompareAsync(int status, SampleNode old, SampleNode copy, params string[] flags) =>
        RunAsync(status, copy, ["migrate", "compare", $"holdfast://{old.Node.Endpoint}", "--json", .. flags]);

    private static async Task<string> RunAsync(int status, SampleNode node, params string[] arguments)
    {
        var cli = new CliRun { HasNodes = true };
        int actual = await cli.RunAsync([.. arguments, "--endpoint", node.Node.Endpoint.ToString(), "--timeout", "60s"]);
        Assert.True(actual == status, $"exit status {actual}: {cli.Output}{cli.Error}");
        return cli.Output + cli.Error;
    }
}
