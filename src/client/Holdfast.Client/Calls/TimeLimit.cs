namespace Holdfast.Client.Calls;

/// <summary>Timeouts as callers set them: positive, or <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
internal static class TimeLimit
{
    /// <summary>24 days, the longest that all timers take.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(int.MaxValue);

    /// <summary>The timeout as timers take it.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It is neither positive nor infinite.</exception>
    public static TimeSpan Of(TimeSpan timeout, string name) =>
        timeout == Timeout.InfiniteTimeSpan || timeout > Longest ? Longest
        : timeout > TimeSpan.Zero ? timeout
        : throw new ArgumentOutOfRangeException(name, timeout, "the timeout must be positive or Timeout.InfiniteTimeSpan");
}
