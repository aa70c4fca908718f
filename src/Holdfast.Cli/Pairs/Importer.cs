using System.Runtime.ExceptionServices;
using Holdfast.Api;
using Holdfast.Cli.Input;
using Holdfast.Client;

namespace Holdfast.Cli.Pairs;

/// <summary>Puts pairs, many at a time. Stops at the first that fails, once those on their way are answered.</summary>
internal sealed class Importer(IHoldfastClient client, TimeSpan retryFor, TimeProvider clock)
{
    /// <summary>Enough to fill the batches of every partition; more only waits longer.</summary>
    private const int PairsInFlight = 512;

    private const long BytesInFlight = 32 * 1024 * 1024;

    /// <summary>A put of the same pair is harmless, so a pair whose outcome is unknown is sent again.</summary>
    private readonly WriteOptions _options = new() { Timeout = retryFor, RetryUnknown = true };

    private readonly PairWindow _window = new(PairsInFlight, BytesInFlight);
    private readonly Lock _lock = new();
    private (long Line, Exception Failure)? _first;
    private long _acknowledged;

    /// <summary>The pairs that the cluster has acknowledged; a collection in parts counts once.</summary>
    public long Acknowledged => Volatile.Read(ref _acknowledged);

    /// <summary>Once the import has ended: the line before which every pair is acknowledged.</summary>
    public long Reached { get; private set; } = 1;

    /// <summary>Puts all pairs.</summary>
    /// <param name="pairs">The pairs, in the order of their lines.</param>
    /// <param name="progress">Called with the number acknowledged, now and then.</param>
    /// <param name="cancellationToken">Ends the import; what is on its way may still take effect.</param>
    /// <exception cref="BadLineException">A line is no pair.</exception>
    /// <exception cref="HoldfastException">The cluster refused the pair on the line <see cref="Reached"/>.</exception>
    public async Task RunAsync(IAsyncEnumerable<Pair> pairs, Action<long> progress, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (Pair pair in pairs.WithCancellation(cancellationToken))
            {
                Reached = pair.Line;
                await _window.EnterAsync(pair, cancellationToken);
                if (HasFailed)
                {
                    _window.Leave(pair);
                    break;
                }

                _ = PutAsync(pair, cancellationToken);
                progress(Acknowledged);
            }
        }
        catch (BadLineException exception)
        {
            Fail(exception.Line, exception);
        }
        finally
        {
            await _window.EmptyAsync();
            Reached = _first?.Line ?? Reached;
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (_first is var (_, failure))
        {
            // With where it happened: what is no answer of the cluster is a fault of this program.
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private bool HasFailed
    {
        get
        {
            lock (_lock)
            {
                return _first is not null;
            }
        }
    }

    private void Fail(long line, Exception failure)
    {
        lock (_lock)
        {
            _first = _first is { } first && first.Line < line ? first : (line, failure);
        }
    }

    /// <summary>Never throws: a failure is kept for the end.</summary>
    private async Task PutAsync(Pair pair, CancellationToken cancellationToken)
    {
        try
        {
            TimeSpan? timeToLive = pair.DeadlineMs == 0 ? pair.TimeToLive : TimeSpan.FromMilliseconds(Math.Max(1, pair.DeadlineMs - clock.GetUtcNow().ToUnixTimeMilliseconds()));
            if (pair.Type == KeyType.String)
            {
                WriteOptions options = timeToLive is null ? _options : _options with { TimeToLive = timeToLive };
                await client.PutAsync(pair.Key, pair.Value, options, cancellationToken);
            }
            else
            {
                await client.BatchAsync(Batch.Build(pair.Key, pair.Value, timeToLive), new WriteOptions { Timeout = retryFor }, cancellationToken);
            }

            // An import that is resumed within a collection counts it, too.
            Interlocked.Add(ref _acknowledged, pair.IsLaterPart && Acknowledged > 0 ? 0 : 1);
        }
        catch (Exception exception)
        {
            Fail(pair.Line, exception);
        }
        finally
        {
            _window.Leave(pair);
        }
    }
}
