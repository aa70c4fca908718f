using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Packages;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Platforms;

/// <summary>
/// The Windows archive under Wine. Each test runs one Windows node, because all socket calls pass through Wine's single-threaded server,
/// which can't keep up with several nodes on a busy machine.
/// </summary>
[Trait("Tier", "Extended")]
[Collection(nameof(PackageFolder))]
public sealed class WineTests(Wine wine, ITestOutputHelper output) : IClassFixture<Wine>
{
    private readonly PlatformChecks _checks = new(wine.Program, Wine.PathOf, output);

    [FactNeeding(Wine.Loader, Wine.Server, Wine.Zip)]
    public Task Acknowledged_writes_survive_a_kill_and_are_restored_from_a_backup() =>
        _checks.KillAndRestoreAsync(nodes: 1, afterKill: wine.RestartServerAsync);

    [FactNeeding(Wine.Loader, Wine.Server, Wine.Zip)]
    public Task A_data_directory_from_Linux_opens() => _checks.OpenOldDirectoryAsync();

    [FactNeeding(Wine.Loader, Wine.Server, Wine.Zip)]
    public async Task A_Windows_node_replicates_with_Linux_nodes()
    {
        await using var cluster = new Cluster(
            output, nodes: 3, "--partitions", "1", "--heartbeat-interval", "250ms", "--election-timeout", "2s");
        cluster.Start(0, wine.Program);
        cluster.Start(1);
        cluster.Start(2);
        await cluster.ReadyAsync();

        // From here on, each write needs the Windows node.
        await cluster[2].KillAsync();
        await cluster.PutAsync(0, "from-windows", "1");
        await cluster.PutAsync(1, "from-linux", "2");

        await cluster.UntilAsync("each replica has the other node's write", async () =>
            await cluster.Clients[1].GetStaleAsync("from-windows") == "1" && await cluster.Clients[0].GetStaleAsync("from-linux") == "2");
    }

    [FactNeeding(Wine.Loader, Wine.Server, Wine.Zip)]
    public async Task Dev_serves_Redis_stops_on_Ctrl_C_and_leaves_data_that_Linux_opens()
    {
        using var folder = new TemporaryFolder();
        string data = folder["Jürgen's 数据"];
        int port = FreePorts.Take(1);
        string[] dev = ["dev", "--nodes", "1", "--partitions", "4", "--port", $"{port}", "--data"];
        using var client = new NodeClient(port);
        await using NodeProcess windows = NodeProcess.Run([wine.Program, .. dev, Wine.PathOf(data)]);
        await Patience.UntilAsync("the Windows node is ready", client.IsReadyAsync, () => windows.Log);
        using (RawConnection redis = await RawConnection.OpenAsync(port))
        {
            await Patience.UntilAsync(
                "a transaction across partitions commits",
                async () => await redis.SendAsync("MSET alice 70 bob 30\r\n") && await redis.ReadUntilAsync("\r\n") == "+OK\r\n",
                () => windows.Log);
        }

        await windows.SignalAsync("INT");

        Assert.Equal(0, await windows.ExitAsync());
        Assert.Contains($"with all data in {Wine.PathOf(data)}:", windows.Log, StringComparison.Ordinal);
        Assert.Contains("node 0: stopped", windows.Log, StringComparison.Ordinal);
        await using NodeProcess linux = NodeProcess.Start([.. dev, data]);
        await Patience.UntilAsync("the Linux node is ready", client.IsReadyAsync, () => linux.Log);
        Assert.Equal("70", await client.GetAsync("alice"));
        Assert.Equal("30", await client.GetAsync("bob"));
    }
}
