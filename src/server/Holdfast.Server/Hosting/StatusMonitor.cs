namespace Holdfast.Server.Hosting;

/// <summary>Runs a periodic check until it is disposed. It doesn't depend on the event loop or on the log's reader.</summary>
internal sealed class StatusMonitor : IAsyncDisposable
{
    private readonly PeriodicTimer _timer;
    private readonly Task _running;

    public StatusMonitor(Action<DateTimeOffset> check, int seconds = 1)
    {
        _timer = new PeriodicTimer(TimeSpan.FromSeconds(seconds));
        _running = RunAsync(check);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _running;
    }

    private async Task RunAsync(Action<DateTimeOffset> check)
    {
        while (await _timer.WaitForNextTickAsync())
        {
            check(DateTimeOffset.UtcNow);
        }
    }
}
