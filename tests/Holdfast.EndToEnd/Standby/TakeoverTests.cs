using System.Globalization;
using System.Text.Json.Nodes;
using Holdfast.Client;
using Holdfast.EndToEnd.EtcdApi;
using Holdfast.EndToEnd.Harness;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Xunit.Abstractions;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.Standby;

[Trait("Tier", "Extended")]
public sealed class TakeoverTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_switchover_and_one_back_lose_no_write_and_need_no_full_copy()
    {
        await using Site first = await Site.StartAsync(output, partitions: 2);
        await using Site second = await Site.StartAsync(output);
        string lease = await first.Etcd.GrantAsync();
        await first.Etcd.PutAsync("etcd/leased", "value", lease);
        await second.FollowAsync(first);
        long count = 0;

        foreach ((Site from, Site to) in new[] { (first, second), (second, first) })
        {
            Task counting = CountUntilRefusedAsync(from);
            await to.SwitchOverAsync();
            await counting.WaitAsync(Patience.Bound);

            Assert.Equal(++count, (await to.CallAsync("INCR count")).OrThrow().Number);
            Assert.True((bool)(await to.StatusAsync())["took_over"]!["lossless"]!);
            await from.CatchUpAsync();
            Assert.Equal(count, (await from.CallAsync("GET count")).OrThrow().Number);
        }

        Assert.Equal((0, 1), (first.FullCopies, second.FullCopies));
        Assert.Equal(["etcd/leased"], await first.Etcd.ListAsync("etcd"));
        await first.Etcd.CallAsync("lease/revoke", new { ID = lease });
        await second.CatchUpAsync();
        Assert.Empty(await second.Etcd.ListAsync("etcd"));

        async Task CountUntilRefusedAsync(Site site)
        {
            RedisReply reply;
            while (!(reply = await site.CallAsync("INCR count")).IsError)
            {
                Assert.Equal(++count, reply.Number);
            }

            Assert.StartsWith("READONLY", reply.Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_switchover_ends_the_waits_of_blocked_consumers_at_the_former_primary()
    {
        await using Site first = await Site.StartAsync(output);
        await using Site second = await Site.StartAsync(output);
        (await first.CallAsync("XGROUP CREATE stream workers $ MKSTREAM")).OrThrow();
        await second.FollowAsync(first);
        Task<RedisReply>[] waits =
            [first.CallAsync("BLPOP list 0"), first.CallAsync("XREADGROUP GROUP workers ada BLOCK 0 STREAMS stream >")];
        await first.Cluster.UntilAsync("both are blocked", async () =>
            (await first.CallAsync("INFO clients")).Text!.Contains("blocked_clients:2", StringComparison.Ordinal));

        await second.SwitchOverAsync();

        Assert.All(await Task.WhenAll(waits).WaitAsync(Patience.Bound), reply => Assert.Matches("^(READONLY|UNBLOCKED)", reply.Text));
    }

    [Fact]
    public async Task A_standby_keeps_no_subscriber_that_would_miss_the_messages_of_the_primary()
    {
        await using Site first = await Site.StartAsync(output);
        await using Site second = await Site.StartAsync(output);
        await second.FollowAsync(first);
        await using RedisLink subscriber = await RedisLink.OpenAsync(first.ClientOptions, CancellationToken.None);
        subscriber.Add(["SUBSCRIBE", "news"]);
        await subscriber.SendAsync(CancellationToken.None);
        (await subscriber.ReadAsync(CancellationToken.None)).OrThrow();

        await second.SwitchOverAsync();

        using var timeout = new CancellationTokenSource(Patience.Bound);
        await Assert.ThrowsAnyAsync<IOException>(async () => await subscriber.ReadAsync(timeout.Token));
        Assert.StartsWith("READONLY", (await first.CallAsync("SUBSCRIBE news")).Text, StringComparison.Ordinal);
        Assert.StartsWith("READONLY", (await first.CallAsync("PUBLISH news hello")).Text, StringComparison.Ordinal);
        Assert.StartsWith("READONLY", (await first.CallAsync("PSUBSCRIBE __keyspace@0__:*")).Text, StringComparison.Ordinal);
        (await first.CallAsync("SUBSCRIBE __redis__:invalidate")).OrThrow();
        (await second.CallAsync("SUBSCRIBE news")).OrThrow();
    }

    [Fact]
    public async Task A_client_that_moves_between_sites_with_different_partitions_finds_all_keys()
    {
        await using Site first = await Site.StartAsync(output);
        await using Site second = await Site.StartAsync(output, partitions: 4);
        await using var balancer = new Relay(first.Cluster);
        await using var client = new HoldfastClient(first.ClientOptions with { Endpoints = [Endpoint.Parse(balancer.Endpoints[0])] });
        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => client.PutAsync($"key{i}", "value")));
        Assert.Equal(50, await client.CountAsync());
        await second.FollowAsync(first);

        foreach (Site site in new[] { second, first })
        {
            await site.CatchUpAsync();
            await site.SwitchOverAsync();
            balancer.MoveTo(site.Cluster);
            balancer.CloseConnections();
            await site.Cluster.UntilAsync("the client writes there", async () =>
            {
                Task write = client.PutAsync("key0", "moved");
                await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                return write.IsCompletedSuccessfully;
            });

            Assert.Equal(50, await client.CountAsync());
            Assert.Equal(50, await client.ListAsync().CountAsync());
        }
    }

    [Fact]
    public async Task A_standby_holds_a_little_more_than_its_limit_and_can_be_promoted_while_it_waits_for_memory()
    {
        await using Site first = await Site.StartAsync(output, flags: "--max-memory=16MiB");
        await using Site second = await Site.StartAsync(output, partitions: 4, flags: "--max-memory=15MiB");
        int keys = 0;
        while (!(await WriteAsync()).IsError)
        {
            keys++;
        }

        await second.FollowAsync(first);
        long copied = (await first.CallAsync("DBSIZE")).Number;
        Assert.Equal(copied, (await second.CallAsync("DBSIZE")).Number);

        // Small steps are transactions, which a promotion can give up. A full primary could drop its history, and so cause a full copy.
        (await first.CallAsync("CONFIG SET maxmemory 64mb")).OrThrow();
        for (bool isFailing = false; !isFailing;)
        {
            for (int end = keys + 5; keys < end; keys++)
            {
                (await WriteAsync()).OrThrow();
            }

            await second.Cluster.UntilAsync("the standby has the keys, or no memory for them", async () =>
                (await second.CallAsync("DBSIZE")).Number == keys
                || (isFailing = (string?)(await second.StatusAsync())["standby"]!["state"] == "failing"));
        }

        await second.PromoteAsync();

        Assert.InRange((await second.CallAsync("DBSIZE")).Number, copied, keys);

        Task<RedisReply> WriteAsync() => first.CallAsync($"SET key{keys} {new string('x', 50_000)}");
    }

    [Fact]
    public async Task After_a_promotion_a_diverged_primary_keeps_its_writes_until_the_operator_accepts_their_loss()
    {
        await using Site first = await Site.StartAsync(output);
        await using Site second = await Site.StartAsync(output);
        await first.Cluster.PutAsync(0, "early", "value");
        long copied = RevisionOf(await first.Etcd.PutAsync("etcd/early"));
        DateTimeOffset written = DateTimeOffset.UtcNow;
        await second.FollowAsync(first);
        first.Inbound.Cut();
        await first.Cluster.PutAsync(0, "lost", "value");
        DateTimeOffset lostAt = DateTimeOffset.UtcNow;
        long lost = RevisionOf(await first.Etcd.PutAsync("etcd/lost"));

        Assert.InRange(await second.PromoteAsync(), written, lostAt);

        await second.Cluster.PutAsync(0, "later", "value");
        Assert.Equal(["early", "later"], await KeysAsync(second));
        Assert.InRange(RevisionOf(await second.Etcd.PutAsync("etcd/later")), lost + 1, long.MaxValue);
        using GatewayResponses watch =
            await second.Etcd.OpenAsync("watch", new { create_request = new { key = Utf8("etcd/lost"), start_revision = copied + 1 } });
        Assert.True((bool?)(await watch.ReadResultAsync())["created"]);
        Assert.NotNull((await watch.ReadResultAsync())["compact_revision"]);

        first.Inbound.Heal();
        await first.WaitForStateAsync("diverged");
        await first.AssertRefusesWritesAsync();
        Ended refused = await first.TryFollowAsync(second);
        Assert.NotEqual(0, refused.Status);
        Assert.Contains("--replace", refused.Error, StringComparison.Ordinal);
        Assert.Equal(["early", "lost"], await KeysAsync(first));
        Ended comparison = await second.Cluster.HoldfastAsync(0, ["migrate", "compare", $"holdfast://{first.Cluster.AddressOf(0)}"]);
        Assert.NotEqual(0, comparison.Status);
        Assert.Contains("lost", comparison.Out, StringComparison.Ordinal);

        await first.FollowAsync(second, "--replace");
        Assert.Equal(["early", "later"], await KeysAsync(first));
        Assert.Equal(["etcd/early", "etcd/later"], await first.Etcd.ListAsync("etcd"));
    }

    private static long RevisionOf(JsonNode reply) => long.Parse((string)reply["header"]!["revision"]!, CultureInfo.InvariantCulture);

    private static async Task<string[]> KeysAsync(Site site) =>
        [.. (await site.CallAsync("KEYS *")).OrThrow().Items.Select(key => key.Text!).Order(StringComparer.Ordinal)];
}
