namespace Holdfast.Cli.Tests.Support;

/// <summary>A clock on which nobody waits: a pause is over as soon as the test has done what happens meanwhile.</summary>
internal sealed class PauseClock(Func<Task> meanwhile) : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var pause = new Pause();
        if (dueTime != Timeout.InfiniteTimeSpan)
        {
            _ = EndAsync(callback, state);
        }

        return pause;
    }

    private async Task EndAsync(TimerCallback callback, object? state)
    {
        await Task.Yield();
        await meanwhile();
        callback(state);
    }

    private sealed class Pause : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
