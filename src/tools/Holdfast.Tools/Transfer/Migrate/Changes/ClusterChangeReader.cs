using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Client.Listing;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Some changes of a cluster.</summary>
/// <param name="Events">The changes and gaps.</param>
/// <param name="Token">Where the watch stands after them.</param>
internal readonly record struct ChangePage(IReadOnlyList<WatchEvent> Events, string Token)
{
    /// <summary>Whether it may end inside a transaction.</summary>
    public bool IsSplit { get; init; }
}

/// <summary>
/// Reads a cluster's changes from a position onward, in pages of whole transactions. The revisions of a snapshot split no transaction, so
/// it takes one whenever it has received a part of a transaction. Not thread-safe.
/// </summary>
internal sealed class ClusterChangeReader : IAsyncDisposable
{
    /// <summary>With a larger backlog, changes are released without waiting for the snapshot's revisions.</summary>
    private const long MaxBufferedBytes = 256 << 20;

    /// <summary>Each snapshot pauses the cluster's writers briefly.</summary>
    private static readonly TimeSpan SnapshotInterval = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _over = new();
    private readonly IHoldfastClient _client;
    private readonly IAsyncEnumerator<WatchEvent> _events;
    private readonly TimeProvider _clock;
    private readonly TargetSupport _target;
    private Task<bool>? _next;
    private WatchToken? _start;
    private ChangeBuffer? _buffer;
    private long? _lastSnapshot;

    public ClusterChangeReader(IHoldfastClient client, string token, TargetSupport target, TimeProvider clock)
    {
        (_client, _target, _clock) = (client, target, clock);
        var options = new WatchOptions { From = token, Whole = true, FieldExpiry = true };
        _events = client.WatchAsync(options, _over.Token).GetAsyncEnumerator(_over.Token);
    }

    /// <summary>The next changes, which may be none; null until the watch has begun.</summary>
    /// <param name="wait">How long to wait for a change.</param>
    /// <param name="keepsTransactions">False if the copy is incomplete anyway.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="HoldfastException">The cluster refuses the watch or a snapshot.</exception>
    public async Task<ChangePage?> TakeAsync(TimeSpan wait, bool keepsTransactions, CancellationToken cancellationToken)
    {
        if (_buffer is not { } buffer)
        {
            return await BeginAsync(wait, cancellationToken);
        }

        bool isOverfull = false;
        if (!buffer.HasReleased)
        {
            while (!buffer.HasPage && await ReceiveAsync(buffer.Add, buffer.Count == 0 ? wait : TimeSpan.Zero, cancellationToken))
            {
                wait = TimeSpan.Zero;
            }

            IReadOnlyList<ulong>? boundary = keepsTransactions && buffer.HasTransactions
                ? await FindBoundaryAsync(buffer, cancellationToken)
                : buffer.Received;
            isOverfull = boundary is null;
            buffer.Release(boundary ?? buffer.Received);
        }

        return PageOf(buffer.TakePage(out bool isSplit)) with { IsSplit = isSplit || isOverfull };
    }

    public Task<KeptMoment> TakeSnapshotAsync(CancellationToken cancellationToken) =>
        ((HoldfastClient)_client).TakeSnapshotAsync(cancellationToken);

    /// <summary>All remaining changes up to a snapshot; null if they don't fit into a page.</summary>
    public async Task<ChangePage?> TakeThroughAsync(KeptMoment snapshot, CancellationToken cancellationToken)
    {
        ChangeBuffer buffer = _buffer!;
        ulong[] revisions = await snapshot.RevisionsAsync(cancellationToken);
        if (!await ReceiveThroughAsync(revisions, () => buffer.FitsOnePage, cancellationToken) || !buffer.FitsOnePage)
        {
            return null;
        }

        buffer.Release(revisions);
        List<WatchEvent> events = [];
        while (buffer.HasReleased)
        {
            events.AddRange(buffer.TakePage(out _));
        }

        return PageOf(events);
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

    /// <summary>After a recovery, a watch begins with a gap for each partition, and at other revisions than those of its token.</summary>
    private async Task<ChangePage?> BeginAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        List<WatchEvent> events = [];
        if (!await ReceiveAsync(events.Add, wait, cancellationToken) || !WatchToken.TryParse(events[^1].Token, out _start))
        {
            return null;
        }

        long maxBytes = Math.Min(_target.MaxTransactionBytes, MaxBufferedBytes);
        _buffer = new ChangeBuffer(CopyPosition.PositionsOf(events[^1].Token!), _target.MaxChanges, maxBytes);
        return PageOf(events[..^1]);
    }

    private ChangePage PageOf(List<WatchEvent> events) => new(
        events, new WatchToken(_start!.Cluster, _start.Epoch, [.. _buffer!.Taken.Select(static taken => new Revision(taken))]).ToString());

    /// <summary>The revisions to release; zeros if some partition's changes haven't arrived yet, null if they don't fit.</summary>
    private async Task<IReadOnlyList<ulong>?> FindBoundaryAsync(ChangeBuffer buffer, CancellationToken cancellationToken)
    {
        if (_lastSnapshot is { } last && SnapshotInterval - _clock.GetElapsedTime(last) is { Ticks: > 0 } rest)
        {
            await Task.Delay(rest, _clock, cancellationToken);
        }

        _lastSnapshot = _clock.GetTimestamp();
        ulong[] revisions;
        await using (KeptMoment snapshot = await TakeSnapshotAsync(cancellationToken))
        {
            // An old node doesn't report its revision.
            revisions = await snapshot.RevisionsAsync(cancellationToken);
            revisions = [.. revisions.Select((revision, partition) => Math.Max(revision, buffer.Received.ElementAtOrDefault(partition)))];
        }

        return await ReceiveThroughAsync(revisions, () => buffer.MemoryBytes < MaxBufferedBytes, cancellationToken) ? revisions
            : buffer.MemoryBytes < MaxBufferedBytes ? new ulong[revisions.Length]
            : null;
    }

    private async Task<bool> ReceiveThroughAsync(ulong[] revisions, Func<bool> hasRoom, CancellationToken cancellationToken)
    {
        while (!_buffer!.HasReceived(revisions))
        {
            if (!hasRoom() || !await ReceiveAsync(_buffer.Add, MaxSilence, cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Receives the events up to the next progress event; false if none came in time.</summary>
    private async Task<bool> ReceiveAsync(Action<WatchEvent> add, TimeSpan wait, CancellationToken cancellationToken)
    {
        _next ??= _events.MoveNextAsync().AsTask();
        if (!_next.IsCompleted
            && (wait == TimeSpan.Zero || await Task.WhenAny(_next, Task.Delay(wait, _clock, cancellationToken)) != _next))
        {
            return false;
        }

        while (true)
        {
            await (_next ??= _events.MoveNextAsync().AsTask()).WaitAsync(cancellationToken);
            _next = null;
            add(_events.Current);
            if (_events.Current.Kind == WatchEventKind.Progress)
            {
                return true;
            }
        }
    }
}
