using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Lifecycle;

[Trait("Tier", "Extended")]
public sealed class RollingRestartTests(ITestOutputHelper output)
{
    [FactNeedingRetryingClients]
    public async Task Clients_that_retry_see_no_error_and_no_write_is_lost_or_repeated()
    {
        await using var cluster = new Cluster(output);
        await cluster.StartAllAsync();
        await cluster.SettledAsync();
        int[] ports = [.. cluster.Ids.Select(cluster.PortOf)];
        using var stop = new CancellationTokenSource();
        Task<string[]>[] libraries =
        [
            RetryingClients.RunRedisPyAsync(ports, stop.Token),
            RetryingClients.RunIoredisAsync(ports, stop.Token),
            RetryingClients.RunStackExchangeAsync(ports, stop.Token),
        ];
        string[] keys = [.. ports.SelectMany(RetryingClients.KeysOf)];
        try
        {
            await AllCountAsync();
            foreach (int id in cluster.Ids)
            {
                await cluster[id].SignalAsync("TERM");
                Assert.Equal(0, await cluster[id].ExitAsync());
                cluster.Start(id);
                await cluster.ReadyAsync(id);
                await AllCountAsync();
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(libraries);
        }

        string[] acknowledged = [.. (await Task.WhenAll(libraries)).SelectMany(lines => lines)];
        string[] stored = [.. keys.Zip(await ReadAsync(), (key, count) => $"{key} {count}")];
        output.WriteLine(string.Join('\n', acknowledged));
        Assert.Equal(stored.Order(StringComparer.Ordinal), acknowledged.Order(StringComparer.Ordinal));

        Task<long[]> ReadAsync() => Task.WhenAll(
            keys.Select(async key => long.Parse(await cluster.Clients[0].GetAsync(key) ?? "0", CultureInfo.InvariantCulture)));

        // A library ends early only with an error.
        async Task AllCountAsync()
        {
            long[] before = await ReadAsync();
            await cluster.UntilAsync("every counter grows", async () =>
                libraries.Any(library => library.IsCompleted) || (await ReadAsync()).Zip(before).All(pair => pair.First > pair.Second));
            Assert.DoesNotContain(libraries, library => library.IsCompleted);
        }
    }
}
