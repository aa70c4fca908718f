using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Durability;

/// <summary>One node's disk hangs or is slow.</summary>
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

    [Fact]
    public async Task A_slow_disk_that_has_recovered_is_no_longer_reported_even_without_further_writes()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new Cluster(output, nodes: 1, "--partitions", "1", "--disk-faults", folder["faults"]);
        await cluster.StartAllAsync();

        await File.WriteAllTextAsync(folder["faults"], "slow 600 ms");
        await cluster.UntilAsync("the disk is reported as slow", async () =>
        {
            await cluster.PutAsync(0, "key", "value");
            return await IsReportedAsync();
        });

        await File.WriteAllTextAsync(folder["faults"], "");
        await cluster.UntilAsync("the report ends", async () => !await IsReportedAsync());

        async Task<bool> IsReportedAsync() => (await cluster.Clients[0].JsonAsync("/v1/cluster")).GetProperty("problems").EnumerateArray()
            .Any(static problem => problem.GetProperty("code").GetString() == "disk-slow");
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
