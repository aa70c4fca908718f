namespace Holdfast.Server.Hosting;

/// <summary>Runs a check every second until it is disposed. It doesn't depend on the event loop or on the log's reader.</summary>
internal sealed class StatusMonitor : IAsyncDisposable
{
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1));
    private readonly Task _running;

    public StatusMonitor(Action<DateTimeOffset> check) => _running = RunAsync(check);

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
