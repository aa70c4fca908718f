using System.Collections.Concurrent;
using System.Diagnostics;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Platforms;

/// <summary>What every platform's program must do. The checks need only tar, which Windows and macOS have too.</summary>
/// <param name="program">The program file.</param>
/// <param name="pathOf">Translates a path of this machine for the program.</param>
/// <param name="output">Gets the nodes' logs.</param>
internal sealed class PlatformChecks(string program, Func<string, string> pathOf, ITestOutputHelper output)
{
    private const int Writers = 6;
    private const int WritesBeforeKill = 300;

    public async Task KillAndRestoreAsync(int nodes, Func<Task>? afterKill = null)
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new Cluster(output, nodes, "--backups", pathOf(folder["my backups"]), "--partitions", "4")
        {
            DataFolders = [.. Enumerable.Range(0, nodes).Select(id => pathOf(folder[$"my node {id}"]))],
        };
        await StartAsync(cluster);
        using (var http = new HttpClient())
        {
            string page = await http.GetStringAsync($"http://127.0.0.1:{cluster.PortOf(0)}/console/");
            Assert.Contains("modulepreload", page, StringComparison.Ordinal);
        }

        var acknowledged = new ConcurrentQueue<string>();
        using var killed = new CancellationTokenSource();
        Task writing = Task.WhenAll(
            Enumerable.Range(0, Writers).Select(id => WriteAsync(cluster.PortOf(id % nodes), id, acknowledged, killed.Token)));
        await cluster.UntilAsync("writes are acknowledged", () => Task.FromResult(acknowledged.Count >= WritesBeforeKill));
        await Task.WhenAll(cluster.Ids.Select(id => cluster[id].KillAsync()));

        // Wine's server owns the sockets, and a connection can stay open after its process is gone.
        await killed.CancelAsync();
        await writing;
        await (afterKill?.Invoke() ?? Task.CompletedTask);
        await StartAsync(cluster);
        await AssertStoredAsync(cluster, acknowledged);

        await RunAsync(cluster, "backup", "now");
        await RunAsync(cluster, "restore", "--into", "restored/");
        await AssertStoredAsync(cluster, acknowledged, "restored/");
    }

    public async Task OpenOldDirectoryAsync()
    {
        using var folder = new TemporaryFolder();
        string fixture = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", "data-e80bc64.tar.gz");
        (await Tool.RunAsync("tar", ["-xzf", fixture, "-C", folder.Path])).Succeeded();
        await using var cluster = new Cluster(output, nodes: 1) { DataFolders = [pathOf(folder["node"])] };
        await StartAsync(cluster);

        Assert.Equal("43", await cluster.Clients[0].GetAsync("counter"));
        Assert.Equal("snapshot", await cluster.Clients[0].GetAsync("after"));
        Assert.Equal(["treize"], (await RunAsync(cluster, "get", "restored/spread:13")).Lines);
    }

    /// <summary>Writes until the node is gone. Each key is its own value.</summary>
    private static async Task WriteAsync(int port, int writer, ConcurrentQueue<string> acknowledged, CancellationToken killed)
    {
        using var node = new NodeClient(port);
        try
        {
            for (int number = 0; ; number++)
            {
                string key = $"key-{writer}-{number}";
                using HttpResponseMessage reply = await node.PutAsync(key, key).WaitAsync(killed);
                if (reply.IsSuccessStatusCode)
                {
                    acknowledged.Enqueue(key);
                }
            }
        }
        catch (Exception failure) when (failure is HttpRequestException || killed.IsCancellationRequested)
        {
            // It was killed.
        }
    }

    private static async Task AssertStoredAsync(Cluster cluster, IEnumerable<string> keys, string prefix = "")
    {
        foreach (string key in keys)
        {
            Assert.Equal(key, await cluster.Clients[^1].GetAsync(prefix + key));
        }
    }

    private async Task StartAsync(Cluster cluster)
    {
        foreach (int id in cluster.Ids)
        {
            cluster.Start(id, program);
        }

        await cluster.ReadyAsync();
    }

    private async Task<Ended> RunAsync(Cluster cluster, params string[] arguments)
    {
        using Process process = Tool.StartHoldfast([.. arguments, "--endpoint", cluster.AddressOf(0), "--timeout", "60s"], program);
        return (await Tool.EndOfAsync(process, process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()))
            .Succeeded();
    }
}
