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

    /// <summary>Progress counts for at most this long.</summary>
    public const long MaxMicros = 2_000_000;

    private readonly long _startMicros = services.NowMicros;
    private long _progressMicros = services.NowMicros;

    public bool IsCongested => isCongested;

    /// <summary>Whether the next round of the line may start. A single slow round must not delay the scripts behind it.</summary>
    public bool IsSlow => isCongested ? IsStuck : services.NowMicros - _startMicros >= SlowMicros;

    /// <summary>Whether the round should release the scripts that don't need what it waits for.</summary>
    public bool IsStuck => services.NowMicros - _progressMicros >= SlowMicros;

    /// <summary>Whether the round was still advancing after half of <see cref="SlowMicros"/>.</summary>
    public bool TookLong => _progressMicros - _startMicros >= SlowMicros / 2;

    /// <summary>The round has run, is committing, or is waiting for its turn.</summary>
    public void NoteProgress() => _progressMicros = Math.Min(services.NowMicros, _startMicros + MaxMicros);
}
