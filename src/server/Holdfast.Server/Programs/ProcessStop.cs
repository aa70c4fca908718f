namespace Holdfast.Server;

/// <summary>Joins the two ways to stop a process: a signal, and the Redis command SHUTDOWN.</summary>
internal sealed class ProcessStop(CancellationToken signaled) : IDisposable
{
    private readonly CancellationTokenSource _source = CancellationTokenSource.CreateLinkedTokenSource(signaled);

    /// <summary>Canceled when the process is to stop.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Starts the stop. It runs on the thread pool, because the caller is an event loop that the stop waits for.</summary>
    public void Request() => _ = _source.CancelAsync();

    /// <inheritdoc/>
    public void Dispose() => _source.Dispose();
}
