using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

[Trait("Tier", "Extended")]
public sealed class PatroniTests(ITestOutputHelper output)
{
    private const string LeaderKey = "/service/shop/leader";

    [FactNeedingPatroni]
    public async Task PostgreSQL_fails_over_when_its_primary_crashes_but_not_when_a_node_is_killed()
    {
        using var folder = new TemporaryFolder();
        await PatroniMember.PrepareAsync(folder);
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        var etcdctl = Etcdctl.For(cluster);
        await using var primary = new PatroniMember("first", folder, cluster);
        await cluster.UntilAsync("Patroni has a leader", async () => await etcdctl.LinesAsync("get", LeaderKey) is [_, "first"]);
        await using var replica = new PatroniMember("second", folder, cluster);
        await primary.QueryAsync("create table orders as select 1 as id");
        Assert.Equal("1", await replica.QueryAsync("select id from orders"));
        string startTime = await primary.QueryAsync("select pg_postmaster_start_time()");
        JsonElement leaderKey = await ReadLeaderKeyAsync();

        // Patroni uses a random node, and the keyspace has one leader. Killing each node in turn hits both.
        foreach (int id in cluster.Ids)
        {
            await cluster[id].KillAsync();
            await etcdctl.PutWithRetriesAsync("elected", "yes");
            await WaitForRenewalAsync(etcdctl, leaderKey.GetProperty("lease").GetInt64(), primary);
            cluster.Start(id);
            await cluster.ReadyAsync(id);
        }

        Assert.Equal(leaderKey.GetRawText(), (await ReadLeaderKeyAsync()).GetRawText());
        Assert.Equal(startTime, await primary.QueryAsync("select pg_postmaster_start_time()"));
        await primary.QueryAsync("insert into orders values (2)");
        Assert.Equal("t", await replica.QueryAsync("select pg_is_in_recovery() from orders where id = 2"));

        await primary.CrashAsync();
        await replica.QueryAsync("insert into orders values (3)");
        Assert.Equal("1\n2\n3", await replica.QueryAsync("select id from orders order by id"));
        Assert.Equal([LeaderKey, "second"], await etcdctl.LinesAsync("get", LeaderKey));

        async Task<JsonElement> ReadLeaderKeyAsync() => (await etcdctl.JsonAsync("get", LeaderKey)).GetProperty("kvs")[0];
    }

    private static Task WaitForRenewalAsync(Etcdctl etcdctl, long lease, PatroniMember holder)
    {
        long previous = long.MaxValue;
        return Patience.UntilAsync(
            "Patroni renews its lease",
            async () =>
            {
                long remaining = (await etcdctl.JsonAsync("lease", "timetolive", $"{lease:x}")).GetProperty("ttl").GetInt64();
                Assert.True(remaining >= 0, $"the primary's lease expired\n{holder.Log}");
                bool isRenewed = remaining > previous;
                previous = remaining;
                return isRenewed;
            },
            () => holder.Log);
    }
}

internal sealed class FactNeedingPatroniAttribute : FactAttribute
{
    public FactNeedingPatroniAttribute() =>
        Skip = PatroniMember.Files is null || !Tool.Has(Etcdctl.Program) ? "not installed: Patroni (PATRONI_FILES), etcdctl" : null;
}
