namespace Holdfast.Backup.Taking;

/// <summary>Long work beside a node's own: it rests for as long as it works. One caller.</summary>
internal sealed class Stints(TimeProvider clock)
{
    private static readonly TimeSpan Length = TimeSpan.FromMilliseconds(20);

    private long _began = clock.GetTimestamp();

    /// <summary>Rests, once it is time to.</summary>
    public async ValueTask RestAsync(CancellationToken cancellation)
    {
        TimeSpan worked = clock.GetElapsedTime(_began);
        if (worked >= Length)
        {
            await Task.Delay(worked, clock, cancellation);
            _began = clock.GetTimestamp();
        }
    }
}
