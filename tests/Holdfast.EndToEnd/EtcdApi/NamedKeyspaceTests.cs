using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(EtcdNode.Name)]
public sealed class NamedKeyspaceTests(EtcdNode node)
{
    [Fact]
    public async Task A_named_keyspace_has_its_own_keys_revisions_leases_and_cluster_ID()
    {
        GatewayClient events = node.Gateway with { Port = node.EventsPort };
        JsonNode usual = (await node.Gateway.PutAsync("apart/usual"))["header"]!;
        JsonNode named = (await events.PutAsync("apart/named"))["header"]!;

        Assert.Equal("apart/usual", Assert.Single(await node.Gateway.ListAsync("apart")));
        Assert.Equal("apart/named", Assert.Single(await events.ListAsync("apart")));
        Assert.Equal("2", (string?)named["revision"]);
        Assert.NotEqual((string?)usual["cluster_id"], (string?)named["cluster_id"]);
        Assert.Equal(
            new GatewayError(404, 5, "etcdserver: requested lease not found"),
            await events.FailAsync("lease/revoke", new { ID = await node.Gateway.GrantAsync() }));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_client_discovers_the_ports_of_its_keyspace_without_a_login_and_uses_one_token_at_all_nodes()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new Cluster(null, 3, "--resp-cluster-port", "off", "--cluster-secret-file", folder["secret"]);
        int first = FreePorts.Take(2);
        cluster.Start(0, Repository.Program, "--etcd-port", $"events={first}");
        cluster.Start(1, Repository.Program, "--etcd-port", $"events={first + 1}");
        cluster.Start(2);
        await cluster.ReadyAsync();
        GatewayClient anonymous = node.Gateway with { Port = first };
        var put = new { key = Utf8("a") };
        Assert.Equal(
            new GatewayError(400, 9, "etcdserver: authentication is not enabled"),
            await anonymous.FailAsync("auth/authenticate", new { name = "ops", password = "any" }));

        Assert.Equal("1", (string?)(await anonymous.CallAsync("maintenance/status", "{}"))["dbSize"]);

        string secret = (await cluster.HoldfastAsync(0, ["user", "add", "ops", "--role", "admin"])).Succeeded().Out.Trim();
        (await cluster.HoldfastAsync(0, ["user", "set", "default", "--off", "--yes"])).Succeeded();
        await cluster.UntilAsync("a login is required", async () => !await anonymous.AcceptsAsync("auth/status", "{}"));
        Assert.Equal(new GatewayError(400, 3, "etcdserver: user name is empty"), await anonymous.FailAsync("kv/put", put));

        // The third node has no port for the keyspace, and its main port would serve another one.
        int[] ports = [first, first + 1];
        await cluster.UntilAsync("both ports are listed", async () => (await ClientPortsAsync(anonymous)).SequenceEqual(ports));
        Assert.Equal(cluster.Ids.Select(cluster.PortOf), await ClientPortsAsync(anonymous with { Port = cluster.PortOf(0) }));

        GatewayClient user = await anonymous.LogInAsync("ops", secret);
        await cluster.UntilAsync("another node takes the token", () => (user with { Port = first + 1 }).AcceptsAsync("kv/put", put));
        Assert.Equal("1", (string?)(await user.CallAsync("kv/range", put))["count"]);
    }

    private static async Task<IEnumerable<int>> ClientPortsAsync(GatewayClient client) =>
        (await client.CallAsync("cluster/member/list", "{}"))["members"]!.AsArray()
            .SelectMany(member => member!["clientURLs"]?.AsArray() ?? [])
            .Select(url => new Uri((string)url!).Port);
}
