using System.Diagnostics;

namespace Holdfast.Net.Loop;

/// <summary>
/// Puts periodic work on multiples of its period, by the monotonic clock. Threads then wake together, and an idle core leaves its sleep
/// and refills its caches once for all of them.
/// </summary>
public static class SharedWakeUps
{
    /// <summary>The first multiple of the period after a time.</summary>
    public static long Next(long nowMicros, long periodMicros) => ((nowMicros / periodMicros) + 1) * periodMicros;

    /// <summary>
    /// The time until a multiple of the period, between half a period and one and a half. So a timer that fires slightly early doesn't
    /// fire twice.
    /// </summary>
    public static TimeSpan TimeToNext(TimeSpan period)
    {
        long nowMicros = Stopwatch.GetTimestamp() / (Stopwatch.Frequency / 1_000_000);
        long periodMicros = (long)period.TotalMicroseconds;
        return TimeSpan.FromMicroseconds(Next(nowMicros + (periodMicros / 2), periodMicros) - nowMicros);
    }
}
