using System.Net.Sockets;
using Holdfast.Api;

namespace Holdfast.Client.Connections;

/// <summary>One endpoint and the connection to it, made when first needed and again after a loss. Thread-safe.</summary>
internal sealed class EndpointSlot(Endpoint endpoint, HoldfastClientOptions options) : IAsyncDisposable
{
    /// <summary>A login that was refused for good isn't tried again for this long, however many calls want a connection.</summary>
    private static readonly TimeSpan RefusalPause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _closing = new();
    private Task<Connected>? _connecting;
    private ServerConnection? _connection;
    private long? _refusedAt;
    private bool _disposed;

    /// <summary>Where it leads.</summary>
    public Endpoint Endpoint => endpoint;

    /// <summary>The connection, if there is one that calls may be made on.</summary>
    public ServerConnection? Open => Volatile.Read(ref _connection) is { IsOpen: true } connection ? connection : null;

    /// <summary>The connection, or why there is none. Those who ask during one attempt to connect share its result.</summary>
    public Task<Connected> ConnectAsync()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, typeof(HoldfastClient));
            if (_connecting is null || (_connecting.IsCompleted && _connection is not { IsOpen: true } && !IsRefused))
            {
                _connection = null;
                _refusedAt = null;
                _connecting = TryConnectAsync();
            }

            return _connecting;
        }
    }

    private bool IsRefused => _refusedAt is { } then && options.Clock.GetElapsedTime(then) < RefusalPause;

    private async Task<Connected> TryConnectAsync()
    {
        using var timeout = new CancellationTokenSource(options.ConnectPatience, options.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _closing.Token);
        try
        {
            ServerConnection connection = await ServerConnection.ConnectAsync(endpoint, options, either.Token).ConfigureAwait(false);
            await LogInAsync(connection).ConfigureAwait(false);
            lock (_lock)
            {
                _connection = connection;
            }

            return new Connected(connection, string.Empty);
        }
        catch (LoginException exception)
        {
            lock (_lock)
            {
                _refusedAt = exception.Refusal.Code.Row().IsPassing ? null : options.Clock.GetTimestamp();
            }

            return new Connected(null, exception.Message) { Refusal = exception.Refusal };
        }
        catch (Exception exception) when (exception is SocketException or IOException)
        {
            return new Connected(null, exception.Message) { Failure = exception };
        }
        catch (OperationCanceledException)
        {
            return new Connected(null, $"no connection within {options.ConnectPatience.TotalMilliseconds:0} ms", IsLate: true);
        }
    }

    private async Task LogInAsync(ServerConnection connection)
    {
        try
        {
            await Credentials.LogInAsync(connection, options, _closing.Token).ConfigureAwait(false);
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task<Connected>? last;
        lock (_lock)
        {
            if (_disposed)
            {
                return;
            }

            _disposed = true;
            last = _connecting;
        }

        await _closing.CancelAsync().ConfigureAwait(false);
        if (last is not null && (await last.ConfigureAwait(false)).Connection is { } connection)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }

        _closing.Dispose();
    }
}

/// <summary>How connecting ended.</summary>
/// <param name="Connection">The connection; null when there is none.</param>
/// <param name="Reason">Why there is none.</param>
/// <param name="IsLate">Whether there is none yet, and nothing that says that there won't be.</param>
internal readonly record struct Connected(ServerConnection? Connection, string Reason, bool IsLate = false)
{
    /// <summary>What the node said when it refused the login.</summary>
    public Fault? Refusal { get; init; }

    /// <summary>The socket or TLS error, if there was one.</summary>
    public Exception? Failure { get; init; }
}
