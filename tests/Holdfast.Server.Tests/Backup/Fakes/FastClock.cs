using System.Diagnostics;

namespace Holdfast.Backup.Tests.Fakes;

/// <summary>A clock that runs a hundred times as fast as real time.</summary>
internal sealed class FastClock : TimeProvider
{
    private const int Speed = 100;

    private readonly DateTimeOffset _start = DateTimeOffset.UtcNow;
    private readonly long _started = Stopwatch.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => _start + (Stopwatch.GetElapsedTime(_started) * Speed);

    public override long GetTimestamp() => (Stopwatch.GetTimestamp() - _started) * Speed;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        System.CreateTimer(callback, state, Scale(dueTime), Scale(period));

    private static TimeSpan Scale(TimeSpan time) => time > TimeSpan.Zero ? time / Speed : time;
}
