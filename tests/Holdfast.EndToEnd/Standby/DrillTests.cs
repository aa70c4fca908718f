using System.Diagnostics;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Standby;

/// <summary>BullMQ and kube-apiserver keep running through a cut, a switchover, a lost site, a promotion and a failback.</summary>
[Trait("Tier", "Extended")]
[Trait("Tier", "Long")]
public sealed class DrillTests(ITestOutputHelper output)
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(100);

    private readonly long _began = Stopwatch.GetTimestamp();

    [FactNeeding("kube-apiserver", "node", "npm")]
    public Task Applications_get_through_the_drill() => RunAsync(westPartitions: 1);

    [FactNeeding("kube-apiserver", "node", "npm")]
    public Task Applications_get_through_the_drill_between_sites_with_different_partitions() => RunAsync(westPartitions: 16);

    private async Task RunAsync(int westPartitions)
    {
        // All servers share the machine, which must not cause elections.
        await using Site east = await Site.StartAsync(output, nodes: 3, partitions: 1, RoundTrip, "--election-timeout=3s");
        await using Relay redisName = new(east.Cluster), etcdBalancer = new(east.Cluster);
        await using var server = new ApiServer(string.Join(',', etcdBalancer.Endpoints.Select(endpoint => $"http://{endpoint}")));
        await server.ReadyAsync();
        await using Site west = await Site.StartAsync(output, nodes: 3, westPartitions, RoundTrip, "--election-timeout=3s");
        await using var controller = new Controller(server);
        await using var queue = new JobQueue(redisName.Ports[0]);
        Ledger[] ledgers = [queue.Added, controller.Created];
        try
        {
            await CheckAsync("The applications run", east);
            await west.FollowAsync(east);

            CutSites();
            await west.WaitForStateAsync("failing");
            await CheckAsync("The primary works without its standby", east);
            Assert.NotEqual(0, (await west.StandbyAsync("switchover")).Status);
            HealSites();
            await west.CatchUpAsync();

            await SwitchOverAsync(east, west);
            Assert.Equal((0, 1), (east.FullCopies, west.FullCopies));

            (string lostJob, string lostObject) = await LoseWestAsync();
            await FailBackAsync(lostJob, lostObject);
        }
        finally
        {
            output.WriteLine($"BullMQ reported:\n{await queue.StopAsync()}");
        }

        async Task SwitchOverAsync(Site from, Site to)
        {
            await to.SwitchOverAsync();
            await from.AssertRefusesWritesAsync();
            MoveApplications(to);
            await CheckAsync("The switchover has lost nothing", to);
            await from.CatchUpAsync();
        }

        // The link fails first, so the site takes acknowledged writes with it.
        async Task<(string Job, string Object)> LoseWestAsync()
        {
            CutSites();
            DateTimeOffset cut = DateTimeOffset.UtcNow;
            await WaitForWritesAsync();
            (string job, string name) = (queue.Added.SentAfter(cut)[0], controller.Created.SentAfter(cut)[0]);
            await Task.WhenAll(west.Cluster.Ids.Select(id => west.Cluster[id].KillAsync()));
            DateTimeOffset lost = DateTimeOffset.UtcNow;

            DateTimeOffset dataUntil = await east.PromoteAsync();
            MoveApplications(east);
            await WaitForWritesAsync();
            Array.ForEach(ledgers, ledger => ledger.AllowLoss(dataUntil, lost));
            await CheckAsync($"The promoted site has the writes until {(cut - dataUntil).TotalSeconds:F1} s before the cut", east);
            Assert.False(await JobQueue.ExistsAsync(east, job));
            Assert.DoesNotContain(name, await Controller.StoredAsync(east));
            return (job, name);
        }

        async Task FailBackAsync(string job, string name)
        {
            await west.Cluster.StartAllAsync();
            HealSites();
            await west.WaitForStateAsync("diverged");
            await west.AssertRefusesWritesAsync();
            Ended refused = await west.TryFollowAsync(east);
            Assert.NotEqual(0, refused.Status);
            Assert.Contains("--replace", refused.Error, StringComparison.Ordinal);
            Ended export = (await west.Cluster.HoldfastAsync(0, ["export", "-"])).Succeeded();
            Assert.Contains($"\"bull:jobs:{job}\"", export.Out, StringComparison.Ordinal);
            Assert.Contains(name, await Controller.StoredAsync(west));

            await west.FollowAsync(east, "--replace");
            await SwitchOverAsync(east, west);
            Assert.False(await JobQueue.ExistsAsync(west, job));
            Assert.DoesNotContain(name, await Controller.StoredAsync(west));
            Assert.Equal(0, east.FullCopies);
        }

        // The Redis clients must leave the former primary by themselves. etcd's client reconnects only if its connection closes.
        void MoveApplications(Site to)
        {
            redisName.MoveTo(to.Cluster);
            etcdBalancer.MoveTo(to.Cluster);
            etcdBalancer.CloseConnections();
            Log("The applications are moved");
        }

        void CutSites() => Array.ForEach([east, west], site => site.Inbound.Cut());

        void HealSites() => Array.ForEach([east, west], site => site.Inbound.Heal());

        Task WaitForWritesAsync()
        {
            DateTimeOffset now = DateTimeOffset.UtcNow;
            return Patience.UntilAsync(
                "both applications write", () => Task.FromResult(ledgers.All(ledger => ledger.SentAfter(now).Length >= 5)),
                () => $"{queue.Added.SentAfter(now).Length} jobs, {controller.Created.SentAfter(now).Length} objects\n{server.Log}");
        }

        async Task CheckAsync(string stage, Site primary)
        {
            await WaitForWritesAsync();
            await Task.WhenAll(queue.AssertCompletesAsync(primary), controller.AssertConsistentAsync(primary));
            Log($"{stage}: {queue.Added.Count} jobs, {controller.Created.Count} objects");
        }
    }

    private void Log(string text) => output.WriteLine($"{Stopwatch.GetElapsedTime(_began).TotalSeconds:F1} s: {text}");
}
