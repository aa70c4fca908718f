using System.Globalization;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.RedisClient;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate.Following;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Keeps a cluster equal to another one, whatever partitions each has, until clients switch.</summary>
/// <param name="clock">The source of time.</param>
/// <param name="cluster">The cluster that takes over.</param>
/// <param name="options">How it is reached.</param>
/// <param name="oldOptions">How the other one is reached.</param>
/// <param name="inventory">Copies everything but the keys.</param>
/// <param name="progress">Receives messages for the operator.</param>
internal sealed class HoldfastFollower(
    TimeProvider clock, IHoldfastClient cluster, HoldfastClientOptions options, HoldfastClientOptions oldOptions, InventoryCopy inventory,
    ITransferProgress progress)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long the last changes may take before all goes on as it was.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromMinutes(1);

    private readonly string _from = $"holdfast://{string.Join(',', oldOptions.Endpoints)}";
    private long _polled;

    /// <summary>Follows until clients have switched.</summary>
    /// <param name="old">A client of the cluster to follow.</param>
    /// <param name="replace">Whether the cluster may lose the keys that it has.</param>
    /// <param name="cancellationToken">Ends it; it can go on later.</param>
    /// <exception cref="TransferException">It can't; the message says why.</exception>
    public async Task RunAsync(IHoldfastClient old, bool replace, CancellationToken cancellationToken)
    {
        await BeginAsync(old, replace, cancellationToken);
        var run = new CopyLoop(clock, old, progress, stop => OpenAsync(old, stop));
        await run.RunAsync((copy, stop) => PollSwitchAsync(old, copy, stop), cancellationToken);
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

        if (!replace && await inventory.FindKeyspaceInUseAsync(cancellationToken) is { } keyspace)
        {
            throw new TransferException($"{keyspace} is not empty in this cluster: add --replace to replace it at the switch");
        }

        // No copied key may get a revision that a client remembers from the old cluster. The switch repeats this, and reports a failure.
        await inventory.RunAsync([InventoryItem.Revision], new Losses(), static () => Task.CompletedTask, cancellationToken);
        CopyPosition place = new CopyPosition(await WatchPosition.NowAsync(old, cancellationToken)).Restart() with { HasMore = false };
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

    /// <summary>Checks periodically whether clients are to switch; true when they have.</summary>
    private async Task<bool> PollSwitchAsync(IHoldfastClient old, ClusterCopy copy, CancellationToken cancellationToken)
    {
        if (!copy.Place.IsWhole || clock.GetElapsedTime(_polled) < PollInterval)
        {
            return false;
        }

        _polled = clock.GetTimestamp();
        if (await SwitchRequest.TakeAsync(cluster, cancellationToken) is not { } request)
        {
            return false;
        }

        await copy.SetAsync(record => record with { State = MigrationState.Switching, Note =
            "is waiting for the last changes" }, cancellationToken);
        var losses = new Losses(request.Accepted);
        string? trouble = request.Hold == TimeSpan.Zero
            ? await ContinueAboveAsync(copy, losses, cancellationToken)
            : await FinishAsync(old, copy, losses, cancellationToken);
        if (trouble is not null)
        {
            progress.Log($"the switch did not happen: {trouble}");
            await copy.SetAsync(record => record with { State = MigrationState.Following, Note = trouble }, cancellationToken);
            return false;
        }

        string since = await WatchPosition.NowAsync(cluster, cancellationToken);
        string note = $"has all changes that {_from} {(request.Hold == TimeSpan.Zero ? "sent before it was lost" : "had acknowledged")}"
            + (request.Hold == TimeSpan.Zero ? ", but not its etcd keyspaces, functions, indexes or settings" : "")
            + (losses.AcceptedSummary is { } accepted ? $"; accepted loss: {accepted}" : "");
        await copy.SetAsync(record => record with { State = MigrationState.Switched, Since = since, Note = note }, cancellationToken);
        progress.Log($"the cluster has taken over: it {note}");
        return true;
    }

    /// <summary>Raises the revisions above the last ones that a lost cluster reported. Returns why it couldn't; null if it could.</summary>
    private async Task<string?> ContinueAboveAsync(ClusterCopy copy, Losses losses, CancellationToken cancellationToken)
    {
        await inventory.RaiseRevisionsAsync((long)CopyPosition.PositionsOf(copy.Place.Token).Max(), losses, cancellationToken);
        return losses.Refusal;
    }

    /// <summary>Copies the last changes and the rest of the inventory. Returns why clients can't switch; null if they can.</summary>
    private async Task<string?> FinishAsync(IHoldfastClient old, ClusterCopy copy, Losses losses, CancellationToken cancellationToken)
    {
        // 'migrate switch' gives up if the record stops changing.
        long updated = clock.GetTimestamp();
        async Task ShowProgressAsync()
        {
            if (clock.GetElapsedTime(updated) >= PollInterval)
            {
                updated = clock.GetTimestamp();
                await copy.SetAsync(static record => record, cancellationToken);
            }
        }

        if ((await CatchUpAsync(old, copy, expectedWrites: null, cancellationToken)
            ?? await CatchUpAsync(old, copy, copy.Writes, cancellationToken)) is { } trouble)
        {
            return trouble;
        }

        // After the last changes, since a flush among them would drop the indexes.
        await inventory.RunAsync(InventoryCopy.Items, losses, ShowProgressAsync, cancellationToken);
        return losses.Refusal
            ?? await CatchUpAsync(old, copy, copy.Writes, cancellationToken)
            ?? (!losses.Accepts(InventoryItem.Etcd) && await inventory.FindChangedKeyspaceAsync(cancellationToken) is { } keyspace
                ? $"{keyspace} changed while it was copied: stop its clients first"
                : null);
    }

    /// <summary>Applies all that the old cluster has acknowledged. Returns why not, or that it has more writes than expected.</summary>
    private async Task<string?> CatchUpAsync(
        IHoldfastClient old, ClusterCopy copy, long? expectedWrites, CancellationToken cancellationToken)
    {
        long started = clock.GetTimestamp();
        string end = await WatchPosition.AfterAcknowledgedAsync(old, cancellationToken);
        while (!copy.Has(end))
        {
            if (clock.GetElapsedTime(started) > CatchUp)
            {
                return $"the last changes did not arrive within {CatchUp.TotalSeconds} s";
            }

            await copy.StepAsync(PollInterval, cancellationToken);
        }

        return copy.Writes > expectedWrites ? $"{_from} is still receiving writes: stop your applications first" : null;
    }
}
