using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Tls;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

[Trait("Tier", "Extended")]
public sealed class EtcdctlTests(ITestOutputHelper output)
{
    [FactNeeding(Etcdctl.Program)]
    public async Task Keys_have_transactions_history_compaction_and_leases()
    {
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        var etcdctl = Etcdctl.For(cluster);
        long first = await etcdctl.PutAsync("app/a", "1");
        const string Transaction = "value(\"app/a\") = \"1\"\n\nput app/a 2\nput app/b 3\n\nget app/a\n\n";
        Assert.Equal(["SUCCESS", "OK", "OK"], (await etcdctl.RunAsync(["txn"], Transaction)).Succeeded().Lines);
        Assert.Equal(["FAILURE", "app/a", "2"], (await etcdctl.RunAsync(["txn"], Transaction)).Succeeded().Lines);
        Assert.Equal(["app/a", "2", "app/b", "3"], await etcdctl.LinesAsync("get", "--prefix", "app/"));
        Assert.Equal(["app/a", "1"], await etcdctl.LinesAsync("get", "--prefix", "app/", $"--rev={first}"));

        await etcdctl.LinesAsync("compaction", $"{first + 1}");
        Assert.Contains("has been compacted", await etcdctl.ErrorAsync("get", "app/a", $"--rev={first}"), StringComparison.Ordinal);
        Assert.Equal(["2"], await etcdctl.LinesAsync("del", "--prefix", "app/"));

        string lease = (await etcdctl.LinesAsync("lease", "grant", "600"))[0].Split(' ')[1];
        await etcdctl.LinesAsync("put", "session", "open", $"--lease={lease}");
        Assert.Equal([$"lease {lease} keepalived with TTL(600)"], await etcdctl.LinesAsync("lease", "keep-alive", "--once", lease));
        Assert.EndsWith("keys([session])", (await etcdctl.LinesAsync("lease", "timetolive", "--keys", lease))[0], StringComparison.Ordinal);
        Assert.Equal(["found 1 leases", lease], await etcdctl.LinesAsync("lease", "list"));
        await etcdctl.LinesAsync("lease", "revoke", lease);
        Assert.Empty(await etcdctl.LinesAsync("get", "session"));
    }

