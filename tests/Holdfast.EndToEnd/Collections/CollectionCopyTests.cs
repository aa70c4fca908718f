using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using StackExchange.Redis;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Collections;

/// <summary>Lists, sets, sorted sets and hashes on all ways out of a cluster and back.</summary>
[Trait("Tier", "Extended")]
public sealed class CollectionCopyTests(ITestOutputHelper output)
{
    private const int Many = 60_000;

    [Fact]
    public async Task A_backup_and_an_export_bring_all_types_to_another_cluster()
    {
        using var folder = new TemporaryFolder();
        string place = folder["backups"];
        string id;
        SortedDictionary<string, string> all;
        await using (Cluster cluster = await Cluster.StartDefaultAsync(output, 3, "--backups", place))
        {
            await using ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync(cluster.AddressOf(0));
            IDatabase keys = redis.GetDatabase();
            await FillAsync(cluster, keys);
            id = (await cluster.Clients[0].JsonAsync("/v1/cluster")).GetProperty("id").GetString()!;
            (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();

            // What changes after the copy is in the changes alone.
            await keys.ListLeftPushAsync("large list", "first");
            await keys.ListRightPopAsync("large list");
            await keys.HashSetAsync("large hash", [new HashEntry("one", "more")]);
            await keys.KeyRenameAsync("large set", "renamed set");
            await keys.KeyDeleteAsync("gone");
            (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();
            (await cluster.HoldfastAsync(1, ["export", folder["all.jsonl.gz"]])).Succeeded();
            all = await ExportedAsync(cluster);
        }

        Assert.Equal(["large hash", "large list", "large zset", "renamed set", "small hash", "small list", "small set", "small zset", "text"], all.Keys);
        Assert.Equal("""{"list":["a","b","a"],"ttl":true}""", all["small list"]);
        Assert.Equal(Many, JsonElement.Parse(all["large list"]).GetProperty("list").GetArrayLength());

        await using Cluster other = await Cluster.StartAsync(output, 1, "--partitions", "5", "--backups", place);
        await LeveledAsync(other);
        (await other.HoldfastAsync(0, ["restore", "--cluster", id])).Succeeded();
        Assert.Equal(all, await ExportedAsync(other));
        (await other.HoldfastAsync(0, ["clear", "--all"])).Succeeded();
        (await other.HoldfastAsync(0, ["import", folder["all.jsonl.gz"]])).Succeeded();
        Assert.Equal(all, await ExportedAsync(other));
    }

    /// <summary>Waits until a cluster takes collections.</summary>
    internal static Task LeveledAsync(Cluster cluster) => cluster.UntilAsync("the newest feature level is active", async () =>
    {
        JsonElement level = (await cluster.Clients[0].JsonAsync("/v1/cluster")).GetProperty("feature_level");
        return level.GetProperty("active").GetInt32() >= 7;
    });

    private static async Task FillAsync(Cluster cluster, IDatabase keys)
    {
        await LeveledAsync(cluster);
        await keys.StringSetAsync("text", "string");
        await keys.ListRightPushAsync("small list", ["a", "b", "a"]);
        await keys.KeyExpireAsync("small list", TimeSpan.FromDays(1));
        await keys.SetAddAsync("small set", ["a", new byte[] { 0xFF }]);
        await keys.SortedSetAddAsync("small zset", [new SortedSetEntry("a", 1.5), new SortedSetEntry("b", double.NegativeInfinity)]);
        await keys.HashSetAsync("small hash", [new HashEntry("field", "value")]);
        await keys.ListRightPushAsync("gone", "a");
        foreach (int[] some in Enumerable.Range(0, Many).Chunk(10_000))
        {
            await keys.ListRightPushAsync("large list", [.. some.Select(static i => (RedisValue)$"element {i}")]);
            await keys.SetAddAsync("large set", [.. some.Select(static i => (RedisValue)$"a member, number {i}")]);
            await keys.SortedSetAddAsync("large zset", [.. some.Select(static i => new SortedSetEntry($"member {i}", i / 7.0))]);
            await keys.HashSetAsync("large hash", [.. some.Select(static i => new HashEntry($"field {i}", i))]);
        }
    }

    /// <summary>What an export has of each key, its parts together and in an order that doesn't depend on the cluster.</summary>
    private static async Task<SortedDictionary<string, string>> ExportedAsync(Cluster cluster)
    {
        var elements = new Dictionary<string, List<string>>(StringComparer.Ordinal);
        var rest = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (string line in (await cluster.HoldfastAsync(0, ["export", "-", "--timeout", "60s"])).Succeeded().Lines)
        {
            using JsonDocument pair = JsonDocument.Parse(line);
            if (!pair.RootElement.TryGetProperty("key", out JsonElement name))
            {
                // A restore into another cluster raises the revision of the empty default keyspace.
                Assert.Equal("etcd", pair.RootElement.GetProperty("$holdfast").GetProperty("item").GetString());
                continue;
            }

            string key = name.GetString()!;
            bool expires = pair.RootElement.TryGetProperty("ttl", out _);
            JsonProperty content = pair.RootElement.EnumerateObject().First(static member => member.Name != "key");
            List<string> found = elements.TryGetValue(key, out List<string>? before) ? before : elements[key] = [];
            Assert.Equal(found.Count, pair.RootElement.TryGetProperty("from", out JsonElement from) ? from.GetInt32() : 0);
            found.AddRange(content.Value.ValueKind switch
            {
                JsonValueKind.Array => content.Value.EnumerateArray().Select(static element => element.GetRawText()),
                JsonValueKind.Object => content.Value.EnumerateObject().Select(static member => $"{JsonSerializer.Serialize(member.Name)}:{member.Value.GetRawText()}"),
                _ => [content.Value.GetRawText()],
            });
            IEnumerable<string> sorted = content.Name is "list" or "value" ? found : found.Order(StringComparer.Ordinal);
            string all = string.Join(',', sorted);
            string value = content.Value.ValueKind switch { JsonValueKind.Array => $"[{all}]", JsonValueKind.Object => $"{{{all}}}", _ => all };
            rest[key] = $$"""{"{{content.Name}}":{{value}}{{(expires ? ",\"ttl\":true" : "")}}}""";
        }

        return rest;
    }
}
