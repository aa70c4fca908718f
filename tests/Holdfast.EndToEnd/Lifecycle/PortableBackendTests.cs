using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Lifecycle;

public sealed class PortableBackendTests(ITestOutputHelper output)
{
    private static readonly string[] Portable = ["env", "HOLDFAST_BACKEND=portable"];
    private static readonly string[] Linux = ["env", "HOLDFAST_BACKEND=linux"];

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Nodes_of_both_back_ends_form_a_cluster_and_open_the_data_of_the_other_after_a_kill()
    {
        await using var cluster = new Cluster(output, nodes: 3, "--partitions=2");
        await StartAsync(cluster, Portable, Portable, Linux);
        string large = new('x', 3 << 20);
        foreach (int id in cluster.Ids)
        {
            await cluster.PutAsync(id, $"key-{id}", large + id);
        }

        await cluster.FillAsync(0, "filled", commands: 10, keysEach: 100);
        SortedDictionary<string, string> before = await cluster.ExportAsync(0);
        Assert.Equal(1_003, before.Count);
        Assert.Equal([false, false, true], cluster.Ids.Select(id => UsesLinuxBackend(cluster[id])));

        foreach (int id in cluster.Ids)
        {
            await cluster[id].KillAsync();
        }

        await StartAsync(cluster, Linux, Portable, Portable);

        Assert.Equal(before, await cluster.ExportAsync(2));
    }

    private static async Task StartAsync(Cluster cluster, params string[][] backends)
    {
        foreach (int id in cluster.Ids)
        {
            cluster.Start(id, backends[id]);
        }

        await cluster.ReadyAsync();
        await cluster.LedAsync(0, 1, 2);
    }

    // .NET itself opens no eventfd.
    private static bool UsesLinuxBackend(NodeProcess node) =>
        new DirectoryInfo($"/proc/{node.Pid}/fd").EnumerateFileSystemInfos().Any(static fd => fd.LinkTarget == "anon_inode:[eventfd]");
}
