namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// Pauses a kind of work after it has made a turn slow. Other requests take several turns, so one quick turn wouldn't let them finish.
/// </summary>
internal struct TurnRest
{
    private const long SlowTurnMicros = 30_000;
    private const long MaxRestMicros = 50_000;

    private long _turnMicros;
    private long _resumeMicros;

    public readonly bool IsResting => _turnMicros < _resumeMicros;

    /// <summary>Starts a turn.</summary>
    /// <param name="nowMicros">The engine's time.</param>
    /// <param name="wasBusy">Whether the last turn did this work and has more pending. The engine then hasn't slept since.</param>
    public void BeginTurn(long nowMicros, bool wasBusy)
    {
        long tookMicros = wasBusy ? nowMicros - _turnMicros : 0;
        _resumeMicros = tookMicros < SlowTurnMicros ? _resumeMicros : nowMicros + Math.Min(tookMicros / 2, MaxRestMicros);
        _turnMicros = nowMicros;
    }
}
