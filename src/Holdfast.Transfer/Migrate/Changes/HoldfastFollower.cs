using System.Globalization;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Following;
using Holdfast.Transfer.Migrate.Indexes;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Keeps a cluster equal to another one, whatever partitions each has, until clients switch.</summary>
/// <param name="clock">The source of time.</param>
/// <param name="cluster">The cluster that takes over.</param>
/// <param name="options">How it is reached.</param>
/// <param name="oldOptions">How the other one is reached.</param>
/// <param name="progress">Receives messages for the operator.</param>
internal sealed class HoldfastFollower(TimeProvider clock, IHoldfastClient cluster, HoldfastClientOptions options, HoldfastClientOptions oldOptions, ITransferProgress progress)
{
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    /// <summary>How long the last changes may take before all goes on as it was.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromMinutes(1);

    private readonly string _from = $"holdfast://{string.Join(',', oldOptions.Endpoints)}";
    private long _looked;

    /// <summary>Follows until clients have switched.</summary>
    /// <param name="old">A client of the cluster to follow.</param>
    /// <param name="replace">Whether the cluster may lose the keys that it has.</param>
    /// <param name="cancellationToken">Ends it; it can go on later.</param>
    /// <exception cref="TransferException">It can't; the message says why.</exception>
    public async Task RunAsync(IHoldfastClient old, bool replace, CancellationToken cancellationToken)
    {
        await BeginAsync(old, replace, cancellationToken);
        var run = new CopyLoop(clock, old, progress, stop => OpenAsync(old, stop));
        await run.RunAsync((copy, stop) => LookAsync(old, copy, stop), cancellationToken);
    }

    private Task<RedisLink> LinkAsync(CancellationToken cancellationToken) => RedisLink.OpenAsync(options, cancellationToken);

    /// <summary>Finds out whether the cluster may be changed, and begins unless it has begun before.</summary>
    private async Task BeginAsync(IHoldfastClient old, bool replace, CancellationToken cancellationToken)
    {
        ClusterInfo from = await old.GetClusterAsync(cancellationToken);
        if (from.Id == (await cluster.GetClusterAsync(cancellationToken)).Id)
        {
            throw new TransferException(
                $"{_from} is the destination cluster itself: give a different destination with --endpoint",
                TransferFailure.InvalidArguments);
        }

        await using CopyTarget target = await CopyTarget.OpenAsync(await LinkAsync(cancellationToken), Migration.Key, cancellationToken);
        if (target.Record is { State: MigrationState.Switched } over)
        {
            throw new TransferException(
                $"this cluster has already taken over from {over.From} and may have newer writes: migrate into an empty cluster");
        }

        if (target.Record is { } record && WatchToken.TryParse(CopyPosition.TokenOf(record.Place), out WatchToken? token) && token.Cluster == WatchToken.FingerprintOf(from.Id ?? ""))
        {
            progress.Log($"the cluster follows {_from} again, resuming from where it stopped");
            return;
        }

        long keys = await cluster.CountAsync(cancellationToken: cancellationToken);
        if (keys > 0 && !replace)
        {
            throw new TransferException($"the cluster already has {Plural.Grouped(keys, "key")}: add --replace to empty it first");
        }

        var place = new CopyPosition(await WatchPosition.NowAsync(old, cancellationToken)) { Left = [.. Enumerable.Range(0, from.Partitions).Select(partition => (uint)partition)] };
        await target.BeginAsync(new Migration(_from, MigrationState.Copying, place.ToString()), [new KeyCommand([], 0, ["FLUSHALL"])], cancellationToken);
        progress.Log(string.Create(CultureInfo.InvariantCulture,
            $"{(keys > 0 ? $"deleted {Plural.Grouped(keys, "key")}; " : "")}copying {_from}; users are not copied"));
    }

