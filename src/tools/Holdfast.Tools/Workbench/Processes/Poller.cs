namespace Holdfast.Workbench.Processes;

/// <summary>Polls until a condition holds, such as that a server is ready.</summary>
/// <param name="Timeout">When to give up.</param>
/// <param name="Interval">The pause between two attempts.</param>
public sealed record Poller(TimeSpan Timeout, TimeSpan Interval)
{
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Which exceptions of an attempt only mean "not yet". Any other ends the wait.</summary>
    public Func<Exception, bool> IsTransient { get; init; } = _ => false;

    /// <summary>Runs before each attempt, and throws if there is no point in waiting, for example because a server has exited.</summary>
    public Action? Guard { get; init; }

    /// <summary>Polls until the condition holds.</summary>
    /// <exception cref="PollTimeoutException">It never did.</exception>
    public Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancellationToken) =>
        ForAsync(what, async () => await condition() ? what : null, cancellationToken);

    /// <summary>Polls until an attempt returns something other than null.</summary>
    /// <exception cref="PollTimeoutException">None did.</exception>
    public async Task<T> ForAsync<T>(string what, Func<Task<T?>> attempt, CancellationToken cancellationToken)
        where T : class
    {
        long start = Clock.GetTimestamp();
        Exception? last = null;
        while (true)
        {
            Guard?.Invoke();
            try
            {
                if (await attempt() is { } result)
                {
                    return result;
                }
            }
            catch (Exception failure) when (IsTransient(failure))
            {
                last = failure;
            }

            if (Clock.GetElapsedTime(start) >= Timeout)
            {
                throw new PollTimeoutException($"timed out after {Timeout.TotalSeconds} s waiting for: {what}", last);
            }

            await Task.Delay(Interval, Clock, cancellationToken);
        }
    }
}

/// <summary>A <see cref="Poller"/> gave up. The message includes the last transient failure, if there was one.</summary>
public sealed class PollTimeoutException(string message, Exception? last)
    : TimeoutException(last is null ? message : $"{message}; the last failure was: {last.Message}", last);
