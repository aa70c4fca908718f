namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// When large work last advanced anywhere in the cluster: a piece or a large entry was applied, a slice ran, a large transfer moved, or an
/// engine is in a long turn. Engines don't report what they have from reports, so that two of them can't keep each other waiting.
/// </summary>
internal sealed class WorkProgress
{
    /// <summary>Entries, steps and transfers of this size are large work.</summary>
    public const int LargeBytes = 256 << 10;

    // An idle engine sleeps for a tenth of this.
    private const long LongTurnMicros = 500_000;

    private long _nowMicros = long.MaxValue;

    /// <summary>How often this engine's own work has advanced.</summary>
    public ulong OwnCount { get; private set; }

    /// <summary>The engine's time at the last advance that it knows of.</summary>
    public long LastMicros { get; private set; } = long.MinValue;

    public void SetTime(long nowMicros)
    {
        bool wasBusy = nowMicros - _nowMicros >= LongTurnMicros;
        _nowMicros = nowMicros;
        if (wasBusy)
        {
            Note();
        }
    }

    /// <summary>This engine's own work has advanced.</summary>
    public void Note() => (OwnCount, LastMicros) = (OwnCount + 1, _nowMicros);

    /// <summary>Takes the last two counts that another engine or node has reported.</summary>
    public void Compare(ulong? previous, ulong current) => LastMicros = current > previous ? _nowMicros : LastMicros;
}