    private async Task<ClusterCopy> OpenAsync(IHoldfastClient old, CancellationToken cancellationToken)
    {
        CopyTarget target = await CopyTarget.OpenAsync(await LinkAsync(cancellationToken), Migration.Key, cancellationToken);
        try
        {
            Migration record = target.Record
                ?? throw new TransferException("the key holdfast:migration was deleted, so the migration's progress is unknown: run the "
                    + "command again to start a new copy");
            if (record.State == MigrationState.Switched)
            {
                throw new TransferException($"the cluster has taken over from {record.From}");
            }

            var copy = new ClusterCopy(old, await RedisLink.OpenAsync(oldOptions, cancellationToken), target, record, clock);
            if (record.State == MigrationState.Switching)
            {
                await copy.SetAsync(broken => broken with { State = MigrationState.Following, Note = "the connection to one of the clusters was lost: try again" }, cancellationToken);
            }

            return copy;
        }
        catch
        {
            await target.DisposeAsync();
            throw;
        }
    }

    /// <summary>Looks now and then whether clients are to switch; true when they have.</summary>
    private async Task<bool> LookAsync(IHoldfastClient old, ClusterCopy copy, CancellationToken cancellationToken)
    {
        if (!copy.Place.IsWhole || clock.GetElapsedTime(_looked) < Look)
        {
            return false;
        }

        _looked = clock.GetTimestamp();
        if (await SwitchRequest.TakeAsync(cluster, cancellationToken) is not { } request)
        {
            return false;
        }

        await copy.SetAsync(record => record with { State = MigrationState.Switching, Note =
            "is waiting for the last changes" }, cancellationToken);
        string? trouble = request.Hold == TimeSpan.Zero ? null : await AwaitLastAsync(old, copy, cancellationToken);
        if (trouble is not null)
        {
            progress.Log($"the switch did not happen: {trouble}");
            await copy.SetAsync(record => record with { State = MigrationState.Following, Note = trouble }, cancellationToken);
            return false;
        }

        string since = await WatchPosition.NowAsync(cluster, cancellationToken);
        string note = $"has all changes that {_from} {(request.Hold == TimeSpan.Zero ? "sent before it was lost" : "had acknowledged")}";
        await copy.SetAsync(record => record with { State = MigrationState.Switched, Since = since, Note = note }, cancellationToken);
        progress.Log($"the cluster has taken over: it {note}");
        return true;
    }

    /// <summary>Takes all that the other cluster has acknowledged; says why not, if so.</summary>
    private async Task<string?> AwaitLastAsync(IHoldfastClient old, ClusterCopy copy, CancellationToken cancellationToken)
    {
        long began = clock.GetTimestamp();
        if (await CopyFunctionsAsync(cancellationToken) is { } refusal)
        {
            return $"can't copy the function libraries: {refusal}";
        }

        // What comes between the two is written by somebody who hasn't stopped.
        long writes = -1;
        for (int look = 0; look < 2; look++)
        {
            string end = await WatchPosition.AfterAcknowledgedAsync(old, cancellationToken);
            while (!copy.Has(end))
            {
                if (clock.GetElapsedTime(began) > CatchUp)
                {
                    return $"the last changes did not arrive within {CatchUp.TotalSeconds} s";
                }

                await copy.StepAsync(Look, cancellationToken);
            }

            if (writes >= 0 && copy.Writes != writes)
            {
                return $"{_from} is still receiving writes: stop your applications first";
            }

            writes = copy.Writes;
        }

        // After the last changes, since a flush among them would drop the indexes.
        return await CopyIndexesAsync(cancellationToken) is { } error ? $"can't copy the search indexes: {error}" : null;
    }

    private async Task<string?> CopyIndexesAsync(CancellationToken cancellationToken)
    {
        await using RedisLink from = await RedisLink.OpenAsync(oldOptions, cancellationToken);
        await using RedisLink to = await LinkAsync(cancellationToken);
        return await IndexMirror.RunAsync(from, to, replaces: true, cancellationToken);
    }

    /// <summary>Copies the function libraries. Returns why it couldn't; null if it could.</summary>
    private async Task<string?> CopyFunctionsAsync(CancellationToken cancellationToken)
    {
        await using RedisLink from = await RedisLink.OpenAsync(oldOptions, cancellationToken);
        await using RedisLink to = await LinkAsync(cancellationToken);
        return await FunctionMirror.RunAsync(from, to, deletes: true, cancellationToken);
    }
}
