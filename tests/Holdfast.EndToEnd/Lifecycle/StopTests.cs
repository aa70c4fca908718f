using System.Diagnostics;
using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Lifecycle;

/// <summary>SIGTERM: how a node leaves.</summary>
[Trait("Tier", "Extended")]
public sealed class StopTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Promised = TimeSpan.FromSeconds(5);

    [Fact]
    public async Task A_node_that_is_told_to_stop_hands_over_and_exits_0_within_5_s_and_no_write_fails_elsewhere()
    {
        await using Cluster cluster = await Cluster.StartAsync(output);
        using var stop = new CancellationTokenSource();
        Task<int> writing = WriteAsync(cluster.Clients[0], stop.Token);
        foreach (int id in (int[])[2, 1])
        {
            var watch = Stopwatch.StartNew();
            await cluster[id].SignalAsync("TERM");
            Assert.Equal(0, await cluster[id].ExitAsync());
            Assert.InRange(watch.Elapsed, TimeSpan.Zero, Promised);
            await cluster.LedAsync([.. cluster.Ids.Where(other => other != id)]);
            cluster.Start(id);
            await cluster.ReadyAsync();
        }

        await stop.CancelAsync();
        Assert.NotEqual(0, await writing);
    }

    [FactNeeding("script")]
    public async Task A_node_whose_terminal_is_closed_stops_as_if_it_was_told_to()
    {
        await using var cluster = new Cluster(output, nodes: 1);
        string command = string.Join(' ', Repository.Command.Concat(cluster.ArgumentsOf(0)).Select(word => $"'{word}'"));
        await using var terminal = NodeProcess.Run(["script", "-qefc", $"echo $$; exec {command}", "/dev/null"]);
        await Patience.UntilAsync("the node is ready", cluster.Clients[0].IsReadyAsync, () => terminal.Log);

        await Tool.SignalAsync("HUP", int.Parse(terminal.Log.Split('\n')[0], CultureInfo.InvariantCulture));

        Assert.Equal(0, await terminal.ExitAsync());
        Assert.Contains(": stopped", terminal.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_a_terminal_ignores_SIGHUP()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        await cluster[0].SignalAsync("HUP");

        // Starting another program takes far longer than a stopping node needs to close its port.
        string[] health = [.. Repository.Command, "health", "--endpoint", cluster.AddressOf(0)];
        (await Tool.RunAsync(health[0], health[1..])).Succeeded();
        Assert.DoesNotContain("stopping", cluster[0].Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_is_incremented_while_nodes_stop_and_start_again_counts_once_and_nobody_is_left_in_doubt()
    {
        await using Cluster cluster = await Cluster.StartAsync(output);
        using var stop = new CancellationTokenSource();
        CountingClient[] clients =
        [
            .. cluster.Ids.Select(id => new CountingClient(cluster, $"http-{id}", isHttp: true, id)),
            .. cluster.Ids.Select(id => new CountingClient(cluster, $"redis-{id}", isHttp: false, id)),
        ];
        Task counting = Task.WhenAll(clients.Select(client => client.RunAsync(stop.Token)));
        foreach (int id in cluster.Ids)
        {
            int[] before = [.. clients.Select(client => client.Acknowledged)];
            await cluster.UntilAsync("all count", () => Task.FromResult(clients.Index().All(one => one.Item.Acknowledged > before[one.Index])));
            await cluster[id].SignalAsync("TERM");
            Assert.Equal(0, await cluster[id].ExitAsync());
            cluster.Start(id);
            await cluster.ReadyAsync();
        }

        await stop.CancelAsync();
        await counting;
        foreach (CountingClient client in clients)
        {
            Assert.Empty(client.Unknown);
            Assert.Equal($"{client.Acknowledged}", await cluster.Clients[0].GetAsync(client.Key));
        }
    }

    /// <summary>Writes one after another until told to stop; each must succeed within the default deadline.</summary>
    private static async Task<int> WriteAsync(NodeClient client, CancellationToken stop)
    {
        int written = 0;
        for (; !stop.IsCancellationRequested; written++)
        {
            using HttpResponseMessage answer = await client.PutAsync($"key-{written % 100}", $"{written}");
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(CancellationToken.None));
        }

        return written;
    }
}
