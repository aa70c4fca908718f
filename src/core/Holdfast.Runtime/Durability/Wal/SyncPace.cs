using Holdfast.Consensus;

namespace Holdfast.Runtime.Durability.Wal;

/// <summary>
/// How long the log's disk takes lately. It counts in ticks, of which a process that stands still gets few: its own pauses must not pass for the disk's.
/// </summary>
internal sealed class SyncPace(RaftClock clock)
{
    /// <summary>How many batches weigh as much as the last one: a disk that hesitates once is not slow.</summary>
    private const int Weight = 8;

    private const long RecentMicros = 10_000_000;

    private long? _left;
    private long _backMicros;
    private double _ticks;

    /// <summary>How long a batch takes lately, in µs.</summary>
    public long UsualMicros => (long)(_ticks * EngineOptions.TickMicros);

    /// <summary>How long the one has taken that is under way; zero when none is.</summary>
    public long UnderWayMicros => _left is { } left ? (clock.Ticks - left) * EngineOptions.TickMicros : 0;

    /// <summary>Whether the log was written lately. <see cref="UsualMicros"/> changes only then.</summary>
    public bool IsRecent => _left is not null || clock.Micros - _backMicros < RecentMicros;

    /// <summary>A batch goes to the disk.</summary>
    public void Left() => _left = clock.Ticks;

    /// <summary>It is durable.</summary>
    public void Back()
    {
        _ticks += (clock.Ticks - (_left ?? clock.Ticks) - _ticks) / Weight;
        _left = null;
        _backMicros = clock.Micros;
    }
}