    [FactNeeding(Etcdctl.Program)]
    public async Task A_watch_gets_each_event_once_while_its_node_is_killed_and_restarted()
    {
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        long first = await Etcdctl.For(cluster).PutAsync("app/a", "before");
        int leader = await cluster.EtcdLeaderAsync();
        await using NodeProcess watch = Etcdctl.For(cluster, leader).Start("watch", "--prefix", "app/", $"--rev={first}");
        await watch.WaitForOutputAsync("before");

        await cluster[leader].KillAsync();
        var survivor = Etcdctl.For(cluster, (leader + 1) % cluster.Count);
        await survivor.PutWithRetriesAsync("elected", "yes");
        await survivor.LinesAsync("del", "app/a");
        await survivor.PutAsync("app/b", "after");
        cluster.Start(leader);

        await watch.WaitForOutputAsync("after");
        string[] lines = watch.Log.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["PUT", "app/a", "before", "DELETE", "app/a", "PUT", "app/b", "after"], lines.Where(line => !line.StartsWith('{')));
    }

    [FactNeeding(Etcdctl.Program)]
    public async Task A_lock_and_an_election_pass_to_the_next_client_when_the_first_resigns()
    {
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        await HandOverAsync("mutex", ["lock", "mutex"], ["lock", "mutex"]);
        await HandOverAsync("office", ["elect", "office", "ada"], ["elect", "office", "eve"]);

        async Task HandOverAsync(string name, string[] first, string[] second)
        {
            await using NodeProcess holder = Etcdctl.For(cluster, 0).Start(first);
            await holder.WaitForOutputAsync($"{name}/");
            await using NodeProcess waiter = Etcdctl.For(cluster, 1).Start(second);
            await cluster.UntilAsync("the second client waits", async () =>
                (await Etcdctl.For(cluster, 2).LinesAsync("get", "--prefix", "--keys-only", $"{name}/")).Length == 2);
            Assert.DoesNotContain($"{name}/", waiter.Log, StringComparison.Ordinal);

            await holder.SignalAsync("TERM");
            await waiter.WaitForOutputAsync($"{name}/");
        }
    }

    [FactNeeding(Etcdctl.Program)]
    public async Task The_member_list_leads_to_three_healthy_endpoints_with_one_leader()
    {
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        var etcdctl = Etcdctl.For(cluster, 0);
        await etcdctl.PutAsync("key", "value");

        JsonElement[] members = [.. (await etcdctl.JsonAsync("member", "list")).GetProperty("members").EnumerateArray()];
        Assert.Equal(
            cluster.Ids.Select(cluster.PortOf),
            members.Select(member => new Uri(member.GetProperty("clientURLs")[0].GetString()!).Port).Order());

        JsonElement health = await etcdctl.JsonAsync("endpoint", "health", "--cluster");
        Assert.Equal([true, true, true], health.EnumerateArray().Select(endpoint => endpoint.GetProperty("health").GetBoolean()));

        JsonElement[] statuses = [];
        await cluster.UntilAsync("all endpoints name the same leader", async () =>
        {
            JsonElement endpoints = await etcdctl.JsonAsync("endpoint", "status", "--cluster");
            statuses = [.. endpoints.EnumerateArray().Select(static endpoint => endpoint.GetProperty("Status"))];
            return statuses.Select(LeaderOf).Distinct().ToArray() is [not 0];
        });
        ulong[] ids = [.. members.Select(member => member.GetProperty("ID").GetUInt64()).Order()];
        Assert.Equal(ids, statuses.Select(status => status.GetProperty("header").GetProperty("member_id").GetUInt64()).Order());
        Assert.Contains(LeaderOf(statuses[0]), ids);

        static ulong LeaderOf(JsonElement status) => status.TryGetProperty("leader", out JsonElement leader) ? leader.GetUInt64() : 0;
    }

    [FactNeeding(Etcdctl.Program)]
    public async Task Users_log_in_over_tls_with_a_secret_or_a_certificate_and_use_only_their_keys()
    {
        using var certificates = new Certificates();
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await EtcdClusters.StartAsync(output, [.. certificates.Flags, "--cluster-secret-file", folder["s"]]);
        string[] access = ["--role", "writer", "--prefix", "etcd:default:shop/"];
        string secret = (await cluster.HoldfastAsync(0, ["user", "add", "shop", .. access])).Succeeded().Out.Trim();
        (await cluster.HoldfastAsync(0, ["user", "add", "ada", .. access, "--rule", "cert"])).Succeeded();
        (await cluster.HoldfastAsync(0, ["user", "set", "default", "--off", "--yes"])).Succeeded();

        string endpoints = cluster.EtcdEndpoints().Replace("http:", "https:", StringComparison.Ordinal);
        string trust = $"--cacert={certificates.AuthorityFile}";
        foreach (string endpoint in endpoints.Split(','))
        {
            await cluster.UntilAsync($"{endpoint} refuses anonymous clients", async () =>
                (await new Etcdctl(endpoint, trust).RunAsync(["get", "shop/a"])).Error.Contains("name is empty", StringComparison.Ordinal));
        }

        var shop = new Etcdctl(endpoints, trust, $"--user=shop:{secret}");
        var ada = new Etcdctl(endpoints, trust, $"--cert={certificates.ClientFile}", $"--key={certificates.ClientKeyFile}");
        await shop.PutAsync("shop/a", "1");
        Assert.Equal(["shop/a", "1"], await ada.LinesAsync("get", "--prefix", "shop/"));
        Assert.Contains("permission denied", await shop.ErrorAsync("put", "bank/a", "1"), StringComparison.Ordinal);
        Assert.Contains("permission denied", await ada.ErrorAsync("get", "--prefix", "s"), StringComparison.Ordinal);
        string refusal = await new Etcdctl(endpoints, trust, "--user=shop:wrong").ErrorAsync("get", "shop/a");
        Assert.Contains("authentication failed", refusal, StringComparison.Ordinal);
    }
}
