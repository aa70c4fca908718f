namespace Holdfast.Api;

/// <summary>How many keys and hash fields have expired.</summary>
/// <param name="Keys">The keys.</param>
/// <param name="SweptKeys">Those of the keys that the sweep has removed, and not a write or an eviction that found them expired.</param>
/// <param name="Fields">The hash fields.</param>
/// <param name="SweptFields">Those of the fields that the sweep has removed.</param>
public readonly record struct ExpiryTally(long Keys, long SweptKeys, long Fields, long SweptFields)
{
    /// <summary>The sum of two.</summary>
    public ExpiryTally Plus(ExpiryTally other) =>
        new(Keys + other.Keys, SweptKeys + other.SweptKeys, Fields + other.Fields, SweptFields + other.SweptFields);
}
