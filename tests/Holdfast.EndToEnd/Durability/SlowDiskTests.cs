using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Durability;

/// <summary>One node's disk hangs.</summary>
[Trait("Tier", "Extended")]
public sealed class SlowDiskTests(ITestOutputHelper output)
{
    [Fact]
    public async Task While_the_disk_of_a_node_hangs_the_others_lead_and_status_says_so()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new Cluster(output);
        foreach (int id in cluster.Ids)
        {
            await File.WriteAllTextAsync(folder[$"{id}"], "");
            cluster.Start(id, Repository.Program, "--disk-faults", folder[$"{id}"]);
        }

        await cluster.SettledAsync();

        // The leaders would otherwise follow the writes to node 1, and never return to node 0.
        (await cluster.HoldfastAsync(1, ["cluster", "update", "--leaders", "spread"])).Succeeded();
        await File.WriteAllTextAsync(folder["0"], "hang");
        await WriteUntilAsync(cluster, "the others lead", async () => !(await cluster.Clients[1].LeadersAsync()).Contains(0));
        await WriteUntilAsync(cluster, "status says so", async () =>
            (await cluster.HoldfastAsync(1, ["status"])).Out.Contains("the disk of node 0 is slow", StringComparison.Ordinal));

        await File.WriteAllTextAsync(folder["0"], "");
        await WriteUntilAsync(cluster, "it leads again", async () => (await cluster.Clients[1].LeadersAsync()).Contains(0));
    }

    /// <summary>A disk that has nothing to do shows nothing.</summary>
    private static Task WriteUntilAsync(Cluster cluster, string what, Func<Task<bool>> condition)
    {
        int written = 0;
        return cluster.UntilAsync(what, async () =>
        {
            for (int i = 0; i < 20; i++)
            {
                await cluster.PutAsync(1, $"key{written++ % 100}", "value");
            }

            return await condition();
        });
    }
}
