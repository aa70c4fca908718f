namespace Holdfast.Simulation;

/// <summary>A host's clocks for async code. Its timers fire once, in the process's context.</summary>
internal sealed class ProcessTime(World world, SimClock clock, ProcessContext context) : TimeProvider
{
    /// <inheritdoc/>
    public override long TimestampFrequency => VirtualTime.Second;

    /// <inheritdoc/>
    public override long GetTimestamp() => clock.MonotonicMicros;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(clock.WallMicros);

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new OneShot(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private void Schedule(TimeSpan delay, Action action) =>
        world.After(clock.ToWorld((long)delay.TotalMicroseconds), () => context.Run(action));

    private sealed class OneShot(ProcessTime time, Action fire) : ITimer
    {
        private int _version;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(period, TimeSpan.Zero);
            int version = ++_version;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                time.Schedule(dueTime, () => (version == _version ? fire : null)?.Invoke());
            }

            return true;
        }

        public void Dispose() => _version++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
