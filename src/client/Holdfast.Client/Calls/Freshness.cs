using Holdfast.Api;

namespace Holdfast.Client.Calls;

/// <summary>How fresh a read must be, in the terms of the protocol.</summary>
internal readonly record struct Freshness(RequestFlags Flags, uint? MaxStalenessMs)
{
    /// <exception cref="ArgumentOutOfRangeException">The bound is negative.</exception>
    public static Freshness Of(bool stale, TimeSpan? maxStaleness, bool fromReplica)
    {
        if (maxStaleness is { } bound)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(bound, TimeSpan.Zero, nameof(maxStaleness));
            return new Freshness(RequestFlags.None, (uint)Math.Min(bound.TotalMilliseconds, uint.MaxValue));
        }

        return stale ? new Freshness(RequestFlags.Stale, null) : new Freshness(RequestFlags.None, fromReplica ? 0 : null);
    }
}
