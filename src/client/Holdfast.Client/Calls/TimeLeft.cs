namespace Holdfast.Client.Calls;

/// <summary>Converts the times to live in replies.</summary>
internal static class TimeLeft
{
    /// <summary>About 29,000 years. Redis clients can set later deadlines than a <see cref="TimeSpan"/> holds.</summary>
    private const ulong MaxMs = long.MaxValue / TimeSpan.TicksPerMillisecond;

    /// <summary>The time to live; null for zero, which means that the key never expires.</summary>
    public static TimeSpan? Of(ulong milliseconds) =>
        milliseconds == 0 ? null : TimeSpan.FromMilliseconds((long)Math.Min(milliseconds, MaxMs));
}
