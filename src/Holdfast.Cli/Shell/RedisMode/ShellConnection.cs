using System.Text.Json;
using Holdfast.Cli.Http;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Client.Connections;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Shell.RedisMode;

/// <summary>A Redis connection that always has a read in flight, so it notices when the node closes it between two commands.</summary>
internal sealed class ShellConnection : IAsyncDisposable
{
    private readonly RedisLink _link;
    private readonly CancellationTokenSource _closed = new();
    private Task<RedisReply> _next;

    private ShellConnection(RedisLink link)
    {
        _link = link;
        link.Input.Silence = Timeout.InfiniteTimeSpan;
        _next = link.ReadAsync(_closed.Token).AsTask();
    }

    public bool IsLost => _next.IsFaulted;

    public bool HasReply => _next.IsCompleted;

    /// <exception cref="IOException">No node could be reached.</exception>
    /// <exception cref="RedisErrorException">The login was refused.</exception>
    public static async Task<ShellConnection> OpenAsync(HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        if (options is { User: null, Secret: not null })
        {
            options = options with { User = await FindUserAsync(options, cancellationToken) };
        }

        return new ShellConnection(await RedisLink.OpenAsync(options, cancellationToken));
    }

    public Task SendAsync(byte[][] words, CancellationToken cancellationToken)
    {
        _link.Add([.. words.Select(word => (RedisWord)word)]);
        return _link.SendAsync(cancellationToken);
    }

    /// <exception cref="IOException">The connection was lost, or the node sent nothing within the timeout.</exception>
    public async Task<RedisReply> ReadAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        while (true)
        {
            long taken = _link.Input.Taken;
            try
            {
                RedisReply reply = await _next.WaitAsync(timeout, cancellationToken);
                _next = _link.ReadAsync(_closed.Token).AsTask();
                return reply;
            }
            catch (TimeoutException late) when (_link.Input.Taken == taken)
            {
                throw new IOException($"{_link.Name} did not reply within --timeout", late);
            }
            catch (TimeoutException)
            {
                // A large reply is still arriving.
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await ((Task)_next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _link.DisposeAsync();
        _closed.Dispose();
    }

    /// <summary>The owner of the secret, or null. HTTP accepts a secret alone, but AUTH would take it for the default user's.</summary>
    private static async Task<string?> FindUserAsync(HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        using HttpClient http = NodeHttp.Open(options);
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        bound.CancelAfter(options.Timeout);
        try
        {
            using HttpResponseMessage? response =
                await FirstNode.SendAsync(http, options, HttpMethod.Get, "/v1/session", [], new FailureLog(), bound.Token);
            if (response is not { IsSuccessStatusCode: true })
            {
                return null;
            }

            using JsonDocument session = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(bound.Token));
            return session.RootElement.TryGetProperty("user", out JsonElement user) ? user.GetString() : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
