namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Decides when a round stops holding up other scripts. One that is only slow must stay together and keep its line. Otherwise ever more
/// and smaller rounds would contend for the same keys, until each call had a commit of its own (docs/adr/0056).
/// </summary>
/// <param name="services">The runner's services.</param>
/// <param name="isCongested">Whether the line's previous round <see cref="TookLong"/>.</param>
internal sealed class RoundTimer(ScriptServices services, bool isCongested)
{
    public const long SlowMicros = 250_000;

    /// <summary>The longest time for which a round holds a congested line.</summary>
    public const long MaxMicros = 2_000_000;

    private readonly long _startMicros = services.NowMicros;
    private long _activeMicros = services.NowMicros;
    private long _progressMicros = services.NowMicros;

    public bool IsCongested => isCongested;

    /// <summary>Whether the next round of the line may start. A single slow round must not delay the scripts behind it.</summary>
    public bool IsSlow => IsStuck || services.NowMicros - _startMicros >= (isCongested ? MaxMicros : SlowMicros);

    /// <summary>Whether the round should release the scripts that don't need what it waits for.</summary>
    public bool IsStuck => services.NowMicros - _progressMicros >= SlowMicros;

    /// <summary>Whether the round has lately been active for half of <see cref="SlowMicros"/> or more.</summary>
    public bool TookLong => _activeMicros - _startMicros >= SlowMicros / 2 && services.NowMicros - _activeMicros < MaxMicros;

    /// <summary>Called in each turn of the round. It makes progress when it runs, commits, or waits for older rounds.</summary>
    public void Advance(bool hasProgress) =>
        (_activeMicros, _progressMicros) = (services.NowMicros, hasProgress ? services.NowMicros : _progressMicros);
}
