using System.Net;
using Holdfast.EndToEnd.Harness;
using Holdfast.Oracle;
using Holdfast.Oracle.Checking;
using Holdfast.Oracle.Recording;
using Holdfast.Oracle.Reporting;
using Holdfast.Primitives;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Oracle;

/// <summary>
/// Runs random concurrent clients, and checks that Redis 8 gives the same replies in some serial order. HOLDFAST_ORACLE_SEEDS (N or
/// FIRST-LAST) chooses other seeds, and HOLDFAST_ORACLE_SECONDS lets each test continue from the first seed for that long.
/// </summary>
[Trait("Tier", "Extended")]
public sealed class OracleTests(ITestOutputHelper output)
{
    private const int Partitions = 16;

    [NewerRedisTheory]
    [InlineData(1, 1, "strict", "1-32")]
    [InlineData(3, 1, "strict", "101-132")]
    [InlineData(3, 2, "strict", "201-232")]
    [InlineData(5, 1, "partition", "301-324")]
    public async Task A_cluster_behaves_as_one_Redis_server(int nodes, int engines, string order, string seeds)
    {
        await using Cluster cluster = await StartAsync(nodes, engines, order);
        await CompareAsync(cluster, order, seeds, injectFault: null);
    }

    [NewerRedisTheory]
    [InlineData(3, 1, "strict", "401-440")]
    [LongRunData(5, 2, "strict", "501-540")]
    [LongRunData(3, 1, "partition", "601-640")]
    public async Task A_cluster_behaves_as_one_Redis_server_while_nodes_crash_and_pause(int nodes, int engines, string order, string seeds)
    {
        await using Cluster cluster = await StartAsync(nodes, engines, order);
        await CompareAsync(cluster, order, seeds, number => number % 2 == 0 ? PauseAsync(cluster, number) : CrashAsync(cluster, number));
    }

    [NewerRedisTheory]
    [InlineData(3, 1, false, "701-760")]
    [LongRunData(5, 2, true, "801-880")]
    public async Task A_cluster_behaves_as_one_Redis_server_while_it_is_resized(int nodes, int engines, bool hasCrashes, string seeds)
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes, "--partitions=1", $"--engines={engines}");
        using var stop = new CancellationTokenSource();
        var resizes = Task.Run(async () =>
        {
            for (int number = 0; !stop.IsCancellationRequested; number++)
            {
                await cluster.ResizeAsync(number % 2 == 0 ? 2 + (number % 3) : 1);
            }
        });
        try
        {
            await cluster.UntilAsync("the first slots have moved", async () =>
                (await cluster.Clients[0].JsonAsync("/v1/cluster")).GetProperty("partitions").GetInt32() > 1);
            await CompareAsync(cluster, "strict", seeds, hasCrashes ? _ => CrashAsync(cluster, number: 0) : null);
        }
        finally
        {
            await stop.CancelAsync();
            await resizes;
        }
    }

    private static async Task PauseAsync(Cluster cluster, int number)
    {
        int node = await cluster.LeaderAsync(number % Partitions);
        await cluster[node].SignalAsync("STOP");
        await cluster.LedAsync([.. cluster.Ids.Where(id => id != node)]);
        await cluster[node].SignalAsync("CONT");
        await cluster.ReadyAsync();
    }

    private static async Task CrashAsync(Cluster cluster, int number)
    {
        int node = await cluster.LeaderAsync(number % Partitions);
        await cluster[node].KillAsync();
        cluster.Start(node);
        await cluster.ReadyAsync();
    }

    // Strict order is the default, so it is checked without a setting.
    private Task<Cluster> StartAsync(int nodes, int engines, string order)
    {
        string[] setting = order == "strict" ? [] : [$"--pipeline-order={order}"];
        return Cluster.StartAsync(output, nodes, [$"--partitions={Partitions}", $"--engines={engines}", .. setting]);
    }

    private async Task CompareAsync(Cluster cluster, string order, string defaultSeeds, Func<int, Task>? injectFault)
    {
        // A new node that finds a peer stalled is ready before the cluster has its newest features.
        foreach (int id in cluster.Ids)
        {
            await cluster.UntilAsync($"node {id} is at the newest feature level", async () =>
                (await cluster.Clients[id].JsonAsync("/v1/cluster")).GetProperty("feature_level").GetProperty("active").GetUInt32()
                == FeatureLevels.Newest);
        }

        using var redis = RedisServer.StartRedis8();
        IEnumerable<int> seeds = RoundSeeds.Parse(
            Environment.GetEnvironmentVariable("HOLDFAST_ORACLE_SEEDS") ?? defaultSeeds,
            Environment.GetEnvironmentVariable("HOLDFAST_ORACLE_SECONDS"));
        IPEndPoint[] addresses = [.. cluster.Ids.Select(id => new IPEndPoint(IPAddress.Loopback, cluster.PortOf(id)))];
        var required = new RequiredOrder(Partitions, isStrict: order == "strict");
        var run = new OracleRun(addresses, redis.Connect, required, output.WriteLine)
        {
            InjectFault = injectFault,
            StartsEmpty = true,
        };

        Summary summary = await Task.Run(() => run.Run(seeds));

        output.WriteLine($"{summary}");
        Assert.True(summary.DifferentSeeds.Count == 0, $"{summary}");

        // Requests with unknown outcomes can make a search too large, but a run must not pass by checking little.
        Assert.True(summary.UndecidedSeeds.Count * 10 <= summary.Rounds, $"{summary}");
        Assert.True(summary.CountOf(Outcome.Completed) > summary.CountOf(Outcome.NotApplied), $"{summary}");
    }
}
