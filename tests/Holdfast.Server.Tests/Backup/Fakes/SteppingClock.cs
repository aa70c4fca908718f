namespace Holdfast.Backup.Tests.Fakes;

/// <summary>A clock on which no two looks give the same time. Whoever waits does so in real time.</summary>
internal sealed class SteppingClock : TimeProvider
{
    private long _steps;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(56).AddMilliseconds(Interlocked.Increment(ref _steps));

    public void Advance(TimeSpan time) => Interlocked.Add(ref _steps, (long)time.TotalMilliseconds);
}
