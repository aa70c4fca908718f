namespace Holdfast.Transfer.Migrate;

/// <summary>Delays between attempts that double from a second up to a limit.</summary>
internal sealed class Backoff(TimeSpan max)
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(1);

    private TimeSpan _next = First;

    /// <summary>The delay after another failure.</summary>
    public TimeSpan Next()
    {
        TimeSpan delay = _next;
        _next = _next * 2 < max ? _next * 2 : max;
        return delay;
    }

    public void Reset() => _next = First;
}
