using System.Net;
using Holdfast.EndToEnd.Harness;
using StackExchange.Redis;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Libraries;

[Trait("Tier", "Extended")]
public sealed class SentinelTests(ITestOutputHelper output)
{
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
