namespace Holdfast.Backup.Stores;

/// <summary>Bounds the time of each request to a store, so that one that hangs can't stop the backups.</summary>
/// <param name="Request">The time for a request that carries no data.</param>
internal sealed record StoreTimeouts(TimeSpan Request)
{
    private const double MinBytesPerSecond = 128 << 10;

    /// <summary>The timeouts of a node.</summary>
    public static StoreTimeouts Default { get; } = new(TimeSpan.FromSeconds(20));

    /// <summary>
    /// Runs a request on the thread pool and abandons it at the timeout. Cancelling isn't enough: a hung NFS mount or credential process
    /// blocks its thread.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="cancellation">Cancels it.</param>
    /// <exception cref="TimeoutException">It took too long.</exception>
    public async Task<T> RunAsync<T>(Func<StoreDeadline, Task<T>> request, CancellationToken cancellation)
    {
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timer.CancelAfter(Request);
        var deadline =
            new StoreDeadline(bytes => timer.CancelAfter(Request + TimeSpan.FromSeconds(bytes / MinBytesPerSecond)), timer.Token);
        try
        {
            return await Task.Run(() => request(deadline), deadline.Token).WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException("the request timed out", late);
        }
    }
}

/// <summary>The deadline of one request to a store.</summary>
/// <param name="AllowFor">Restarts the timeout, with extra time to transfer this many bytes.</param>
/// <param name="Token">Cancelled at the deadline.</param>
internal readonly record struct StoreDeadline(Action<long> AllowFor, CancellationToken Token);
