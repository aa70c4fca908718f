using Holdfast.Consensus;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime;

/// <summary>Turns the host's monotonic time into Raft ticks, and limits how many of them count after a pause of the process.</summary>
internal sealed class EngineClock
{
    /// <summary>An idle engine sleeps for at most this many ticks.</summary>
    public const int MaxSleepTicks = 5;

    /// <summary>Time passed during a pause, but no peer could be heard in it. So only one sleep and as much again count.</summary>
    private const int MaxTicksAtOnce = 2 * MaxSleepTicks;

    /// <summary>How long an engine must see nothing but heartbeats and routine reports before it is idle.</summary>
    private const long IdleAfterMicros = 5_000_000;

    /// <summary>Half a second without a turn is a pause.</summary>
    private const int PauseTicks = 50;

    private const long SecondMicros = 1_000_000;

    private long _lastTickMicros;
    private long _lastActivityMicros;
    private bool _hasInput;
    private long _ticksSinceInput;

    public EngineClock(long nowMicros)
    {
        _lastTickMicros = _lastActivityMicros = nowMicros;
        Raft.Advance(0, nowMicros);
    }

    /// <summary>The current time and tick, which all components of the engine read.</summary>
    public RaftClock Raft { get; } = new();

    /// <summary>Whether nothing has happened for a while, so that most periodic tasks would find no work (docs/adr/0014).</summary>
    public bool IsIdle => Raft.Micros - _lastActivityMicros >= IdleAfterMicros;

    /// <summary>When the engine last continued after a pause, during which it served no client.</summary>
    public long ResumedMicros { get; private set; }

    /// <summary>Something happened, or is pending, that may give the periodic tasks work.</summary>
    public void NoteActivity() => _lastActivityMicros = Raft.Micros;

    /// <summary>
    /// Delays the next tick, by one tick at most, so that each second of ticks comes closer to starting on a whole second of the host's
    /// clock. Engines that share this clock end up waking together.
    /// </summary>
    public void Align()
    {
        long late = (_lastTickMicros - (Raft.Ticks * EngineOptions.TickMicros)) % SecondMicros;
        _lastTickMicros += Math.Min((SecondMicros - late) % SecondMicros, EngineOptions.TickMicros);
    }

    /// <summary>The time at which a future tick is due.</summary>
    public long MicrosOf(long tick) => _lastTickMicros + ((tick - Raft.Ticks) * EngineOptions.TickMicros);

    public void Advance(long nowMicros)
    {
        long due = Math.Max(0, (nowMicros - _lastTickMicros) / EngineOptions.TickMicros);
        _lastTickMicros += due * EngineOptions.TickMicros;
        long counted = Math.Min(due, _hasInput ? EngineOptions.MaxTicksWithinInputs - _ticksSinceInput : MaxTicksAtOnce);
        _ticksSinceInput += counted;
        Raft.Advance(counted, nowMicros);
        ResumedMicros = due > PauseTicks ? nowMicros : ResumedMicros;
        if (due > 2 * SecondMicros / EngineOptions.TickMicros)
        {
            // Timeouts may have passed during the pause, which therefore doesn't count as idle time.
            NoteActivity();
        }
    }

    /// <summary>
    /// A frame arrived from a peer. Until <see cref="EndInputs"/>, at most <see cref="EngineOptions.MaxTicksWithinInputs"/> ticks count.
    /// </summary>
    public void NoteInput(Peer from)
    {
        _ticksSinceInput = _hasInput ? _ticksSinceInput : 0;
        _hasInput = true;
        from.LastHeardMicros = Raft.Micros;
    }

    /// <summary>All pending inputs have been read.</summary>
    public void EndInputs() => _hasInput = false;
}
