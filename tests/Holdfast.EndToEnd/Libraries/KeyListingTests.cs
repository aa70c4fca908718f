using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Harness;
using StackExchange.Redis;
using StackExchange.Redis.Availability;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Libraries;

/// <summary>The Redis guide's ways to list keys with StackExchange.Redis.</summary>
[Trait("Tier", "Extended")]
public sealed class KeyListingTests(ITestOutputHelper output)
{
    // The default of 5 seconds is too short for new processes on a busy machine.
    private const string Timeouts = ",connectTimeout=60000,syncTimeout=60000";

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    public async Task Each_key_is_listed_once_before_and_after_the_loss_of_a_node(int partitions)
    {
        await using Cluster cluster = await Cluster.StartAsync(output, 3, "--partitions", $"{partitions}");
        int victim = await cluster.LeaderAsync(0);
        int port = FreePorts.Take(1);
        await using var proxy = NodeProcess.Start(["proxy", "--port", $"{port}", "--join", cluster.AddressOf(victim)]);
        using var through = new NodeClient(port);
        await cluster.UntilAsync("the proxy is ready", through.IsReadyAsync);
        string guide = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "guides", "redis.md"));
        string connectionString = Regex.Match(guide, """(?<=ConnectAsync\(")[^"]+""", RegexOptions.None, Patience.Bound).Value;
        await using var proxied = await ConnectionMultiplexer.ConnectAsync(
            connectionString.Replace(":9000", $":{port}", StringComparison.Ordinal) + Timeouts);
        await using var group = await ConnectionMultiplexer.ConnectGroupAsync(
            [.. cluster.Ids.Select(id => new ConnectionGroupMember(cluster.AddressOf(id) + Timeouts) { Weight = id == victim ? 2 : 1 })]);
        await using var direct = await ConnectionMultiplexer.ConnectAsync(
            string.Join(',', cluster.Ids.Select(cluster.AddressOf)) + Timeouts);
        List<string> keys = [.. Enumerable.Range(100, 300).Select(static i => $"key{i}")];
        await proxied.GetDatabase().StringSetAsync([.. keys.Select(static key => new KeyValuePair<RedisKey, RedisValue>(key, 1))]);

        await AssertListedOnceAsync();

        await cluster[victim].KillAsync();
        await cluster.LedAsync([.. cluster.Ids.Where(id => id != victim)]);
        await cluster.UntilAsync("the clients have left the node", () => Task.FromResult(
            group.ActiveMember is { Weight: 1 } && direct.GetServers().Count(static server => server.IsConnected) == 2));
        await proxied.GetDatabase().StringSetAsync("later", 1);
        keys.Add("later");

        await AssertListedOnceAsync();

        async Task AssertListedOnceAsync()
        {
            Assert.Equal(keys, await ListAsync(proxied.GetServers()));
            Assert.Equal(keys, await ListAsync(group.GetServers()));
            Assert.Equal(keys, await ListAsync([direct.GetServers().First(static server => server.IsConnected)]));
        }
    }

    private static ValueTask<List<string>> ListAsync(IServer[] servers) => servers.ToAsyncEnumerable()
        .SelectMany(static server => server.KeysAsync()).Select(static key => key.ToString()).Order(StringComparer.Ordinal).ToListAsync();
}
