namespace Holdfast.Client.Connections;

/// <summary>
/// A connection per endpoint. All calls use the endpoint that last proved good, so that they share its batches, and all move on to
/// the next when it fails. Thread-safe.
/// </summary>
internal sealed class ConnectionPool(HoldfastClientOptions options) : IAsyncDisposable
{
    private readonly EndpointSlot[] _slots = [.. options.Endpoints.Distinct().Select(endpoint => new EndpointSlot(endpoint, options))];

    private int _current;

    /// <summary>The connection to the current endpoint; null when there is none yet.</summary>
    public ServerConnection? Open => _slots[Volatile.Read(ref _current)].Open;

    /// <summary>
    /// A connection to the current endpoint, or to another when that one doesn't take it at once; null when none does in time, and then
    /// <paramref name="failures"/> says of each endpoint why.
    /// </summary>
    public async Task<ServerConnection?> ConnectAsync(FailureLog failures, TimeSpan patience, CancellationToken cancellationToken)
    {
        int first = Volatile.Read(ref _current);
        failures.IsLate = false;
        failures.Refusal = null;
        using var late = new CancellationTokenSource(patience, options.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            EndpointSlot[] order = [.. _slots[first..], .. _slots[..first]];
            ServerConnection? connection = await Race.FirstAsync(
                order, slot => TryAsync(slot, failures), options.HeadStart, options.Clock, either.Token).ConfigureAwait(false);
            if (connection is not null)
            {
                int good = Array.FindIndex(_slots, slot => slot.Endpoint == connection.Endpoint);
                Interlocked.CompareExchange(ref _current, good, first);
            }

            return connection;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Later calls go elsewhere, if there is elsewhere: <paramref name="endpoint"/> did not serve one.</summary>
    public void Leave(Endpoint endpoint)
    {
        int current = Volatile.Read(ref _current);
        if (_slots[current].Endpoint == endpoint)
        {
            Interlocked.CompareExchange(ref _current, (current + 1) % _slots.Length, current);
        }
    }

    private static async Task<ServerConnection?> TryAsync(EndpointSlot slot, FailureLog failures)
    {
        failures.Begin(slot.Endpoint);
        Connected connected = await slot.ConnectAsync().ConfigureAwait(false);
        if (connected.Connection is null)
        {
            if (connected.Failure is { } failure)
            {
                failures.Note(slot.Endpoint, failure);
            }
            else
            {
                failures.Note(slot.Endpoint, connected.Reason);
            }

            failures.IsLate |= connected.IsLate;
            failures.Refusal = connected.Refusal ?? failures.Refusal;
        }

        return connected.Connection;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (EndpointSlot slot in _slots)
        {
            await slot.DisposeAsync().ConfigureAwait(false);
        }
    }
}
