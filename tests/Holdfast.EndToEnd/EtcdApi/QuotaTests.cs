using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

public sealed class QuotaTests
{
    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_keyspace_over_its_quota_has_an_alarm_that_a_deletion_clears()
    {
        using var http = new HttpClient();
        await using var cluster = new Cluster(null, nodes: 1, "--etcd-quota", "100KiB", "--resp-cluster-port", "off");
        await cluster.StartAllAsync();
        var gateway = new GatewayClient(http, cluster.PortOf(0));
        async Task<JsonNode?> ReadAlarmsAsync() => (await gateway.CallAsync("maintenance/alarm", new { action = "GET" }))["alarms"];
        var small = new { key = Utf8("small") };
        await cluster.UntilAsync("the node takes etcd writes", () => gateway.AcceptsAsync("kv/put", small));
        Assert.Null(await ReadAlarmsAsync());

        await gateway.PutAsync("large", new string('x', 200_000));
        Assert.Equal(new GatewayError(429, 8, "etcdserver: mvcc: database space exceeded"), await gateway.FailAsync("kv/put", small));
        await cluster.UntilAsync("there is an alarm", async () => await ReadAlarmsAsync() is not null);
        Assert.Equal("""[{"memberID":"1","alarm":"NOSPACE"}]""", (await ReadAlarmsAsync())!.ToJsonString());

        await gateway.CallAsync("kv/deleterange", new { key = Utf8("large") });
        await cluster.UntilAsync("the alarm is gone", async () => await ReadAlarmsAsync() is null);
        await gateway.CallAsync("kv/put", small);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task An_import_that_exceeds_the_memory_limit_does_not_block_writers()
    {
        using var http = new HttpClient();
        using var folder = new TemporaryFolder();
        await using var cluster = new Cluster(null, nodes: 1, "--max-memory", "16MiB", "--resp-cluster-port", "off");
        await cluster.StartAllAsync();
        var gateway = new GatewayClient(http, cluster.PortOf(0));
        await cluster.UntilAsync("the node takes etcd writes", () => gateway.AcceptsAsync("kv/put", new { key = Utf8("k/old") }));
        var kvs = Enumerable.Range(0, 240).Select(static i =>
            new { key = Utf8($"k/{i:000}"), create_revision = 2, mod_revision = 2, version = 1, value = new byte[100_000] });
        await File.WriteAllTextAsync(folder["keys"], JsonSerializer.Serialize(new { header = new { revision = 2 }, kvs, count = 240 }));

        Ended import = await cluster.HoldfastAsync(0, ["etcd", "import", "--from", folder["keys"], "--replace", "--yes"]);

        Assert.Contains("memory-full", import.Error, StringComparison.Ordinal);
        await cluster.UntilAsync("the node takes writes again", () => gateway.AcceptsAsync("kv/put", new { key = Utf8("k/new") }));
        Assert.Equal(2, (await gateway.ListAsync("k")).Length);
    }
}
