namespace Holdfast.Client.Connections;

/// <summary>Several ways to one thing, tried one after another, and beside each other when one neither works nor fails (as in RFC 8305).</summary>
internal static class Race
{
    /// <summary>
    /// The first result that is not null; null when there is none. The next way begins when all before it have failed, or have had a
    /// head start; those that are under way go on when the result is known.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task<TResult?> FirstAsync<TWay, TResult>(
        IEnumerable<TWay> ways, Func<TWay, Task<TResult?>> attempt, TimeSpan headStart, TimeProvider clock, CancellationToken cancellationToken)
        where TResult : class
    {
        var running = new List<Task<TResult?>>();
        foreach (TWay way in ways)
        {
            running.Add(attempt(way));
            if (await FirstOfAsync(running, headStart, clock, cancellationToken).ConfigureAwait(false) is { } result)
            {
                return result;
            }
        }

        return await FirstOfAsync(running, Timeout.InfiniteTimeSpan, clock, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Null when all have failed, or the time has passed.</summary>
    private static async Task<TResult?> FirstOfAsync<TResult>(
        List<Task<TResult?>> running, TimeSpan patience, TimeProvider clock, CancellationToken cancellationToken)
        where TResult : class
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task time = Task.Delay(patience, clock, over.Token);
        try
        {
            while (running.Count > 0)
            {
                Task ended = await Task.WhenAny([.. running, time]).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                if (ended == time)
                {
                    return null;
                }

                var attempt = (Task<TResult?>)ended;
                running.Remove(attempt);
                if (await attempt.ConfigureAwait(false) is { } result)
                {
                    return result;
                }
            }

            return null;
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
        }
    }
}
