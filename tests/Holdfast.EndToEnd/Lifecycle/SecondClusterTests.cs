using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Lifecycle;

public sealed class SecondClusterTests
{
    [Fact]
    public async Task The_wiped_first_node_of_a_grown_cluster_refuses_to_serve_even_after_a_restart()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(2);
        NodeProcess Start(int id, params string[] flags) => NodeProcess.Start(
        [
            "server", "--id", $"{id}", "--port", $"{port + id}", "--data", folder[$"{id}"], "--partitions", "1",
            "--resp-cluster-port", "off", .. flags,
        ]);
        await using NodeProcess first = Start(0);
        await using NodeProcess second = Start(1, "--join", $"localhost:{port}");
        using var other = new NodeClient(port + 1);
        await Patience.UntilAsync("the second node has joined", other.IsReadyAsync, () => second.Log);
        await first.KillAsync();
        Directory.Delete(folder["0"], recursive: true);

        await using NodeProcess wiped = Start(0);
        Assert.Equal(1, await wiped.ExitAsync());
        Assert.Contains($"--id 0 --join localhost:{port + 1}", wiped.Log, StringComparison.Ordinal);

        await using NodeProcess restarted = Start(0);
        Assert.Equal(1, await restarted.ExitAsync());
        Assert.DoesNotContain("listens on", restarted.Log, StringComparison.Ordinal);
    }
}
