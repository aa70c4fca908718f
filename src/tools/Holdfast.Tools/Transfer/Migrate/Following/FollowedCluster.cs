using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>Somebody else has changed the record of the migration.</summary>
/// <param name="record">What it is now; null when it is gone.</param>
internal sealed class MigrationChangedException(Migration? record) : Exception("another process changed the migration record")
{
    public Migration? Record => record;
}

/// <summary>
/// The cluster that takes over. Commands are applied in transactions, each with the place up to which it has the other server's changes, so that
/// each change takes effect once, whatever is lost on the way, and the cluster always shows a moment that the other server had.
/// </summary>
internal sealed class FollowedCluster(HoldfastClientOptions options, TimeProvider clock) : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private RedisLink? _link;
    private byte[]? _watched;
    private bool _isWatching;

    /// <summary>Why the cluster takes nothing at the moment; null while it does.</summary>
    public string? Trouble { get; private set; }

    /// <summary>The error of the last transaction that was refused.</summary>
    public string Refusal { get; private set; } = "";

    /// <summary>Whether this follower has written the record, and so has taken the migration over from any earlier follower.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>The record as it is now, which the next <see cref="ApplyAsync"/> expects.</summary>
    /// <exception cref="IOException">No node could be reached.</exception>
    public async Task<Migration?> ReadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            _link ??= await RedisLink.OpenAsync(options, cancellationToken);
            try
            {
                _link.Add("UNWATCH");
                AddWatch(_link);
                await _link.SendAsync(cancellationToken);
                await _link.ReadAsync(cancellationToken);
                await ReadWatchedAsync(_link, cancellationToken);
                return _watched is null ? null : Migration.Parse(_watched);
            }
            catch (IOException lost)
            {
                await WaitAsync(lost, cancellationToken);
            }
        }
    }

    /// <summary>Applies commands as one change, and with them the new record; it waits for as long as the cluster takes nothing.</summary>
    /// <exception cref="MigrationChangedException">Somebody has changed the record; nothing was applied.</exception>
    public async Task<ReplayOutcome> ApplyAsync(IReadOnlyList<ReplayCommand> commands, Migration next, CancellationToken cancellationToken)
    {
        byte[] record = next.ToBytes();
        byte[]? before = _watched;
        while (true)
        {
            try
            {
                if (_link is null || !_isWatching)
                {
                    await ReadAsync(cancellationToken);
                    if (_watched.AsSpan().SequenceEqual(record))
                    {
                        HasWritten = true;
                        return new ReplayOutcome([]);
                    }
                }

                if (!_watched.AsSpan().SequenceEqual(before))
                {
                    throw new MigrationChangedException(_watched is null ? null : Migration.Parse(_watched));
                }

                ReplayOutcome outcome = await TryApplyAsync(_link!, commands, record, cancellationToken);
                Trouble = null;
                HasWritten |= _watched.AsSpan().SequenceEqual(record);
                if (outcome.Replies is null || _watched.AsSpan().SequenceEqual(record))
                {
                    return outcome;
                }
            }
            catch (Exception failure) when (failure is IOException or RedisErrorException)
            {
                // It may have been applied: the record tells.
                await WaitAsync(failure, cancellationToken);
            }
        }
    }

    /// <summary>Runs commands outside a transaction, at least once; it waits for as long as the cluster takes nothing.</summary>
    public async Task<IReadOnlyList<RedisReply>> CallAsync(
        int database, IReadOnlyList<byte[][]> commands, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                _link ??= await RedisLink.OpenAsync(options, cancellationToken);
                IReadOnlyList<RedisReply> replies = await _link.CallInAsync(database, commands, cancellationToken);
                replies.FirstOrDefault(IsPassing)?.OrThrow();
                Trouble = null;
                return replies;
            }
            catch (Exception failure) when (failure is IOException or RedisErrorException)
            {
                await WaitAsync(failure, cancellationToken);
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_link is { } link)
        {
            (_link, _isWatching) = (null, false);
            await link.DisposeAsync();
        }
    }

    private async Task WaitAsync(Exception failure, CancellationToken cancellationToken)
    {
        Trouble = failure.Message;
        await DisposeAsync();
        await Task.Delay(Pause, clock, cancellationToken);
    }

    private async Task<ReplayOutcome> TryApplyAsync(
        RedisLink link, IReadOnlyList<ReplayCommand> commands, byte[] record, CancellationToken cancellationToken)
    {
        if (await RequiredKeys.WatchAsync(link, commands, cancellationToken) is [_, ..] absent)
        {
            return new ReplayOutcome(null) { Absent = absent };
        }

        var transaction = new RedisTransaction(link);
        foreach (ReplayCommand command in commands)
        {
            command.AddTo(transaction);
        }

        transaction.Add(0, ["SET", Migration.Key, record]);
        transaction.End();
        AddWatch(link);
        await link.SendAsync(cancellationToken);
        TransactionOutcome outcome = await transaction.ReadAsync(cancellationToken);
        await ReadWatchedAsync(link, cancellationToken);
        if ((outcome.Refused?.Error ?? outcome.Exec) is not { IsError: true } error)
        {
            return new ReplayOutcome(outcome.Replies);
        }

        // The record alone is refused only for a time.
        Refusal = IsPassing(error) || commands.Count == 0 ? throw new RedisErrorException(error.Text!) : error.Text!;
        return new ReplayOutcome(null, outcome.Refused is var (index, _) && index < commands.Count ? index : commands.Count / 2);
    }

    /// <summary>Whether it may be tried again: what clients of Redis do by themselves, and what the record tells the end of.</summary>
    private static bool IsPassing(RedisReply reply) =>
        reply.IsError && (reply.Text!.Contains("disk-full", StringComparison.Ordinal)
            || new RedisErrorException(reply.Text).Code is "LOADING" or "TRYAGAIN" or "CLUSTERDOWN" or "OOM" or "UNKNOWN" or "EXECABORT");

    private static void AddWatch(RedisLink link)
    {
        link.Add("WATCH", Migration.Key);
        link.Add("GET", Migration.Key);
    }

    private async Task ReadWatchedAsync(RedisLink link, CancellationToken cancellationToken)
    {
        (await link.ReadAsync(cancellationToken)).OrThrow();
        _watched = (await link.ReadAsync(cancellationToken)).OrThrow().Bytes;
        _isWatching = true;
    }
}
