using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.Standby;

/// <summary>The standby has too little memory, so a step that it writes in pieces lasts until the test raises its limit.</summary>
[Trait("Tier", "Extended")]
public sealed class LongStepTests(ITestOutputHelper output)
{
    private const int ValueBytes = 50_000;
    private const int KeysBeyondLimit = 400;
    private const string SmallLimit = "--max-memory=15MiB";

    private readonly Random _random = new(1);
    private int _keys;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_standby_keeps_the_changes_that_the_primary_forgets_or_loses_during_a_long_copy(bool isPromoted)
    {
        // That is 1 MiB for all slots, or 20 values.
        await using Site primary = await Site.StartAsync(output, flags: "--watch-history=64KiB");
        await using Site standby = await Site.StartAsync(output, flags: SmallLimit);
        await AddKeysAsync(primary, KeysBeyondLimit);
        (await standby.TryFollowAsync(primary)).Succeeded();
        await WaitUntilFullAsync(standby);

        for (int round = 0; round < 3; round++)
        {
            // Base64 compresses by a quarter, so seven values are too few for this.
            long expected = primary.Inbound.ForwardedBytes + (8 * ValueBytes * 7 / 10);
            await AddKeysAsync(primary, count: 8);
            await standby.Cluster.UntilAsync("the keys have arrived", () => Task.FromResult(primary.Inbound.ForwardedBytes >= expected));
        }

        Task ending = isPromoted ? standby.PromoteAsync() : standby.CatchUpAsync();
        await (isPromoted ? standby.WaitForStateAsync("taking-over") : Task.CompletedTask);
        (await standby.CallAsync("CONFIG SET maxmemory 100mb")).OrThrow();
        await ending;

        // The promotion may interrupt the last reply.
        Assert.InRange((await standby.CallAsync("DBSIZE")).Number, isPromoted ? _keys - 8 : _keys, _keys);
        Assert.Equal(1, standby.FullCopies);
    }

    [Fact]
    public async Task A_standby_that_crashes_between_pieces_completes_them_without_a_full_copy_and_applies_no_edit_twice()
    {
        await using Site primary = await Site.StartAsync(output, partitions: 2);
        await using Site standby = await Site.StartAsync(output, flags: SmallLimit);
        (await primary.CallAsync("RPUSH list a", "XADD stream 1-1 f v", "SET gone x")).OrThrow();
        await primary.Etcd.PutAsync("etcd/key", "1");
        await standby.FollowAsync(primary);

        // So many changes are too large for one transaction.
        primary.Inbound.Cut();
        (await primary.CallAsync("RPUSH list b", "XADD stream 2-1 f v", "DEL gone")).OrThrow();
        await primary.Etcd.PutAsync("etcd/key", "2");
        await AddKeysAsync(primary, 2 * KeysBeyondLimit);
        primary.Inbound.Heal();
        await WaitUntilFullAsync(standby);
        primary.Inbound.Cut();
        await standby.Cluster[0].KillAsync();
        standby.Cluster.Start(0);
        await standby.WaitForStateAsync("failing");

        Ended promotion = await standby.StandbyAsync("promote", "--yes");
        Assert.Contains("may be missing or incomplete", promotion.Out, StringComparison.Ordinal);
        Assert.Contains("needs its primary to complete them", promotion.Error, StringComparison.Ordinal);

        (await primary.CallAsync("RPUSH list c")).OrThrow();
        (await standby.CallAsync("CONFIG SET maxmemory 100mb")).OrThrow();
        primary.Inbound.Heal();
        await standby.CatchUpAsync();

        Assert.Equal(["a", "b", "c"], (await standby.CallAsync("LRANGE list 0 -1")).Items.Select(item => item.Text));
        Assert.Equal(2, (await standby.CallAsync("XLEN stream")).Number);
        Assert.Equal(_keys + 2, (await standby.CallAsync("DBSIZE")).Number);
        Assert.Equal(await ReadEtcdAsync(primary), await ReadEtcdAsync(standby));
        Assert.DoesNotContain("it takes a full copy", standby.Cluster.Story(), StringComparison.Ordinal);
    }

    private static Task WaitUntilFullAsync(Site standby) => standby.Cluster.UntilAsync("the standby waits for memory", async () =>
        await standby.StatusAsync() is var status && (bool?)status["loading"] == true
        && ((string?)status["standby"]!["problem"])?.Contains("memory", StringComparison.Ordinal) == true);

    private static async Task<string> ReadEtcdAsync(Site site) =>
        (await site.Etcd.CallAsync("kv/range", new { key = Utf8("etcd/key") }))["kvs"]!.ToJsonString();

    private async Task AddKeysAsync(Site site, int count) => (await site.CallAsync(
        [.. Enumerable.Range(0, count).Select(_ => (string[])["SET", $"key{_keys++}", RandomValue()])])).OrThrow();

    private string RandomValue()
    {
        byte[] bytes = new byte[ValueBytes * 3 / 4];
        _random.NextBytes(bytes);
        return Convert.ToBase64String(bytes);
    }
}
