using System.Net;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Users;

/// <summary>The way from an open cluster to a closed one, as the manual has it.</summary>
[Trait("Tier", "Extended")]
public sealed class UsersTests
{
    [Fact]
    public async Task A_cluster_is_closed_while_it_runs_and_who_was_locked_out_gets_in_again()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await Cluster.StartDefaultAsync(null, 3, "--cluster-secret-file", folder["secret"]);
        string ops = await AddAsync(cluster, "ops", "--role", "admin");
        string shop = await AddAsync(cluster, "shop", "--role", "writer", "--prefix", "shop/");
        await cluster.PutAsync(0, "shop/a", "1");
        await cluster.PutAsync(0, "other", "2");
        foreach (int node in cluster.Ids)
        {
            await cluster.UntilAsync($"node {node} knows the user", async () => await cluster.Clients[node].ReadAsAsync(shop, "shop/a") == HttpStatusCode.OK);
            Assert.Equal(HttpStatusCode.Forbidden, await cluster.Clients[node].ReadAsAsync(shop, "other"));
            Assert.Equal(HttpStatusCode.OK, await cluster.Clients[node].ReadAsAsync(null, "other"));
        }

        await UseIsSeenElsewhereAsync(cluster, ops);
        (await cluster.HoldfastAsync(0, ["user", "set", "default", "--off"])).Succeeded();
        foreach (int node in cluster.Ids)
        {
            await cluster.UntilAsync($"node {node} is closed", async () => await cluster.Clients[node].ReadAsAsync(null, "other") == HttpStatusCode.Unauthorized);
            Assert.Equal(HttpStatusCode.OK, await cluster.Clients[node].ReadAsAsync(ops, "other"));
        }

        Assert.Equal(3, (await cluster.HoldfastAsync(0, ["get", "other"])).Status);
        await JoinsAsync(cluster, folder, ops);
        await cluster[2].SignalAsync("TERM");
        Assert.Equal(0, await cluster[2].ExitAsync());
        string rescue = (await Tool.HoldfastAsync(["user", "reset", "rescue", "--data", cluster.DataOf(2)])).Succeeded().Out.Trim();
        cluster.Start(2);
        await cluster.UntilAsync("the new administrator gets in everywhere", async () =>
            await cluster.Clients[0].ReadAsAsync(rescue, "other") == HttpStatusCode.OK && await cluster.Clients[2].ReadAsAsync(rescue, "other") == HttpStatusCode.OK);
    }

    [Fact]
    public async Task A_cluster_that_is_given_an_administrator_begins_closed()
    {
        using var folder = new TemporaryFolder();
        string secret = new('s', 32);
        int port = FreePorts.Take(1);
        string[] variable = ["env", $"HOLDFAST_ADMIN_SECRET={secret}"];
        string[] arguments = ["server", "--port", $"{port}", "--resp-cluster-port", "off", "--data", folder["data"]];
        Ended open = await Tool.RunAsync(variable[0], [variable[1], .. Repository.Command, .. arguments]);
        Assert.Equal(2, open.Status);
        Assert.Contains("add --cluster-secret-file", open.Error, StringComparison.Ordinal);

        await using NodeProcess node = NodeProcess.Start([.. arguments, "--cluster-secret-file", folder["secret"]], variable);
        using var client = new NodeClient(port);
        await Patience.UntilAsync("the administrator gets in", async () => await client.ReadAsAsync(secret, "a") == HttpStatusCode.NotFound, () => node.Log);
        await Patience.UntilAsync("nobody else does", async () => await client.ReadAsAsync(null, "a") == HttpStatusCode.Unauthorized, () => node.Log);
    }

    /// <summary>The first use of a secret at one node shows in the list of another.</summary>
    private static async Task UseIsSeenElsewhereAsync(Cluster cluster, string ops)
    {
        async Task<bool> IsUnusedAsync() => (await cluster.HoldfastAsync(0, ["user", "list"])).Succeeded().Out
            .Split('\n', StringSplitOptions.TrimEntries)
            .Single(static line => line.StartsWith("ops ", StringComparison.Ordinal))
            .EndsWith("never", StringComparison.Ordinal);

        Assert.True(await IsUnusedAsync());
        Assert.Equal(HttpStatusCode.OK, await cluster.Clients[1].ReadAsAsync(ops, "other"));
        await cluster.UntilAsync("node 0 shows the use at node 1", async () => !await IsUnusedAsync());
    }

    /// <summary>Who knows the cluster's secret needs no login to become a node, and who doesn't becomes none.</summary>
    private static async Task JoinsAsync(Cluster cluster, TemporaryFolder folder, string administrator)
    {
        int port = FreePorts.Take(2);
        string[] join = ["server", "--join", cluster.AddressOf(1), "--port"];
        await using NodeProcess stranger = NodeProcess.Start([.. join, $"{port}", "--data", folder["stranger"]]);
        await using NodeProcess added = NodeProcess.Start([.. join, $"{port + 1}", "--data", folder["added"], "--cluster-secret-file", folder["secret"]]);
        using var client = new NodeClient(port + 1);
        await cluster.UntilAsync("the new node serves keys", async () => await client.ReadAsAsync(administrator, "other") == HttpStatusCode.OK);
        await Patience.UntilAsync(
            "the other learns what it lacks",
            () => Task.FromResult(stranger.Log.Contains("requires the cluster secret, but this node has none", StringComparison.Ordinal)),
            () => stranger.Log);
        Assert.False(File.Exists(Path.Combine(folder["stranger"], "manifest")));
    }

    private static async Task<string> AddAsync(Cluster cluster, string name, params string[] flags) =>
        (await cluster.HoldfastAsync(1, ["user", "add", name, .. flags])).Succeeded().Out.Trim();
}
