namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Whether anybody watches the cluster, or did so lately. Who was away for longer than changes are kept can't go on from them, so while nobody
/// watches, whole histories are memory for nothing.
/// </summary>
/// <param name="keptMs">How long changes are kept, in ms.</param>
internal sealed class WatchInterest(long keptMs)
{
    /// <summary>The bytes that are kept anyway, for each limit share: other nodes hear of a first watch only after it has begun.</summary>
    public const long UnwatchedBytes = 4 << 20;

    /// <summary>Nodes tell each other, and what they say grows older on its way: so little is no news.</summary>
    private const long NewsMicros = 5_000_000;

    private long? _lastMicros;
    private long _inDoubtUntilMicros = long.MinValue;

    /// <summary>Whether somebody watches, or did so lately.</summary>
    public bool IsWanted(long nowMicros) => _lastMicros is { } last && (nowMicros - last) / 1000 < keptMs;

    /// <summary>The most that a partition is to keep now, in bytes.</summary>
    public long KeptBytes(long nowMicros, int shares) =>
        IsWanted(nowMicros) || nowMicros < _inDoubtUntilMicros ? long.MaxValue : UnwatchedBytes * shares;

    /// <summary>How long ago somebody watched, in ms; the largest number when nobody did.</summary>
    public ulong AgoMs(long nowMicros) => _lastMicros is { } last ? (ulong)(nowMicros - last) / 1000 : ulong.MaxValue;

    /// <summary>The node starts again. A watch may have begun at another node meanwhile, which will say so in a moment.</summary>
    /// <param name="wasUnwatched">Whether nobody is known to have watched when it stopped.</param>
    /// <param name="nowMicros">The time.</param>
    public void Restarted(bool wasUnwatched, long nowMicros)
    {
        if (wasUnwatched)
        {
            _inDoubtUntilMicros = nowMicros + NewsMicros;
        }
        else
        {
            Watched(nowMicros);
        }
    }

    /// <summary>Somebody watches at this node.</summary>
    public void Watched(long nowMicros) => _lastMicros = nowMicros;

    /// <summary>Another node says that somebody watched, so long ago.</summary>
    public void Heard(ulong agoMs, long nowMicros)
    {
        if (agoMs >= (ulong)keptMs)
        {
            return;
        }

        long at = nowMicros - ((long)agoMs * 1000);
        if (_lastMicros is not { } last || at - last > NewsMicros)
        {
            _lastMicros = at;
        }
    }
}
