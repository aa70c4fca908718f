using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.EtcdApi;

[Trait("Tier", "Extended")]
public sealed class BackupSummaryTests
{
    [Fact]
    public async Task Taking_and_verifying_a_backup_name_its_etcd_keyspaces()
    {
        using var folder = new TemporaryFolder();
        using var http = new HttpClient();
        int eventsPort = FreePorts.Take(1);
        await using Cluster cluster =
            await Cluster.StartAsync(null, nodes: 1, "--backups", folder.Path, "--etcd-port", $"events={eventsPort}");
        var client = new GatewayClient(http, cluster.PortOf(0));
        await cluster.UntilAsync("the node takes etcd writes", () => client.AcceptsAsync("kv/put", new { key = "YQ==" }));
        await CheckAsync(cluster, folder.Path, "the etcd keyspace 'default'");

        await (client with { Port = eventsPort }).PutAsync("a");
        await cluster.PutAsync(0, "plain", "1");
        await CheckAsync(cluster, folder.Path, "1 key and the etcd keyspaces 'default', 'events'");
    }

    private static async Task CheckAsync(Cluster cluster, string backups, string contents)
    {
        string taken = (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded().Out;
        Assert.StartsWith($"backed up and verified: {contents}, ", taken, StringComparison.Ordinal);
        string verified = (await Tool.HoldfastAsync(["backup", "verify", "--backups", backups])).Succeeded().Out;
        Assert.Contains($"is intact: {contents} as of", verified, StringComparison.Ordinal);
    }
}
