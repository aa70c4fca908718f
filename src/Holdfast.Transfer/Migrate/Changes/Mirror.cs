using Holdfast.Client;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Following;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Writes what happens in a cluster back to the Redis that it took over from.</summary>
internal sealed class Mirror(
    TimeProvider clock, IHoldfastClient client, HoldfastClientOptions options, RedisAddress server, ITransferProgress progress)
{
    /// <summary>How long a last effort takes at most before the program ends.</summary>
    private static readonly TimeSpan LastEffort = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FunctionInterval = TimeSpan.FromSeconds(2);

    private long? _functionsMirrored;
    private string? _functionError;
    private string? _indexError;

    /// <summary>Goes on until it is cancelled. Then it takes what was acknowledged up to there, so that clients can go back.</summary>
    /// <exception cref="TransferException">It can't; the message says why.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        Migration migration = await BeginAsync(cancellationToken);
        var run = new CopyLoop(clock, client, progress, stop => OpenAsync(migration, stop));
        try
        {
            await run.RunAsync(
                async (_, stop) =>
                {
                    bool isDue = _functionsMirrored is not { } last || clock.GetElapsedTime(last) >= FunctionInterval;
                    await (isDue ? MirrorDefinitionsAsync(migration, stop) : Task.CompletedTask);
                    return false;
                },
                cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await EndAsync(run, migration);
        }
    }

    private async Task<Migration> BeginAsync(CancellationToken cancellationToken)
    {
        Migration? migration = await client.GetAsync(Migration.Key, cancellationToken: cancellationToken) is { } stored ? Migration.Parse(stored.Value) : null;
        return migration is { State: MigrationState.Switched, Since: not null }
            ? migration
            : throw new TransferException(migration is null
                ? "this cluster has not taken over from another server: first run 'holdfast migrate follow'"
                : $"this cluster is still following {migration.From}: run 'holdfast migrate switch' first");
    }

    private async Task<ClusterCopy> OpenAsync(Migration migration, CancellationToken cancellationToken)
    {
        CopyTarget target = await CopyTarget.OpenAsync(await RedisLink.OpenAsync(server, options, cancellationToken), Migration.MirrorKey, cancellationToken);
        try
        {
            if (target.Record is not { } record || record.Since != migration.Since)
            {
                // If an earlier mirror's record was evicted, replaying the changes would apply them twice.
                var place = new CopyPosition(migration.Since!);
                if (target.Record is null && await target.ReadEvictionsAsync(cancellationToken) is { HasPolicy: true, Total: > 0 })
                {
                    place = place.Restart();
                    progress.Log($"{server} has evicted keys: comparing all keys first");
                }

                record = new Migration("a cluster of Holdfast", MigrationState.Following, place.ToString()) { Since = migration.Since };
                await target.BeginAsync(record, [], cancellationToken);
                progress.Log($"mirroring all changes since the switch to {server}");
            }

            var skipped = new MissingKeys();
            skipped.Load(migration.Missing);
            return new ClusterCopy(client, await RedisLink.OpenAsync(options, cancellationToken), target, record, clock)
            {
                KeepsOrphanDocuments = !migration.HasAllDocuments || migration.HasMoreMissing,
                SkippedKeys = skipped,
            };
        }
        catch
        {
            await target.DisposeAsync();
            throw;
        }
    }

    private async Task MirrorDefinitionsAsync(Migration migration, CancellationToken cancellationToken)
    {
        await using RedisLink from = await RedisLink.OpenAsync(options, cancellationToken);
        await using RedisLink to = await RedisLink.OpenAsync(server, options, cancellationToken);
        bool tookAll = migration.SkipReport?.Split(' ').Contains("FUNCTION") != true;
        string? error = await FunctionMirror.RunAsync(from, to, deletes: tookAll, cancellationToken);
        if (error is not null && error != _functionError)
        {
            progress.Log($"can't write the function libraries to {server}: {error}");
        }

        string? indexError = await IndexMirror.RunAsync(from, to, replaces: false, cancellationToken);
        if (indexError is not null && indexError != _indexError)
        {
            progress.Log($"can't create the search indexes on {server}: {indexError}");
        }

        (_functionError, _indexError, _functionsMirrored) = (error, indexError, clock.GetTimestamp());
    }

    private async Task EndAsync(CopyLoop run, Migration migration)
    {
        using var late = new CancellationTokenSource(LastEffort, clock);
        try
        {
            string end = await WatchPosition.AfterAcknowledgedAsync(client, late.Token);
            await run.RunAsync(
                async (copy, stop) =>
                {
                    await (copy.Has(end) ? MirrorDefinitionsAsync(migration, stop) : Task.CompletedTask);
                    return copy.Has(end);
                },
                late.Token);
            progress.Log(_functionError is null
                ? $"{server} has all writes that the cluster acknowledged"
                : throw new TransferException(
                    $"{server} has all keys, but not the cluster's function libraries: {_functionError}"));
        }
        catch (OperationCanceledException)
        {
            throw new TransferException($"{server} is missing some of the last changes: run the command again to finish");
        }
    }
}
