using System.Diagnostics;
using System.Net;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.RedisCluster;
using StackExchange.Redis;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Libraries;

[Trait("Tier", "Extended")]
public sealed class SentinelTests(ITestOutputHelper output)
{
    // Connects through the sentinels of the two replicas, and writes again once it has left the frozen master.
    private const string NodeScript = """
        const [frozen, ...sentinels] = process.argv.slice(1).map(Number);
        const nodes = () => sentinels.map(port => ({ host: '127.0.0.1', port }));
        (async () => {
          const client = require('redis').createSentinel({ name: 'shop', sentinelRootNodes: nodes() }).on('error', () => {});
          await client.connect();
          await client.set('key', 'before');
          const reader = new (require('ioredis'))({ name: 'shop', sentinels: nodes(), role: 'slave' });
          console.log(await reader.get('key'));
          while ((client.getMasterNode()?.port ?? frozen) === frozen) {
            await new Promise(resolve => setTimeout(resolve, 50));
          }
          console.log(await client.set('key', 'after'));
          process.exit(0);
        })();
        """;

    [FactNeedingNodeClients]
    public async Task Ioredis_reads_from_a_replica_and_node_redis_leaves_a_frozen_master()
    {
        await using var cluster = new Cluster(output, 3, "--partitions", "1");
        int firstPort = FreePorts.Take(3);
        foreach (int id in cluster.Ids)
        {
            cluster.Start(id, Repository.Program, "--sentinel-port", $"{firstPort + id}");
        }

        await cluster.ReadyAsync(0, 1, 2);
        string address = await RedisPorts.RedisAsync(firstPort, ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", "shop"]);
        int master = cluster.Ids.Single(id => address == $"localhost\n{cluster.PortOf(id)}");
        IEnumerable<string> sentinels = cluster.Ids.Where(id => id != master).Select(id => $"{firstPort + id}");
        using Process script = Tool.Start("node", ["-e", NodeScript, $"{cluster.PortOf(master)}", .. sentinels], NodeClients.Folder);
        try
        {
            Assert.Equal("before", await script.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1)));
            await cluster[master].SignalAsync("STOP");
            Assert.Equal("OK", await script.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1)));
        }
        finally
        {
            script.Kill();
            await cluster[master].KillAsync();
        }
    }

    [Fact]
    public async Task A_Sentinel_client_with_a_Redis_password_continues_when_its_master_is_killed()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new Cluster(output, 3, "--requirepass", "hunter2", "--cluster-secret-file", folder["secret"]);
        int firstPort = FreePorts.Take(3);
        foreach (int id in cluster.Ids)
        {
            cluster.Start(id, Repository.Program, "--sentinel-port", $"{firstPort + id}");
        }

        string sentinels = string.Join(',', cluster.Ids.Select(id => $"localhost:{firstPort + id}"));
        await cluster.ReadyAsync(0, 1, 2);
        await using ConnectionMultiplexer sentinel = await ConnectionMultiplexer.SentinelConnectAsync(sentinels);
        await using var client = await ConnectionMultiplexer.ConnectAsync($"{sentinels},serviceName=shop,password=hunter2");
        Assert.True(await client.GetDatabase().StringSetAsync("key", "before"));
        Assert.Equal(cluster.Ids.Select(cluster.PortOf), client.GetEndPoints().Select(server => ((DnsEndPoint)server).Port).Order());
        var master = (DnsEndPoint)(await sentinel.GetServers()[0].SentinelGetMasterAddressByNameAsync("shop"))!;

        await cluster[cluster.Ids.Single(id => cluster.PortOf(id) == master.Port)].KillAsync();

        await cluster.UntilAsync("the client reads and writes again", async () =>
        {
            try
            {
                return await client.GetDatabase().StringGetAsync("key") == "before" && await client.GetDatabase().StringSetAsync("b", 1);
            }
            catch (Exception failure) when (failure is RedisException or TimeoutException)
            {
                return false;
            }
        });
    }
}
