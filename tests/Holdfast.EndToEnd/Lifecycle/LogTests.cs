using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Lifecycle;

/// <summary>What a node writes about itself.</summary>
[Trait("Tier", "Extended")]
public sealed partial class LogTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_node_says_when_and_for_whom_it_waits_that_it_is_ready_and_who_goes_and_comes()
    {
        await using var cluster = new Cluster(output, extra: "--partitions=4");
        cluster.Start(0);
        cluster.Start(1);
        string waiting = $"waiting for all nodes in --peers, so that the cluster can form; unreachable: {cluster.AddressOf(2)}";
        await SaysAsync(cluster, waiting);
        cluster.Start(2);
        await SaysAsync(cluster, "ready");
        await cluster[2].KillAsync();
        await SaysAsync(cluster, $"node 2 ({cluster.AddressOf(2)}) is unreachable");
        cluster.Start(2);
        await SaysAsync(cluster, $"node 2 ({cluster.AddressOf(2)}) is back");
        await cluster[0].SignalAsync("TERM");
        Assert.Equal(0, await cluster[0].ExitAsync());
        string[] lines = cluster[0].Log.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        Assert.EndsWith(": stopped", lines[^1], StringComparison.Ordinal);
        Assert.Single(lines, line => !Timed().IsMatch(line));

        // On a slow machine the node also reports later stages of forming the cluster, but it never repeats a report.
        Assert.Single(lines, line => line.EndsWith(waiting, StringComparison.Ordinal));
        IEnumerable<string> stages = lines.Where(line => line.Contains("so that the cluster can form", StringComparison.Ordinal));
        Assert.Distinct(stages.Select(line => line.Split(' ', 2)[1]));
    }

    [FactNeeding("bash")]
    public async Task A_log_that_cannot_be_written_does_not_end_the_node()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(1);
        await using var node = NodeProcess.Start(
            ["server", "--port", $"{port}", "--data", folder["data"]], ["bash", "-c", "exec \"$@\" 2>/dev/full", "bash"]);
        await Patience.UntilAsync("the node listens", () => Task.FromResult(node.HasExited || node.Log.Contains("listens", StringComparison.Ordinal)), () => node.Log);
        using RawConnection client = await RawConnection.OpenAsync(port);
        await Patience.UntilAsync("the node takes writes", async () =>
        {
            await client.SendAsync("SET key value\r\n");
            return await client.ReadUntilAsync("\r\n") == "+OK\r\n";
        });
        await node.SignalAsync("TERM");
        Assert.Equal(0, await node.ExitAsync());
    }

    [FactNeeding("bash")]
    public async Task A_node_whose_log_is_a_full_pipe_starts_serves_and_stops()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(1);

        // The node inherits the only reader of the pipe, and never reads it. dd fills the pipe before the node starts.
        const string Script = "mkfifo \"$0\" && exec 2<>\"$0\"; dd if=/dev/zero of=\"$0\" oflag=nonblock status=none 2>&-; exec \"$@\"";
        await using var node = NodeProcess.Start(
            ["server", "--port", $"{port}", "--data", folder["data"], "--log-level", "debug"], ["bash", "-c", Script, folder["pipe"]]);
        await Patience.UntilAsync(
            "the node listens", () => Task.FromResult(node.Log.Contains("listens", StringComparison.Ordinal)), () => node.Log);
        using RawConnection client = await RawConnection.OpenAsync(port);
        await Patience.UntilAsync("the node takes writes", async () =>
        {
            // The event loop logs each of these.
            using RawConnection broken = await RawConnection.OpenAsync(port);
            await broken.SendAsync("*x\r\n");
            await broken.ReadUntilAsync("\r\n");
            await client.SendAsync("SET key value\r\n");
            return await client.ReadUntilAsync("\r\n") == "+OK\r\n";
        });
        await node.SignalAsync("TERM");
        Assert.Equal(0, await node.ExitAsync());
    }

    private static Task SaysAsync(Cluster cluster, string what) => cluster.UntilAsync(
        $"node 0 says '{what}'", () => Task.FromResult(cluster[0].Log.Contains($" holdfast node 0: {what}", StringComparison.Ordinal)));

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z [a-z]+ +\d{4} holdfast node 0: ", RegexOptions.None, 60_000)]
    private static partial Regex Timed();
}
