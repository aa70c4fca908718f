using Holdfast.Client;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Some changes of a cluster.</summary>
/// <param name="Events">They, without what only says how far the watch is.</param>
/// <param name="Token">Where the watch stands after them; null when nothing came.</param>
internal readonly record struct ChangePage(IReadOnlyList<WatchEvent> Events, string? Token);

/// <summary>Reads a cluster's changes from a position onward, in batches of whatever has arrived. Not thread-safe.</summary>
internal sealed class ClusterChangeReader : IAsyncDisposable
{
    private const int MostEvents = 500;
    private const int MostBytes = 2 << 20;

    private readonly CancellationTokenSource _over = new();
    private readonly IAsyncEnumerator<WatchEvent> _events;
    private readonly TimeProvider _clock;
    private Task<bool>? _next;

    public ClusterChangeReader(IHoldfastClient client, string token, TimeProvider clock)
    {
        _clock = clock;
        var options = new WatchOptions { From = token, Whole = true, FieldExpiry = true };
        _events = client.WatchAsync(options, _over.Token).GetAsyncEnumerator(_over.Token);
    }

    /// <summary>The next changes; none when there were none for a while.</summary>
    /// <exception cref="HoldfastException">The cluster refuses to tell them.</exception>
    public async Task<ChangePage> TakeAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        var events = new List<WatchEvent>();
        string? token = null;
        bool isPartial = false;
        for (long bytes = 0; isPartial || (events.Count < MostEvents && bytes < MostBytes);)
        {
            _next ??= _events.MoveNextAsync().AsTask();
            if (!isPartial && !_next.IsCompleted)
            {
                if (token is not null || patience == TimeSpan.Zero || await Task.WhenAny(_next, Task.Delay(patience, _clock, cancellationToken)) != _next)
                {
                    break;
                }
            }

            await _next.WaitAsync(cancellationToken);
            _next = null;
            WatchEvent told = _events.Current;
            if (told.Kind != WatchEventKind.Progress)
            {
                events.Add(told);
                bytes += told.Key.Length + told.Value.Length + told.Log.Length;
            }

            // Of many partitions not every event says where the watch stands: then it goes on to one that does.
            token = told.Token;
            isPartial = token is null;
        }

        return new ChangePage(events, token);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _over.CancelAsync();
        if (_next is { } next)
        {
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _events.DisposeAsync();
        _over.Dispose();
    }
}
