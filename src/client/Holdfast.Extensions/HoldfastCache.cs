using System.Buffers;
using Holdfast.Client;
using Microsoft.Extensions.Caching.Distributed;

namespace Holdfast.Extensions;

/// <summary>
/// A distributed cache in a Holdfast cluster. Entries expire there by themselves. Using one that expires when unused is a write, which takes
/// effect only on the very entry that was read; the absolute end that an entry was given holds however often it is used. Thread-safe.
/// </summary>
/// <param name="client">The client, which stays its caller's.</param>
/// <param name="keyPrefix">What the keys of its entries begin with.</param>
/// <param name="clock">Time, for absolute ends; the system's when null.</param>
public sealed class HoldfastCache(IHoldfastClient client, string keyPrefix = HoldfastCache.DefaultKeyPrefix, TimeProvider? clock = null)
    : IBufferDistributedCache
{
    /// <summary>What the keys of entries begin with unless told otherwise.</summary>
    public const string DefaultKeyPrefix = "cache/";

    /// <summary>Setting or removing an entry twice does no harm.</summary>
    private static readonly WriteOptions Repeatable = new() { RetryUnknown = true };

    private readonly TimeProvider _clock = clock ?? TimeProvider.System;

    /// <inheritdoc/>
    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        await UseAsync(key, token).ConfigureAwait(false) is { } entry ? entry.Data.ToArray() : null;

    /// <inheritdoc/>
    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
    {
        CacheEntry? entry = await UseAsync(key, token).ConfigureAwait(false);
        destination.Write((entry?.Data ?? default).Span);
        return entry is not null;
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentOutOfRangeException">The absolute end is past.</exception>
    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return StoreAsync(key, new ReadOnlySequence<byte>(value), options, token);
    }

    ValueTask IBufferDistributedCache.SetAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token) =>
        new(StoreAsync(key, value, options, token));

    /// <inheritdoc/>
    public async Task RefreshAsync(string key, CancellationToken token = default) => await UseAsync(key, token).ConfigureAwait(false);

    /// <inheritdoc/>
    public Task RemoveAsync(string key, CancellationToken token = default) => client.DeleteAsync(KeyOf(key), Repeatable, token);

    /// <inheritdoc/>
    public byte[]? Get(string key) => Wait(() => GetAsync(key));

    /// <inheritdoc/>
    public bool TryGet(string key, IBufferWriter<byte> destination) => Wait(() => TryGetAsync(key, destination).AsTask());

    /// <inheritdoc/>
    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => Wait(() => DoneAsync(SetAsync(key, value, options)));

    /// <inheritdoc/>
    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        Wait(() => DoneAsync(StoreAsync(key, value, options, CancellationToken.None)));

    /// <inheritdoc/>
    public void Refresh(string key) => Wait(() => DoneAsync(RefreshAsync(key)));

    /// <inheritdoc/>
    public void Remove(string key) => Wait(() => DoneAsync(RemoveAsync(key)));

    private async Task StoreAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        DateTimeOffset now = _clock.GetUtcNow();
        DateTimeOffset? end = options.AbsoluteExpirationRelativeToNow is { } rest ? now + rest : options.AbsoluteExpiration;
        if (end <= now)
        {
            throw new ArgumentOutOfRangeException(nameof(options), end, "the absolute expiration is not in the future");
        }

        var entry = new CacheEntry(options.SlidingExpiration, end, default);
        byte[] stored = CacheEntry.Write(entry.Sliding, entry.End, value);
        await client.PutAsync(KeyOf(key), stored, Repeatable with { TimeToLive = InMilliseconds(entry.LeftAt(now)) }, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Reads an entry, and lets it live on from now when it expires unused.</summary>
    private async Task<CacheEntry?> UseAsync(string key, CancellationToken cancellationToken)
    {
        HoldfastBytes stored = KeyOf(key);
        if (await client.GetAsync(stored, cancellationToken: cancellationToken).ConfigureAwait(false) is not { } value)
        {
            return null;
        }

        CacheEntry entry = CacheEntry.Read(value.Value);
        TimeSpan? left = entry.LeftAt(_clock.GetUtcNow());
        if (left <= TimeSpan.Zero)
        {
            return null;
        }

        if (entry.Sliding is not null)
        {
            try
            {
                Batch use = new Batch().Check(stored, value.Revision).Expire(stored, InMilliseconds(left));
                await client.BatchAsync(use, cancellationToken: cancellationToken).ConfigureAwait(false);
            }
            catch (HoldfastException)
            {
                // Used by another at the same moment, or replaced since; or the cluster takes no writes, and the entry may end early.
            }
        }

        return entry;
    }

    private HoldfastBytes KeyOf(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return keyPrefix + key;
    }

    /// <summary>At least the one that the cluster takes.</summary>
    private static TimeSpan? InMilliseconds(TimeSpan? time) => time < TimeSpan.FromMilliseconds(1) ? TimeSpan.FromMilliseconds(1) : time;

    private static async Task<bool> DoneAsync(Task task)
    {
        await task.ConfigureAwait(false);
        return true;
    }

    /// <summary>For the interface's members without a task: the work is done elsewhere, so that a caller's context can't hold it up.</summary>
#pragma warning disable VSTHRD002
    private static T Wait<T>(Func<Task<T>> call) => Task.Run(call).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
}
