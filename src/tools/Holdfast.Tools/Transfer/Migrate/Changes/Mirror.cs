using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate.Following;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Writes what happens in a cluster back to the Redis that it took over from.</summary>
internal sealed class Mirror(
    TimeProvider clock, ClusterInventory cluster, HoldfastClientOptions options, RedisAddress server, ITransferProgress progress)
{
    /// <summary>How long a last effort takes at most before the program ends.</summary>
    private static readonly TimeSpan LastEffort = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FunctionInterval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<byte[], byte[]> _aliases = new(BytesComparer.Instance);
    private long? _functionsMirrored;
    private string? _functionError;
    private string? _indexError;
    private string[] _omitted = [];
    private WriteFence? _fence;
    private bool _hasForeignWrites;

    private string HowToLift => (_fence is null ? "reset its min-replicas-to-write" : $"run '{_fence.LiftCommand}' there")
        + ", and correct that setting if its configuration file has it";

    private string ForeignWrites =>
        $"{server} may have accepted writes from other clients, which the cluster lacks ('holdfast migrate compare' lists the differences)";

    /// <summary>Goes on until it is cancelled. Then it takes what was acknowledged up to there, so that clients can go back.</summary>
    /// <param name="losses">Takes what the server lacks at the end.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="TransferException">It can't; the message says why.</exception>
    public async Task RunAsync(Losses losses, CancellationToken cancellationToken)
    {
        Migration migration = await BeginAsync(cancellationToken);
        var run = new CopyLoop(clock, cluster.Client, progress, stop => OpenAsync(migration, stop));
        try
        {
            await run.RunAsync(
                async (copy, stop) =>
                {
                    LogOmissions(copy);
                    bool isDue = _functionsMirrored is not { } last || clock.GetElapsedTime(last) >= FunctionInterval;
                    await (isDue ? MirrorDefinitionsAsync(migration, stop) : Task.CompletedTask);
                    await RecordForeignWritesAsync(copy, stop);
                    return false;
                },
                cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await EndAsync(run, migration);
            AddTo(losses, run);
            await AddKeyspacesAsync(losses);
            progress.Log(losses is { Refusal: null, AcceptedSummary: null }
                ? $"{server} has all writes that the cluster acknowledged"
                : $"{server} has the writes that the cluster acknowledged, with the following exceptions");
        }
    }

    private void LogOmissions(ClusterCopy copy)
    {
        foreach (string line in copy.Omissions.Lines.Except(_omitted))
        {
            progress.Log($"can't mirror {line}");
        }

        _omitted = [.. copy.Omissions.Lines];
    }

    private async Task RecordForeignWritesAsync(ClusterCopy copy, CancellationToken cancellationToken)
    {
        if (_hasForeignWrites && !copy.Record.HasForeignWrites)
        {
            progress.Log(ForeignWrites);
            await copy.SetAsync(static record => record with { HasForeignWrites = true }, cancellationToken);
        }
    }

    private void AddTo(Losses losses, CopyLoop run)
    {
        if (run.HasSplit)
        {
            losses.Add(
                InventoryItem.Transactions,
                $"a transaction, flush or backlog was too large for one write, so readers of {server} may have seen a part of it "
                + "before the rest arrived");
        }

        if (_hasForeignWrites)
        {
            losses.Add(InventoryItem.Keys, ForeignWrites);
        }

        foreach (string line in _omitted)
        {
            bool isDeadline = line.StartsWith(TargetSupport.FieldDeadlines, StringComparison.Ordinal);
            losses.Add(isDeadline ? InventoryItem.Deadlines : InventoryItem.Keys, $"can't mirror {line}");
        }

        if (_functionError is not null)
        {
            losses.Add(InventoryItem.Functions, $"can't mirror the function libraries: {_functionError}");
        }

        if (_indexError is not null)
        {
            losses.Add(InventoryItem.Indexes, $"can't mirror the search indexes: {_indexError}");
        }
    }

    private async Task AddKeyspacesAsync(Losses losses)
    {
        async Task AddAsync()
        {
            foreach (InventoryRecord keyspace in await cluster.ListAsync(InventoryItem.Etcd, CancellationToken.None))
            {
                if ((await cluster.MeasureKeyspaceAsync(keyspace.Name, CancellationToken.None)).Result.IsInUse)
                {
                    losses.Add(InventoryItem.Etcd, $"can't mirror {keyspace}");
                }
            }
        }

        if (await InventorySource.TryAsync(AddAsync) is { } error)
        {
            losses.Add(InventoryItem.Etcd, $"can't check for etcd keyspaces: {error}");
        }
    }

    private async Task<Migration> BeginAsync(CancellationToken cancellationToken)
    {
        Migration? migration = await Migration.ReadAsync(cluster.Client, cancellationToken);
        return migration is { State: MigrationState.Switched, Since: not null }
            ? migration
            : throw new TransferException(migration is null
                ? "this cluster has not taken over from another server: first run 'holdfast migrate follow'"
                : $"this cluster is still following {migration.From}: run 'holdfast migrate switch' first");
    }

    private async Task<ClusterCopy> OpenAsync(Migration migration, CancellationToken cancellationToken)
    {
        RedisLink link = await RedisLink.OpenAsync(server, options, cancellationToken);
        CopyTarget target = await CopyTarget.OpenAsync(link, cancellationToken);
        try
        {
            Migration? found = target.Record?.Since == migration.Since ? target.Record : null;
            _hasForeignWrites |= found?.HasForeignWrites == true;
            if (migration.IsFenced && target.Support.IsRedis != false)
            {
                _fence = target.Fence = await RaiseFenceAsync(link, target.Support, found, cancellationToken);
            }

            Migration record = found ?? await StartAsync(target, migration, cancellationToken);
            var skipped = new MissingKeys();
            skipped.Load(migration.Missing);
            return new ClusterCopy(cluster.Client, await RedisLink.OpenAsync(options, cancellationToken), target, record, clock)
            {
                HasCopiedAll = type => migration is { HasMoreMissing: false, WasSourceLost: false } && !_hasForeignWrites
                    && (type != KeyType.Json || migration.HasAllDocuments || HoldfastAddress.Is(migration.From)),
                SkippedKeys = skipped,
            };
        }
        catch
        {
            await target.DisposeAsync();
            throw;
        }
    }

    /// <summary>A restart of the server, or the end of an earlier mirror, may have lifted the fence.</summary>
    private async Task<WriteFence?> RaiseFenceAsync(
        RedisLink link, TargetSupport support, Migration? record, CancellationToken cancellationToken)
    {
        // Before the fence, so that a user without the rights for it changes nothing.
        await WriteCounter.CountAsync(link, cancellationToken);
        if (await WriteFence.RaiseAsync(link, cancellationToken) is not { } fence)
        {
            return null;
        }

        (fence.IsBeforeRedis7, fence.OnForeignWrite) = (support.Features.IsBeforeRedis7, () => _hasForeignWrites = true);
        if (fence.WasDown)
        {
            // A restart resets the count.
            long writes = await WriteCounter.CountAsync(link, cancellationToken);
            _hasForeignWrites |= writes > 0 && writes != record?.WritesAtLift;
            await WriteFence.SaveAsync(link, cancellationToken);
        }

        return fence;
    }

    /// <summary>Writes the first record. The changes since the switch suffice only if the server has the data of that time.</summary>
    private async Task<Migration> StartAsync(CopyTarget target, Migration migration, CancellationToken cancellationToken)
    {
        // If an earlier mirror's record was evicted, replaying the changes would apply them twice.
        string? doubt = migration.RunId is { } atSwitch && target.Support.RunId is { } now && now != atSwitch
            ? "has restarted since the switch, or is another server"
            : migration.IsSinceLate ? "may lack the first writes after the switch"
            : target.Record is null && await target.ReadEvictionsAsync(cancellationToken) is { HasPolicy: true, Total: > 0 }
                ? "has evicted keys"
                : null;
        var place = new CopyPosition(migration.Since!);
        if (doubt is not null)
        {
            place = place.Restart();
            progress.Log($"{server} {doubt}: comparing all keys first");
        }

        var record = new Migration("a cluster of Holdfast", MigrationState.Following, place.ToString()) { Since = migration.Since };
        await target.BeginAsync(record, cancellationToken);
        progress.Log($"mirroring all changes since the switch to {server}");
        return record;
    }

    /// <summary>Lets the next mirror find out whether anything was written while the fence was down.</summary>
    private async Task RecordWriteCountAsync(ClusterCopy copy, CancellationToken cancellationToken)
    {
        await using RedisLink link = await RedisLink.OpenAsync(server, options, cancellationToken);

        // Storing the record is one more write.
        long writes = await WriteCounter.CountAsync(link, cancellationToken) + 1;
        await copy.SetAsync(record => record with { WritesAtLift = writes }, cancellationToken);
    }

    private async Task MirrorDefinitionsAsync(Migration migration, CancellationToken cancellationToken)
    {
        await using RedisLink from = await RedisLink.OpenAsync(options, cancellationToken);
        await using RedisLink to = await RedisLink.OpenAsync(server, options, cancellationToken);
        bool tookAll = !migration.WasSourceLost && migration.SkipReport?.Split(' ').Contains("FUNCTION") != true;
        string? error = await FunctionMirror.RunAsync(from, to, deletes: tookAll, _fence, cancellationToken);
        if (error is not null && error != _functionError)
        {
            progress.Log($"can't write the function libraries to {server}: {error}");
        }

        string? indexError = await IndexMirror.RunAsync(from, to, _fence, cancellationToken)
            ?? await IndexMirror.ExtendAsync(from, to, _fence, _aliases, cancellationToken);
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
            string end = await WatchPosition.AfterAcknowledgedAsync(cluster.Client, late.Token);
            await run.RunAsync(
                async (copy, stop) =>
                {
                    LogOmissions(copy);
                    await (copy.Has(end) ? MirrorDefinitionsAsync(migration, stop) : Task.CompletedTask);
                    await RecordForeignWritesAsync(copy, stop);
                    await (copy.Has(end) && _fence is not null ? RecordWriteCountAsync(copy, stop) : Task.CompletedTask);
                    return copy.Has(end);
                },
                late.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException or HoldfastException)
        {
            throw new TransferException($"{server} is missing some of the last changes: run the command again to finish"
                + (migration.IsFenced ? $". To roll back without them, {HowToLift}" : ""));
        }

        if (_fence is not null)
        {
            await LiftFenceAsync();
        }
    }

    private async Task LiftFenceAsync()
    {
        using var late = new CancellationTokenSource(LastEffort, clock);
        try
        {
            await using RedisLink link = await RedisLink.OpenAsync(server, options, late.Token);
            await WriteFence.LiftAsync(link, late.Token);
            progress.Log($"{server} accepts writes again");
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException or OperationCanceledException)
        {
            throw new TransferException($"{server} still refuses writes ({failure.Message}): {HowToLift}");
        }
    }
}
