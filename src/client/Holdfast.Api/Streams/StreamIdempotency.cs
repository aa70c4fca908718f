namespace Holdfast.Api;

/// <summary>A stream's settings and counters for XADD IDMP and IDMPAUTO.</summary>
/// <param name="DurationSeconds">How long a message is remembered, counted from the time in its entry's ID.</param>
/// <param name="MaxMessages">How many messages are remembered for each producer.</param>
/// <param name="Added">How many messages were ever remembered.</param>
/// <param name="Duplicates">How many duplicates were ever recognized.</param>
public readonly record struct StreamIdempotency(ulong DurationSeconds, ulong MaxMessages, ulong Added, ulong Duplicates)
{
    /// <summary>The limit of <see cref="DurationSeconds"/>.</summary>
    public const int DurationLimit = 86_400;

    /// <summary>The limit of <see cref="MaxMessages"/>.</summary>
    public const int MessageLimit = 10_000;

    /// <summary>The defaults of Redis. Results in the log depend on them, so they never change.</summary>
    public static StreamIdempotency Default => new(100, 100, 0, 0);

    /// <summary>Whether the settings are within their limits.</summary>
    public bool IsValid => DurationSeconds is > 0 and <= DurationLimit && MaxMessages is > 0 and <= MessageLimit;

    /// <summary>Whether the message of an entry is forgotten at a time.</summary>
    public bool HasExpired(StreamId entry, ulong nowMs) => entry.Ms <= nowMs && nowMs - entry.Ms >= DurationSeconds * 1000;
}
