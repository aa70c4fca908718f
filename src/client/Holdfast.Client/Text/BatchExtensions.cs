using Holdfast.Primitives;

namespace Holdfast.Client;

/// <summary>The operations of a batch with keys and values as text, arrays or memory.</summary>
public static class BatchExtensions
{
    /// <inheritdoc cref="Batch.Put"/>
    public static Batch Put(this Batch batch, HoldfastBytes key, HoldfastBytes value, Revision? ifRevision = null, TimeSpan? timeToLive = null) =>
        batch.Put(key.Memory.Span, value.Memory.Span, ifRevision, timeToLive);

    /// <inheritdoc cref="Batch.Append"/>
    public static Batch Append(this Batch batch, HoldfastBytes key, HoldfastBytes value) => batch.Append(key.Memory.Span, value.Memory.Span);

    /// <inheritdoc cref="Batch.Increment"/>
    public static Batch Increment(this Batch batch, HoldfastBytes key, long by = 1) => batch.Increment(key.Memory.Span, by);

    /// <inheritdoc cref="Batch.Delete"/>
    public static Batch Delete(this Batch batch, HoldfastBytes key, Revision? ifRevision = null) => batch.Delete(key.Memory.Span, ifRevision);

    /// <inheritdoc cref="Batch.Get"/>
    public static Batch Get(this Batch batch, HoldfastBytes key) => batch.Get(key.Memory.Span);

    /// <inheritdoc cref="Batch.Check"/>
    public static Batch Check(this Batch batch, HoldfastBytes key, Revision revision) => batch.Check(key.Memory.Span, revision);

    /// <inheritdoc cref="Batch.Fence"/>
    public static Batch Fence(this Batch batch, HoldfastBytes key, Revision token) => batch.Fence(key.Memory.Span, token);

    /// <summary>Fails the batch unless the lock is still held.</summary>
    public static Batch Fence(this Batch batch, IHeldLock held) => batch.Fence(held.Key.Span, held.Token);

    /// <inheritdoc cref="Batch.Expire"/>
    public static Batch Expire(this Batch batch, HoldfastBytes key, TimeSpan? timeToLive) => batch.Expire(key.Memory.Span, timeToLive);
}
