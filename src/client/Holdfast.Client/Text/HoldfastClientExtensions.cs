using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Holdfast.Client;

/// <summary>The calls of a client with keys and values as text, <c>u8</c> literals, arrays or memory, and with values as JSON.</summary>
public static class HoldfastClientExtensions
{
    /// <inheritdoc cref="IHoldfastClient.GetAsync"/>
    public static Task<StoredValue?> GetAsync(
        this IHoldfastClient client, HoldfastBytes key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        client.GetAsync(key.Memory, options, cancellationToken);

    /// <summary>The value of a key as text; null when the key is absent.</summary>
    /// <exception cref="FormatException">The value is not UTF-8.</exception>
    public static async Task<string?> GetStringAsync(
        this IHoldfastClient client, HoldfastBytes key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        (await client.GetAsync(key.Memory, options, cancellationToken).ConfigureAwait(false))?.GetString();

    /// <summary>What the JSON in a key's value says; the default of the type, null for a class, when the key is absent.</summary>
    /// <param name="client">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="type">The type, from a <see cref="System.Text.Json.Serialization.JsonSerializerContext"/>.</param>
    /// <param name="options">How to read.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="JsonException">The value is not JSON of this type.</exception>
    public static async Task<T?> GetJsonAsync<T>(
        this IHoldfastClient client, HoldfastBytes key, JsonTypeInfo<T> type, ReadOptions? options = null,
        CancellationToken cancellationToken = default) =>
        await client.GetAsync(key.Memory, options, cancellationToken).ConfigureAwait(false) is { } stored ? stored.GetJson(type) : default;

    /// <inheritdoc cref="IHoldfastClient.PutAsync"/>
    public static Task<PutResult> PutAsync(
        this IHoldfastClient client, HoldfastBytes key, HoldfastBytes value, WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.PutAsync(key.Memory, value.Memory, options, cancellationToken);

    /// <summary>Sets a key to a value written as JSON.</summary>
    /// <param name="client">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="type">The type, from a <see cref="System.Text.Json.Serialization.JsonSerializerContext"/>.</param>
    /// <param name="options">How to write.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public static Task<PutResult> PutJsonAsync<T>(
        this IHoldfastClient client, HoldfastBytes key, T value, JsonTypeInfo<T> type, WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.PutAsync(key.Memory, JsonSerializer.SerializeToUtf8Bytes(value, type), options, cancellationToken);

    /// <inheritdoc cref="IHoldfastClient.AppendAsync"/>
    public static Task<AppendResult> AppendAsync(
        this IHoldfastClient client, HoldfastBytes key, HoldfastBytes value, WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.AppendAsync(key.Memory, value.Memory, options, cancellationToken);

    /// <inheritdoc cref="IHoldfastClient.DeleteAsync"/>
    public static Task<DeleteResult> DeleteAsync(
        this IHoldfastClient client, HoldfastBytes key, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        client.DeleteAsync(key.Memory, options, cancellationToken);

    /// <inheritdoc cref="IHoldfastClient.IncrementAsync"/>
    public static Task<IncrementResult> IncrementAsync(
        this IHoldfastClient client, HoldfastBytes key, long by = 1, WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.IncrementAsync(key.Memory, by, options, cancellationToken);

    /// <inheritdoc cref="IHoldfastClient.TryLockAsync"/>
    public static Task<IHeldLock?> TryLockAsync(
        this IHoldfastClient client, HoldfastBytes key, LockOptions? options = null, CancellationToken cancellationToken = default) =>
        client.TryLockAsync(key.Memory, options, cancellationToken);

    /// <summary>Takes a lock once it is free, however long that takes unless <see cref="LockOptions.Wait"/> says otherwise. It is this process' until it is disposed of or lost.</summary>
    /// <exception cref="TimeoutException">Somebody else had it until the end of the wait.</exception>
    public static async Task<IHeldLock> LockAsync(
        this IHoldfastClient client, HoldfastBytes key, LockOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new LockOptions();
        options = options with { Wait = options.Wait ?? Timeout.InfiniteTimeSpan };
        return await client.TryLockAsync(key.Memory, options, cancellationToken).ConfigureAwait(false)
            ?? throw new TimeoutException($"timed out after {options.Wait} waiting for the lock, which another client holds");
    }

    /// <summary>The pairs whose keys begin with <paramref name="prefix"/>, in the order of unsigned bytes.</summary>
    public static IAsyncEnumerable<ListItem> ListAsync(
        this IHoldfastClient client, HoldfastBytes prefix, CancellationToken cancellationToken = default) =>
        client.ListAsync(new ListOptions { Prefix = prefix.Memory }, cancellationToken);

    /// <summary>The changes of keys that begin with <paramref name="prefix"/>, from now on.</summary>
    public static IAsyncEnumerable<WatchEvent> WatchAsync(
        this IHoldfastClient client, HoldfastBytes prefix, CancellationToken cancellationToken = default) =>
        client.WatchAsync(new WatchOptions { Prefix = prefix.Memory }, cancellationToken);

    /// <inheritdoc cref="IHoldfastClient.ClearAsync"/>
    public static Task<long> ClearAsync(
        this IHoldfastClient client, HoldfastBytes prefix, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ClearAsync(prefix.Memory, options, cancellationToken);
}
