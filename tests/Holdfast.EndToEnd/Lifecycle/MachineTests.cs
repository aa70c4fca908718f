using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Lifecycle;

/// <summary>Machines that have less than others.</summary>
[Trait("Tier", "Extended")]
public sealed class MachineTests
{
    private const string FewDescriptors = "ulimit -n 1024; exec \"$@\"";
    private const string TooFewDescriptors = "ulimit -n 256; exec \"$@\"";
    private const string NoIpv6 = "ip link set lo up; echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6; exec \"$@\"";
    private const string OpenNetwork = "ip link set lo up; ip address add 10.77.0.1/32 dev lo; exec \"$@\"";

    [FactNeeding("bash")]
    public async Task Clients_that_use_up_the_descriptors_are_refused_and_the_node_goes_on_writing()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(1);
        await using var node = NodeProcess.Start(["server", "--port", $"{port}", "--data", folder["data"]], ["bash", "-c", FewDescriptors, "bash"]);
        await ReadyAsync(node);
        using RawConnection writer = await RawConnection.OpenAsync(port);
        await writer.SendAsync("INFO clients\r\n");
        Assert.Matches("maxclients:[5-9][0-9][0-9]\r\n", await writer.ReadUntilAsync("blocked_clients"));
        var clients = new List<RawConnection>();
        try
        {
            for (int i = 0; i < 1024; i++)
            {
                clients.Add(await RawConnection.OpenAsync(port));
            }

            string value = new('x', 1_000_000);
            for (int i = 0; i < 12; i++)
            {
                await writer.SendAsync($"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${value.Length}\r\n{value}\r\n");
                Assert.Equal("+OK\r\n", await writer.ReadUntilAsync("\r\n"));
            }

            using RawConnection redis = await RawConnection.OpenAsync(port);
            await redis.SendAsync("PING\r\n");
            Assert.Equal("-ERR max number of clients reached\r\n", await redis.ReadToEndAsync());
            using RawConnection http = await RawConnection.OpenAsync(port);
            await http.SendAsync("GET /v1/kv/k HTTP/1.1\r\nHost: localhost\r\n\r\n");
            Assert.StartsWith("HTTP/1.1 503 ", await http.ReadToEndAsync(), StringComparison.Ordinal);
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    }

    [FactNeeding("bash")]
    public async Task A_low_soft_limit_of_open_files_is_raised_to_the_hard_limit()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(1);
        await using var node = NodeProcess.Start(
            ["server", "--port", $"{port}", "--data", folder["data"], "--engines=1"],
            ["bash", "-c", "ulimit -n 2048; ulimit -Sn 256; exec \"$@\"", "bash"]);
        await ReadyAsync(node);

        using RawConnection redis = await RawConnection.OpenAsync(port);
        await redis.SendAsync("INFO clients\r\n");
        Assert.Matches("maxclients:1[0-9]{3}\r\n", await redis.ReadUntilAsync("blocked_clients"));
    }

    [FactNeeding("bash")]
    public async Task A_node_without_descriptors_for_its_log_does_not_start_and_says_what_to_raise()
    {
        using var folder = new TemporaryFolder();
        string port = $"{FreePorts.Take(1)}";
        await using var node = NodeProcess.Start(["server", "--port", port, "--data", folder["data"], "--engines=1"], ["bash", "-c", TooFewDescriptors, "bash"]);
        Assert.Equal(1, await node.ExitAsync());
        Assert.Contains("the open file limit is 256, but this process needs more than 288: raise the limit (ulimit -n 1024)", node.Log, StringComparison.Ordinal);
    }

    [FactNeeding("bash", "ip", Needs.Network)]
    public async Task A_node_that_listens_on_all_addresses_tells_others_one_that_leads_to_it()
    {
        string[][] cases =
        [
            ["--bind=0.0.0.0", "10.77.0.1"],
            ["--bind=::", "10.77.0.1"],
            ["--bind=::", "--peers=10.77.0.1:8001", "10.77.0.1"],
            ["--bind=0.0.0.0", "--peers=localhost:8001,localhost:8002", "localhost"],
            ["--bind=0.0.0.0", "--peers=10.77.0.1:8001,localhost:8000", "localhost"],
            ["--bind=127.0.0.2", "127.0.0.2"],
        ];
        foreach (string[] given in cases)
        {
            using var folder = new TemporaryFolder();
            string[] arguments = ["server", "--insecure", "--data", folder["data"], .. given[..^1]];
            await using var node = NodeProcess.Start(arguments, [.. Needs.OwnNetwork, "bash", "-c", OpenNetwork, "bash"]);
            await Patience.UntilAsync(
                "the node listens", () => Task.FromResult(node.HasExited || node.Log.Contains("listens on", StringComparison.Ordinal)), () => node.Log);
            Assert.Contains(
                $"listens on {given[^1]}:8000, for cluster-aware Redis clients on {given[^1]}:18000;", node.Log, StringComparison.Ordinal);
        }
    }

    [FactNeeding("bash", "ip", Needs.Network)]
    public async Task A_machine_without_ipv6_runs_a_node()
    {
        using var folder = new TemporaryFolder();
        await using var node = NodeProcess.Start(["server", "--data", folder["data"]], [.. Needs.OwnNetwork, "bash", "-c", NoIpv6, "bash"]);
        await ReadyAsync(node);
        await node.SignalAsync("TERM");
        Assert.Equal(0, await node.ExitAsync());
    }

    private static Task ReadyAsync(NodeProcess node) => Patience.UntilAsync(
        "the node is ready", () => Task.FromResult(node.HasExited || node.Log.Contains(": ready", StringComparison.Ordinal)), () => node.Log);
}
