using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

public sealed class AuthTests : IDisposable
{
    private static readonly GatewayError Denied = new(403, 7, "etcdserver: permission denied");
    private static readonly GatewayError NoLogin = new(400, 3, "etcdserver: user name is empty");
    private static readonly object ShopKey = new { key = Utf8("/shop/a") };

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Tenants_are_provisioned_through_any_node_and_reach_only_their_keys()
    {
        await using Cluster cluster = await StartAsync(nodes: 3);
        GatewayClient[] nodes = [.. cluster.Ids.Select(id => new GatewayClient(_http, cluster.PortOf(id)))];
        await ProvisionAsync(nodes);

        Assert.Equal(NoLogin, await nodes[1].FailAsync("kv/range", ShopKey));
        Assert.Equal(NoLogin, await nodes[2].FailAsync("auth/disable", "{}"));
        GatewayClient tenant = await nodes[1].LogInAsync("tenant", "pw");
        await tenant.PutAsync("/shop/a", lease: await tenant.GrantAsync());
        Assert.Equal(Denied, await tenant.FailAsync("kv/put", new { key = Utf8("/other") }));
        Assert.Equal(Denied, await tenant.FailAsync("auth/user/grant", new { user = "tenant", role = "root" }));
        Assert.Equal(Denied, await tenant.FailAsync("auth/user/get", new { name = "root" }));
        Assert.Equal("""["shop"]""", (await tenant.CallAsync("auth/user/get", new { name = "tenant" }))["roles"]!.ToJsonString());

        GatewayClient root = await nodes[2].LogInAsync("root", "pw");
        Assert.Equal("""["root","tenant"]""", (await root.CallAsync("auth/user/list", "{}"))["users"]!.ToJsonString());
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusOverHttpAsync(cluster, new("Bearer", root.Token)));
        Assert.Equal(Denied, await root.FailAsync("maintenance/transfer-leadership", new { targetID = 1 }));
        using var shopKey = new StringContent("""{"key":"L3Nob3AvYQ=="}""");
        using HttpResponseMessage console = await _http.PostAsync($"http://127.0.0.1:{root.Port}/v1/etcd/default/v3/kv/range", shopKey);
        Assert.Contains(NoLogin.Message, await console.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        string basic = Convert.ToBase64String(Utf8("root:pw"));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusOverHttpAsync(cluster, new("Basic", basic)));

        using GrpcCall watch = new(_http, tenant.Port, "Watch/Watch", [Proto.Of((1, Proto.Of((1, "/shop/a"))))], true, tenant.Token);
        await watch.ReadAsync();
        await root.CallAsync("auth/role/delete", new { role = "shop" });
        await root.PutAsync("/shop/a", "hidden");
        Assert.Equal(14, (await watch.ReadStatusAsync()).Code);
        await root.CallAsync("auth/role/add", new { name = "shop" });
        Assert.Null((await root.CallAsync("auth/user/get", new { name = "tenant" }))["roles"]);

        await root.CallAsync("auth/user/changepw", new { name = "tenant", password = "next" });
        Assert.Equal(16, (await tenant.FailAsync("kv/range", ShopKey)).Code);

