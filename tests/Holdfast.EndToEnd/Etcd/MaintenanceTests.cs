using System.Text.RegularExpressions;
using Holdfast.EndToEnd.EtcdApi;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

[Trait("Tier", "Extended")]
public sealed class MaintenanceTests(ITestOutputHelper output)
{
    [FactNeeding(Etcdctl.Program)]
    public async Task The_leader_moves_on_request_and_all_nodes_have_the_same_hash()
    {
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        var etcdctl = Etcdctl.For(cluster);
        long revision = await etcdctl.PutAsync("app/a", "1");
        int first = await cluster.EtcdLeaderAsync();
        int second = (first + 1) % cluster.Count;
        using var http = new HttpClient();
        GatewayError refusal = await new GatewayClient(http, cluster.PortOf(second)).FailAsync("maintenance/transfer-leadership", "{}");
        Assert.Equal(new GatewayError(400, 9, "etcdserver: not leader"), refusal);
        Assert.Contains("bad leader transferee", await etcdctl.ErrorAsync("move-leader", "9"), StringComparison.Ordinal);

        string moved = Assert.Single(await etcdctl.LinesAsync("move-leader", $"{second + 1}"));
        Assert.Equal($"Leadership transferred from {first + 1} to {second + 1}", moved);
        Assert.Equal(second, await cluster.EtcdLeaderAsync());

        await etcdctl.PutAsync("app/a", "2");
        string[] hashes = await etcdctl.LinesAsync("endpoint", "hashkv", $"--rev={revision}");
        Assert.Equal((3, 1), (hashes.Length, hashes.Select(static line => line.Split(", ")[1]).Distinct().Count()));
    }

    [Fact]
    public async Task Without_a_quorum_the_metrics_port_shows_a_node_that_is_live_but_not_ready()
    {
        int port = FreePorts.Take(1);
        await using var cluster = new Cluster(output);
        cluster.Start(0, Repository.Program, "--etcd-metrics-port", $"{port}");
        cluster.Start(1);
        cluster.Start(2);
        await cluster.ReadyAsync(0, 1, 2);
        using var http = new HttpClient();
        var monitor = new GatewayClient(http, port);
        Assert.Equal((200, "ok\n"), await monitor.GetAsync("/readyz"));
        Assert.Equal(404, (await monitor.GetAsync("/v1/cluster")).Status);
        Assert.False(await monitor.AcceptsAsync("kv/range", new { key = "YQ==" }));

        await Task.WhenAll(cluster[1].KillAsync(), cluster[2].KillAsync());

        string[] expected = ["etcd_server_has_leader 0\n", "etcd_network_peer_sent_failures_total\\{To=\"2\"} [1-9]"];
        await cluster.UntilAsync("the metrics show the outage", async () =>
            (await monitor.GetAsync("/metrics", host: "etcd.example")).Text is var text
            && expected.All(line => Regex.IsMatch(text, line, RegexOptions.None, Patience.Bound)));
        Assert.Equal((200, "[+]serializable_read ok\nok\n"), await monitor.GetAsync("/livez?verbose"));
        Assert.Equal(200, (await monitor.GetAsync("/health?serializable=true")).Status);
        Assert.Equal((503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n"), await monitor.GetAsync("/health"));
        Assert.Equal(200, (await monitor.GetAsync("/readyz?exclude=linearizable_read")).Status);
        (int status, string report) = await monitor.GetAsync("/readyz");
        Assert.Equal(503, status);
        Assert.Contains("[+]serializable_read ok\n[-]linearizable_read failed: etcdserver: ", report, StringComparison.Ordinal);
    }
}
