using Holdfast.Cli.Http;
using Holdfast.Client;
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
        options = await SecretOwner.AddToAsync(options, cancellationToken);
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
}