        await root.CallAsync("auth/disable", "{}");
        await root.CallAsync("kv/range", ShopKey);
        await nodes[0].CallAsync("kv/range", ShopKey);
        Assert.Equal(
            new GatewayError(400, 9, "etcdserver: authentication is not enabled"),
            await nodes[0].FailAsync("auth/authenticate", new { name = "root", password = "pw" }));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_keyspace_keeps_out_other_writers_and_disabling_auth_admits_no_anonymous_client()
    {
        await using Cluster cluster = await StartAsync(nodes: 1);
        var anonymous = new GatewayClient(_http, cluster.PortOf(0));
        async Task<GatewayClient> AddAsync(string name, params string[] flags) =>
            await anonymous.LogInAsync(name, (await cluster.HoldfastAsync(0, ["user", "add", name, .. flags])).Succeeded().Out.Trim());
        GatewayClient cache = await AddAsync("cache", "--role", "writer");
        GatewayClient kube = await AddAsync("kube", "--role", "writer", "--prefix", "etcd:default:");
        string[] asOps = await AddAdministratorAsync(cluster);
        GatewayClient ops = await anonymous.LogInAsync("ops", await File.ReadAllTextAsync(asOps[1]));
        await kube.PutAsync("/shop/a");
        Assert.Equal(Denied, await cache.FailAsync("kv/range", ShopKey));

        string json = (await cluster.HoldfastAsync(0, ["etcd", "access", "default", "--private", "--json"])).Succeeded().Out;
        Assert.Equal(
            ["kube all", "ops all"],
            JsonNode.Parse(json)!["keyspaces"]![0]!["users"]!.AsArray().Select(static user => $"{user!["name"]} {user["read"]}"));
        Assert.Equal(Denied, await cache.FailAsync("kv/range", ShopKey));
        Assert.Equal(Denied, await cache.FailAsync("kv/deleterange", ShopKey));
        Assert.Equal(Denied, await cache.FailAsync("watch", new { create_request = ShopKey }));
        Assert.Equal(Denied, await kube.FailAsync("auth/disable", "{}"));
        Assert.Equal("/shop/a", Assert.Single(await kube.ListAsync("/shop")));

        (await cluster.HoldfastAsync(0, ["user", "set", "default", "--off", "--yes", .. asOps])).Succeeded();
        await ops.CallAsync("auth/disable", "{}");
        await kube.CallAsync("kv/range", ShopKey);
        Assert.Equal(NoLogin, await anonymous.FailAsync("kv/range", ShopKey));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusOverHttpAsync(cluster, credentials: null));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task On_a_node_without_a_secret_an_anonymous_client_cannot_undo_authentication()
    {
        await using Cluster cluster = await StartAsync(nodes: 1, hasSecret: false);
        var anonymous = new GatewayClient(_http, cluster.PortOf(0));
        await anonymous.PutAsync("/shop/a");
        await SaveSnapshotAsync(anonymous);
        (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();
        await ProvisionAsync([anonymous]);

        string[][] attempts =
        [
            ["etcd", "access", "default", "--shared"], ["etcd", "remove", "default", "--yes"], ["etcd", "bump", "default"],
            ["etcd", "import", "--from", _folder["keys.db"], "--replace", "--yes"], ["user", "add", "eve", "--role", "admin"],
            ["restore", "--replace", "--yes"], ["restore", "--no-etcd", "--users", "--yes"],
        ];
        foreach (string[] attempt in attempts)
        {
            Assert.Matches("is private|may not use the whole etcd keyspace", (await cluster.HoldfastAsync(0, attempt)).Error);
        }

        async Task<string> RunRedisAsync(string command) =>
            (await Tool.RunAsync("redis-cli", ["-p", $"{cluster.PortOf(0)}", .. command.Split(' ')])).Out;
        string[] commands = ["ACL SETUSER eve on nopass +@all", "ACL DELUSER etcd:default:root", "CONFIG SET requirepass x"];
        foreach (string command in commands)
        {
            Assert.Contains("is private", await RunRedisAsync(command), StringComparison.Ordinal);
        }

        Assert.DoesNotContain('#', await RunRedisAsync("ACL LIST"));
        Assert.StartsWith("OK", await RunRedisAsync("FLUSHALL"), StringComparison.Ordinal);
        Assert.Equal("/shop/a", Assert.Single(await (await anonymous.LogInAsync("root", "pw")).ListAsync("/shop")));

        await using NodeProcess proxy = NodeProcess.Start(["proxy", "--port", $"{FreePorts.Take(1)}", "--join", cluster.AddressOf(0)]);
        await cluster.UntilAsync(
            "the node refuses the proxy",
            () => Task.FromResult(cluster[0].Log.Contains("doesn't know the cluster's secret", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Extended")]
    public async Task A_copy_of_a_keyspace_that_needed_a_login_needs_one_too_or_is_refused(bool isImport)
    {
        await using (Cluster old = await StartAsync(nodes: 1))
        {
            var before = new GatewayClient(_http, old.PortOf(0));
            await before.PutAsync("/shop/a");
            string[] asOldOps = await AddAdministratorAsync(old);
            (await old.HoldfastAsync(0, ["user", "set", "default", "--off", "--yes", .. asOldOps])).Succeeded();
            await SaveSnapshotAsync(await before.LogInAsync("ops", await File.ReadAllTextAsync(asOldOps[1])));
            (await old.HoldfastAsync(0, ["backup", "now", .. asOldOps])).Succeeded();
        }

        string source = Path.GetFileName(Assert.Single(Directory.GetDirectories(_folder["backups"])));
        string[] copy = isImport ? ["etcd", "import", "--from", _folder["keys.db"]] : ["restore", "--cluster", source];
        await using Cluster cluster = await StartAsync(nodes: 1);
        var anonymous = new GatewayClient(_http, cluster.PortOf(0));
        Assert.Contains("--role admin", (await cluster.HoldfastAsync(0, copy)).Error, StringComparison.Ordinal);
        Assert.Empty(await anonymous.ListAsync("/shop"));

        string[] asOps = await AddAdministratorAsync(cluster);
        (await cluster.HoldfastAsync(0, [.. copy, .. asOps])).Succeeded();
        Assert.Equal(NoLogin, await anonymous.FailAsync("kv/range", ShopKey));
        GatewayClient ops = await anonymous.LogInAsync("ops", await File.ReadAllTextAsync(asOps[1]));
        Assert.Equal("/shop/a", Assert.Single(await ops.ListAsync("/shop")));
    }

    [Theory]
    [InlineData("--users")]
    [InlineData("--replace")]
    [Trait("Tier", "Extended")]
    public async Task A_restore_into_a_new_cluster_keeps_users_roles_and_privacy(string flag)
    {
        await using (Cluster old = await StartAsync(nodes: 1))
        {
            var before = new GatewayClient(_http, old.PortOf(0));
            await before.PutAsync("/shop/a");
            await ProvisionAsync([before]);
            (await old.HoldfastAsync(0, ["backup", "now"])).Succeeded();
        }

        string source = Path.GetFileName(Assert.Single(Directory.GetDirectories(_folder["backups"])));
        await using Cluster cluster = await StartAsync(nodes: 1);
        (await cluster.HoldfastAsync(0, ["restore", "--cluster", source, flag, "--yes"])).Succeeded();

        var anonymous = new GatewayClient(_http, cluster.PortOf(0));
        Assert.Equal(NoLogin, await anonymous.FailAsync("kv/range", ShopKey));
        GatewayClient tenant = await anonymous.LogInAsync("tenant", "pw");
        Assert.Equal("/shop/a", Assert.Single(await tenant.ListAsync("/shop")));
        Assert.Equal(Denied, await tenant.FailAsync("kv/put", new { key = Utf8("/other") }));
    }

    /// <summary>Sends each call to another node, as etcd's clients do.</summary>
    private static async Task ProvisionAsync(GatewayClient[] nodes)
    {
        (string Route, object Request)[] steps =
        [
            ("user/add", new { name = "root", password = "pw" }),
            ("user/grant", new { user = "root", role = "root" }),
            ("user/add", new { name = "tenant", password = "pw" }),
            ("role/add", new { name = "shop" }),
            ("role/grant", new { name = "shop", perm = new { permType = "READWRITE", key = Utf8("/shop/"), range_end = Utf8("/shop0") } }),
            ("user/grant", new { user = "tenant", role = "shop" }),
            ("enable", "{}"),
        ];
        for (int i = 0; i < steps.Length; i++)
        {
            await nodes[i % nodes.Length].CallAsync("auth/" + steps[i].Route, steps[i].Request);
        }
    }

    /// <summary>Returns the flags that log in as the new user <c>ops</c>.</summary>
    private async Task<string[]> AddAdministratorAsync(Cluster cluster)
    {
        string secret = (await cluster.HoldfastAsync(0, ["user", "add", "ops", "--role", "admin"])).Succeeded().Out.Trim();
        await File.WriteAllTextAsync(_folder["ops"], secret);
        return ["--secret-file", _folder["ops"]];
    }

    private async Task SaveSnapshotAsync(GatewayClient client)
    {
        using GatewayResponses lines = await client.OpenAsync("maintenance/snapshot", "{}");
        await using FileStream file = File.Create(_folder["keys.db"]);
        while (await lines.ReadLineAsync() is { } line)
        {
            await file.WriteAsync(Convert.FromBase64String((string)line["result"]!["blob"]!));
        }
    }

    private async Task<Cluster> StartAsync(int nodes, bool hasSecret = true)
    {
        string[] secret = hasSecret ? ["--cluster-secret-file", _folder["secret"]] : [];
        Cluster cluster = await Cluster.StartDefaultAsync(null, nodes, [.. secret, "--backups", _folder["backups"]]);
        foreach (int id in cluster.Ids)
        {
            var client = new GatewayClient(_http, cluster.PortOf(id));
            await cluster.UntilAsync("the newest feature level is active", () => client.AcceptsAsync("auth/disable", "{}"));
        }

        return cluster;
    }

    private async Task<HttpStatusCode> StatusOverHttpAsync(Cluster cluster, AuthenticationHeaderValue? credentials)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{cluster.AddressOf(0)}/v1/session");
        request.Headers.Authorization = credentials;
        using HttpResponseMessage response = await _http.SendAsync(request);
        return response.StatusCode;
    }
}
