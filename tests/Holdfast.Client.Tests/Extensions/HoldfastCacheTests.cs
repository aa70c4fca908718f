using System.Buffers;
using System.Text;
using Holdfast.Client;
using Microsoft.Extensions.Caching.Distributed;

namespace Holdfast.Extensions.Tests;

public sealed class HoldfastCacheTests(OneNode node) : IClassFixture<OneNode>
{
    private static readonly DistributedCacheEntryOptions Lasting = new();

    private readonly SetClock _clock = new();
    private readonly string _key = $"key {Guid.NewGuid()}";

    private HoldfastCache Cache => new(node.Client, clock: _clock);

    [Fact]
    public async Task An_entry_is_kept_until_it_is_removed()
    {
        await Cache.SetStringAsync(_key, "value", Lasting);
        Assert.Equal("value", await Cache.GetStringAsync(_key));
        Assert.Null((await StoredAsync())!.TimeToLive);

        await Cache.RemoveAsync(_key);
        Assert.Null(await Cache.GetAsync(_key));
        await Cache.RemoveAsync(_key);
        await Cache.RefreshAsync(_key);
    }

    [Fact]
    public void The_members_without_tasks_do_the_same()
    {
        HoldfastCache cache = Cache;
        var output = new ArrayBufferWriter<byte>();

        cache.Set(_key, [], Lasting);
        Assert.Empty(cache.Get(_key)!);
        cache.Set(_key, new ReadOnlySequence<byte>("value"u8.ToArray()), Lasting);
        cache.Refresh(_key);
        Assert.True(cache.TryGet(_key, output));
        Assert.Equal("value", Encoding.UTF8.GetString(output.WrittenSpan));
        cache.Remove(_key);
        Assert.False(cache.TryGet(_key, output));
    }

    [Fact]
    public async Task An_entry_that_expires_when_unused_lives_on_with_each_use_but_never_past_its_absolute_end()
    {
        await Cache.SetStringAsync(_key, "value", new DistributedCacheEntryOptions
        {
            SlidingExpiration = TimeSpan.FromHours(1),
            AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(100),
        });
        await AssertLeftAsync(TimeSpan.FromHours(1));

        _clock.Now += TimeSpan.FromMinutes(30);
        Assert.NotNull(await Cache.GetAsync(_key));
        await AssertLeftAsync(TimeSpan.FromHours(1));

        _clock.Now += TimeSpan.FromMinutes(50);
        await Cache.RefreshAsync(_key);
        await AssertLeftAsync(TimeSpan.FromMinutes(20));

        // The cluster's own clock has not moved: the entry is still there, and yet over.
        _clock.Now += TimeSpan.FromMinutes(20);
        Assert.Null(await Cache.GetAsync(_key));
        Assert.NotNull(await StoredAsync());
    }

    [Fact]
    public async Task An_absolute_end_alone_is_kept_by_the_cluster()
    {
        await Cache.SetStringAsync(_key, "value", new DistributedCacheEntryOptions { AbsoluteExpiration = _clock.Now + TimeSpan.FromMinutes(5) });
        _clock.Now += TimeSpan.FromMinutes(1);
        Assert.NotNull(await Cache.GetAsync(_key));
        await AssertLeftAsync(TimeSpan.FromMinutes(5));

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => Cache.SetStringAsync(_key, "value", new DistributedCacheEntryOptions { AbsoluteExpiration = _clock.Now }));
    }

    [Fact]
    public async Task An_entry_that_nobody_uses_expires()
    {
        await Cache.SetStringAsync(_key, "value", new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMilliseconds(50) });

        while (await StoredAsync() is not null)
        {
            await Task.Yield();
        }
    }

    [Fact]
    public async Task Many_uses_at_one_moment_all_give_the_entry()
    {
        await Cache.SetStringAsync(_key, "value", new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromHours(1) });

        string?[] values = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => Cache.GetStringAsync(_key)));

        Assert.All(values, value => Assert.Equal("value", value));
    }

    [Fact]
    public async Task A_value_that_something_else_wrote_is_said_to_be_no_entry()
    {
        await node.Client.PutAsync($"cache/{_key}", "by hand");

        await Assert.ThrowsAsync<InvalidDataException>(() => Cache.GetAsync(_key));
    }

    private Task<StoredValue?> StoredAsync() => node.Client.GetAsync($"cache/{_key}");

    private async Task AssertLeftAsync(TimeSpan expected) =>
        Assert.InRange((await StoredAsync())!.TimeToLive!.Value, expected - TimeSpan.FromMinutes(2), expected);

    private sealed class SetClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2030, 1, 2, 3, 4, 5, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
