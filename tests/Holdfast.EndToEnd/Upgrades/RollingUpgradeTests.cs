using Holdfast.EndToEnd.Harness;
using Holdfast.Primitives;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Upgrades;

/// <summary>A cluster whose nodes change their version one after the other, while clients use it.</summary>
[Trait("Tier", "Extended")]
public sealed class RollingUpgradeTests(ITestOutputHelper output)
{
    /// <summary>Of 1 MiB each: more than a log keeps in memory.</summary>
    private const int LargeWrites = 20;

    /// <summary>In the partition of a counter, whose clients go on meanwhile.</summary>
    private const string LargeKey = "{w/plain-0}/large";

    [ReleaseFact]
    public async Task The_last_release_is_upgraded_rolled_back_and_upgraded_again_node_by_node_and_clients_lose_nothing()
    {
        Release release = Release.Newest;
        int level = (int)release.Level;
        string released = await ReleasedProgram.BuildAsync(release);

        // Nodes that poll would take the few processors from those that start.
        await using var cluster = new Cluster(output, nodes: 3, "--idle-poll", "off");
        foreach (int id in cluster.Ids)
        {
            cluster.Start(id, released);
        }

        await cluster.ReadyAsync();
        await WaitForLevelAsync(cluster, level);

        await using Traffic traffic = await Traffic.StartAsync(cluster, Repository.Program, released);
        await ReplaceAllAsync(cluster, traffic, Repository.Program, hasToCatchUp: true, "--max-feature-level", $"{level}");
        Assert.Equal(level, await LevelAsync(cluster, 0));

        // This version answers all requests before it stops, so nobody is left in doubt.
        string[] doubts = [.. traffic.Doubts];
        await ReplaceAllAsync(cluster, traffic, released, hasToCatchUp: true);
        Assert.Equal(doubts, traffic.Doubts);

        await ReplaceAllAsync(cluster, traffic, Repository.Program, hasToCatchUp: false);
        await WaitForLevelAsync(cluster, (int)FeatureLevels.Newest);
        await traffic.GoOnAsync();
        output.WriteLine(await traffic.CheckAsync());

        // A release that stops can close a connection with a request on it, or reply 421 to its first request.
        Assert.All(traffic.Doubts, doubt => Assert.Matches(@"^(''$|'HTTP/1\.1 421 )", doubt));
        Assert.All(cluster.Ids, id => Assert.False(cluster[id].HasExited));

        if (level < FeatureLevels.Newest)
        {
            await StopAsync(cluster, 0);
            Assert.Equal(1, await cluster.Start(0, released).ExitAsync());
            Assert.Contains("start the newer ", cluster[0].Log, StringComparison.Ordinal);
        }
    }

    /// <summary>The cluster's feature level as a node sees it.</summary>
    private static async Task<int> LevelAsync(Cluster cluster, int id) =>
        (await cluster.Clients[id].JsonAsync("/v1/cluster")).GetProperty("feature_level").GetProperty("active").GetInt32();

    private static async Task WaitForLevelAsync(Cluster cluster, int level)
    {
        foreach (int id in cluster.Ids)
        {
            await cluster.UntilAsync($"node {id} is at feature level {level}", async () => await LevelAsync(cluster, id) == level);
        }
    }

    /// <summary>Stops one node after the other, and starts another version on its directory.</summary>
    private static async Task ReplaceAllAsync(Cluster cluster, Traffic traffic, string program, bool hasToCatchUp, params string[] flags)
    {
        foreach (int id in cluster.Ids)
        {
            await StopAsync(cluster, id);

            // While the first node is away, both others run the version that it leaves: the release sends it a snapshot, and
            // this version sends it the entries from its disk.
            string[] snapshots = SnapshotsOf(cluster, id);
            string? missed = hasToCatchUp && id == 0 ? await WriteLargeAsync(cluster, through: 1) : null;
            cluster.Start(id, program, flags);
            await cluster.ReadyAsync();
            if (missed is not null)
            {
                await cluster.UntilAsync($"node {id} has what it missed", async () => await cluster.Clients[id].GetStaleAsync(LargeKey) == missed);
                Assert.Equal(program != Repository.Program, snapshots.SequenceEqual(SnapshotsOf(cluster, id)));
            }

            await traffic.GoOnAsync();
        }
    }

    private static async Task StopAsync(Cluster cluster, int id)
    {
        await cluster[id].SignalAsync("TERM");
        Assert.Equal(0, await cluster[id].ExitAsync());
    }

    /// <summary>Writes more than the log keeps in memory for a node that is away; gives the last value.</summary>
    private static async Task<string> WriteLargeAsync(Cluster cluster, int through)
    {
        string value = "";
        for (int i = 0; i < LargeWrites; i++)
        {
            value = new string((char)('a' + i), 1 << 20);
            await cluster.PutAsync(through, LargeKey, value);
        }

        return value;
    }

    private static string[] SnapshotsOf(Cluster cluster, int id) =>
        [.. Directory.GetFiles(cluster.DataOf(id), "*.snapshot", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];
}
