using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Durability;

/// <summary>What comes of a data directory that is put back as it was before.</summary>
[Trait("Tier", "Extended")]
public sealed class OlderCopyTests(ITestOutputHelper output)
{
    private const string FewPartitions = "--partitions=4";
    private const int Keys = 40;

    [Fact]
    public async Task An_older_copy_is_refused_with_the_reason_and_rebuilt_when_it_is_started_again_and_nothing_is_lost()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, extra: FewPartitions);
        using var folder = new TemporaryFolder();
        await WriteAsync(cluster, "before");
        (await Tool.RunAsync("cp", ["-a", cluster.DataOf(1), folder["older"]])).Succeeded();
        await cluster[2].KillAsync();
        await WriteAsync(cluster, "after");
        await cluster[1].KillAsync();
        Directory.Move(cluster.DataOf(1), folder["newest"]);
        (await Tool.RunAsync("cp", ["-a", folder["older"], cluster.DataOf(1)])).Succeeded();

        NodeProcess older = cluster.Start(1);

        Assert.Equal(1, await older.ExitAsync());
        Assert.Contains("the data directory of node 1 is an outdated copy", older.Log, StringComparison.Ordinal);

        cluster.Start(2);
        await cluster.LedAsync(0, 2);
        await HoldsAsync(cluster, 2, "after");

        Directory.Delete(cluster.DataOf(1), recursive: true);
        Directory.Move(folder["newest"], cluster.DataOf(1));
        cluster.Start(1);
        await cluster.ReadyAsync();
        await HoldsAsync(cluster, 1, "after");

        await cluster[1].KillAsync();
        Directory.Delete(cluster.DataOf(1), recursive: true);
        Directory.Move(folder["older"], cluster.DataOf(1));
        Assert.Equal(1, await cluster.Start(1).ExitAsync());
        NodeProcess rebuilt = cluster.Start(1);
        await cluster.ReadyAsync();
        await HoldsAsync(cluster, 1, "after");
        Assert.Contains("the directory was damaged (it is an outdated copy", rebuilt.Log, StringComparison.Ordinal);
    }

    private static async Task WriteAsync(Cluster cluster, string value)
    {
        for (int i = 0; i < Keys; i++)
        {
            await cluster.PutAsync(0, KeyOf(i), value);
        }
    }

    private static async Task HoldsAsync(Cluster cluster, int id, string value)
    {
        for (int i = 0; i < Keys; i++)
        {
            Assert.Equal(value, await cluster.Clients[id].GetAsync(KeyOf(i)));
        }
    }

    private static string KeyOf(int number) => string.Create(CultureInfo.InvariantCulture, $"key-{number}");
}
