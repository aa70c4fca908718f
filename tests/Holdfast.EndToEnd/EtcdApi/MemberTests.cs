using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

public sealed class MemberTests
{
    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Nodes_agree_on_the_cluster_id_and_the_last_one_still_serves_large_serializable_reads()
    {
        using var http = new HttpClient();
        await using Cluster cluster = await Cluster.StartDefaultAsync(null, nodes: 3, "--resp-cluster-port", "off");
        GatewayClient[] nodes = [.. cluster.Ids.Select(id => new GatewayClient(http, cluster.PortOf(id)))];
        await cluster.UntilAsync("the cluster takes etcd writes", () => nodes[0].AcceptsAsync("kv/put", new { key = Utf8("old") }));
        string before = await ClusterIdAtAsync(nodes[1]);

        // A removal replaces the keyspace as a restore does. MemberList reads no keys.
        (await cluster.HoldfastAsync(0, ["etcd", "remove", "default", "--yes"])).Succeeded();
        string after = await ClusterIdAtAsync(nodes[0]);
        Assert.NotEqual(before, after, StringComparer.Ordinal);
        foreach (GatewayClient node in nodes)
        {
            await cluster.UntilAsync("the node has the new ID", async () => await ClusterIdAtAsync(node) == after);
        }

        for (int i = 0; i < 4; i++)
        {
            await nodes[2].PutAsync($"large/{i}", new string('x', 700_000));
        }

        var range = new { key = Utf8("large/"), range_end = Utf8("large0"), serializable = true };
        Assert.Equal(4, (await nodes[2].CallAsync("kv/range", range))["kvs"]!.AsArray().Count);
        await cluster[0].KillAsync();
        await cluster[1].KillAsync();

        Assert.Equal(4, (await nodes[2].CallAsync("kv/range", range))["kvs"]!.AsArray().Count);
        JsonNode txn = await nodes[2].CallAsync("kv/txn", new { success = new[] { new { request_range = range } } });
        Assert.Equal(4, txn["responses"]![0]!["response_range"]!["kvs"]!.AsArray().Count);
    }

    private static async Task<string> ClusterIdAtAsync(GatewayClient node) =>
        (string)(await node.CallAsync("cluster/member/list", "{}"))["header"]!["cluster_id"]!;
}
