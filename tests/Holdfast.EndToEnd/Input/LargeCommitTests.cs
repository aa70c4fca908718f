using System.Globalization;
using Holdfast.EndToEnd.Harness;
using StackExchange.Redis;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Input;

/// <summary>Requests, commits and replies that are far larger than a log entry or a frame.</summary>
[Trait("Tier", "Extended")]
public sealed class LargeCommitTests(ITestOutputHelper output)
{
    private const int Elements = 200;
    private const int ElementBytes = 1_000_000;
    private const string Elections = "holdfast_elections_total ";
    private const string Fill = "for i = 1, ARGV[1] do redis.call('RPUSH', KEYS[1], ARGV[2]) end";

    [Fact]
    public async Task Two_hundred_megabytes_are_committed_moved_and_drained_without_an_election()
    {
        // Page faults count as CPU time, and on a virtual machine 200 MB of them can exceed the default limit.
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 3, "--script-cpu-time", "1m");
        await cluster.SettledAsync();
        long elections = await CountElectionsAsync(cluster);
        Assert.NotEqual(0, elections);
        await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(
            $"127.0.0.1:{cluster.PortOf(0)},asyncTimeout=120000");
        IDatabase redis = connection.GetDatabase();
        byte[] element = new byte[ElementBytes];
        Random.Shared.NextBytes(element);

        await redis.ScriptEvaluateAsync(Fill, ["a"], [Elements, element]);
        await redis.KeyRenameAsync("a", "b");
        await redis.ListRightPushAsync("c", await redis.ListRangeAsync("b"));
        ITransaction drain = redis.CreateTransaction();
        Task<RedisValue[]> drained = drain.ListRangeAsync("c");
        Task<bool> deleted = drain.KeyDeleteAsync("c");
        await drain.ExecuteAsync();

        Assert.True(await deleted);
        Assert.Equal(Elements, (await drained).Count(value => element.AsSpan().SequenceEqual((byte[]?)value)));
        Assert.Equal(elections, await CountElectionsAsync(cluster));
    }

    // Terms would also count the transfers of a node whose disk other tests have slowed down.
    private static async Task<long> CountElectionsAsync(Cluster cluster)
    {
        using var http = new HttpClient();
        string[] pages = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(node => http.GetStringAsync(new Uri($"http://127.0.0.1:{cluster.PortOf(node)}/metrics"))));
        return pages.Select(static page => page.Split('\n').Single(static line => line.StartsWith(Elections, StringComparison.Ordinal)))
            .Sum(static line => long.Parse(line[Elections.Length..], CultureInfo.InvariantCulture));
    }
}
