namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Keeps many expensive programs from adding up to one long stall: once those of a tick have cost enough, the rest wait while the engine
/// serves its other clients and its peers.
/// </summary>
internal sealed class ProgramPace
{
    /// <summary>In estimated nanoseconds.</summary>
    private const long MaxCostPerTick = 200_000_000;

    /// <summary>Enough for several rounds of commits.</summary>
    private const long PauseMicros = 50_000;

    /// <summary>Lets fewer interrupted runs share a tick: a flood of runaway scripts would fill every tick with them.</summary>
    private const int InterruptedWeight = 5;

    private long _cost;
    private long? _resumeMicros;

    /// <summary>Whether another program may run now.</summary>
    public bool HasRoom => _cost < MaxCostPerTick;

    /// <summary>A run has cost so much.</summary>
    public void Add(long cost, bool isInterrupted) => _cost += isInterrupted ? cost * InterruptedWeight : cost;

    /// <summary>Time has passed. The pause is counted from the first tick after the expensive runs.</summary>
    public void Tick(long nowMicros)
    {
        if (HasRoom || nowMicros >= (_resumeMicros ??= nowMicros + PauseMicros))
        {
            (_cost, _resumeMicros) = (0, null);
        }
    }
}
