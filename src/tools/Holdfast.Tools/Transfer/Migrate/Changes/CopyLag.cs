using Holdfast.Client;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>How far a copy is behind its cluster, which is asked now and then for where its changes end. Not thread-safe.</summary>
internal sealed class CopyLag(IHoldfastClient client, TimeProvider clock)
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    // What the copy has not reached, the oldest first.
    private readonly Queue<(long Asked, string End)> _ends = new();
    private Task<string>? _asking;
    private long _asked;

    /// <summary>The time since the cluster had something that the copy has not; zero as far as is known when it has all.</summary>
    public async ValueTask<TimeSpan> OfAsync(ClusterCopy copy, CancellationToken cancellationToken)
    {
        if (_asking is { IsCompleted: true })
        {
            Task<string> asked = _asking;
            _asking = null;
            try
            {
                _ends.Enqueue((_asked, await asked));
            }
            catch (HoldfastException)
            {
                // It is asked again soon.
            }
        }

        if (_asking is null && (_asked == 0 || clock.GetElapsedTime(_asked) >= Pace))
        {
            _asked = clock.GetTimestamp();
            _asking = WatchPosition.NowAsync(client, cancellationToken);
        }

        while (_ends.TryPeek(out (long Asked, string End) oldest) && copy.Has(oldest.End))
        {
            _ends.Dequeue();
        }

        return _ends.TryPeek(out (long Asked, string End) first) ? clock.GetElapsedTime(first.Asked) : TimeSpan.Zero;
    }
}
