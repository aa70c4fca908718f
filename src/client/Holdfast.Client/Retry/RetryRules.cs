using Holdfast.Client.Calls;

namespace Holdfast.Client.Retry;

/// <summary>What a call allows.</summary>
/// <param name="IsWrite">Whether it changes state, so that an attempt without an answer may have taken effect.</param>
/// <param name="Repeatable">Whether it may be repeated when it is unknown whether it took effect. True of every read.</param>
/// <param name="RetryUnreachable">Whether to go on while no endpoint takes a connection.</param>
/// <param name="DeadlineMs">The instant, on the caller's clock, after which no attempt begins.</param>
public readonly record struct RetryRules(bool IsWrite, bool Repeatable, bool RetryUnreachable, long DeadlineMs)
{
    /// <summary>How long to go on, within the deadline, since no endpoint takes a connection.</summary>
    public long UnreachableMs { get; init; } = long.MaxValue;

    /// <summary>The rules of a call that begins now.</summary>
    internal static RetryRules Of(HoldfastClientOptions options, bool isWrite, bool repeatable, Deadline deadline) =>
        new(isWrite, repeatable, options.RetryUnreachable, deadline.AtMs)
        {
            UnreachableMs = options.UnreachableTimeout == Timeout.InfiniteTimeSpan ? long.MaxValue : (long)options.UnreachableTimeout.TotalMilliseconds,
        };
}
