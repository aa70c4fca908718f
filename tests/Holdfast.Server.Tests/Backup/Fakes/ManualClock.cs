namespace Holdfast.Backup.Tests.Fakes;

/// <summary>A clock whose elapsed time passes only when a test says so. Timers run as fast as those of <see cref="FastClock"/>.</summary>
internal sealed class ManualClock : TimeProvider
{
    private readonly SteppingClock _dates = new();
    private readonly FastClock _timers = new();
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Each look adds a millisecond, so that files get different times.</summary>
    public override DateTimeOffset GetUtcNow() => _dates.GetUtcNow();

    public override long GetTimestamp() => Interlocked.Read(ref _ticks);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _timers.CreateTimer(callback, state, dueTime, period);

    public void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);
}
