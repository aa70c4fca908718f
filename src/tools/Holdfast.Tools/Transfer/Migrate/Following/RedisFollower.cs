using System.Globalization;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>Keeps a cluster equal to a Redis, as a replica of it, until clients switch.</summary>
internal sealed class RedisFollower(TimeProvider clock, IHoldfastClient client, HoldfastClientOptions options, RedisAddress server, ITransferProgress progress) : IAsyncDisposable
{
    /// <summary>
    /// How much later keys expire while the cluster follows. The server tells each key that has expired, so this only matters for how long a copy or a break may take.
    /// </summary>
    private static readonly TimeSpan Later = TimeSpan.FromDays(1);

    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    /// <summary>An idle follower stores its place this often, so that it can resume after a break.</summary>
    private static readonly TimeSpan IdleRefresh = TimeSpan.FromMinutes(10);

    /// <summary>A connection that fails sooner after a copy than this counts as failed, since each copy makes the server fork.</summary>
    private static readonly TimeSpan Stable = TimeSpan.FromSeconds(10);

    private readonly FollowedCluster _cluster = new(options, clock);
    private readonly FollowedServer _server = new(server, options, client);
    private readonly SkipReport _skipReport = new(progress.Log);
    private readonly EvictionReport _evictions = new(clock);
    private readonly Backoff _backoff = new(TimeSpan.FromSeconds(60));
    private bool _wasHealthy;
    private long _looked;

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Follows until clients have switched.</summary>
    /// <param name="replace">Whether a cluster that has other keys may lose them.</param>
    /// <param name="cancellationToken">Ends it; it can go on later.</param>
    public async Task RunAsync(bool replace, CancellationToken cancellationToken)
    {
        try
        {
            try
            {
                await FollowUntilSwitchAsync(replace, cancellationToken);
            }
            catch (MigrationChangedException) when (!_cluster.HasWritten)
            {
                // A follower that was just stopped can leave one transaction in flight, which commits after this one has read the record.
                await FollowUntilSwitchAsync(replace, cancellationToken);
            }
        }
        catch (MigrationChangedException changed)
        {
            throw new TransferException(changed.Record is { } other
                ? $"another 'migrate follow' has taken over, and is following {other.From}"
                : "the key holdfast:migration was deleted, so the migration's progress is unknown: run the command again to start a new "
                    + "copy");
        }
        finally
        {
            _evictions.Log(progress, isLast: true);
            foreach (string line in _skipReport.Lines)
            {
                progress.Log(line);
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    private async Task FollowUntilSwitchAsync(bool replace, CancellationToken cancellationToken)
    {
        var applier = new ChangeApplier(_cluster, await BeginAsync(replace, cancellationToken), _skipReport, _evictions, clock);
        _skipReport.Missing.Load(applier.Record.Missing);
        if (applier.Record.State == MigrationState.Switching)
        {
            await SwitchoverOf(applier).LiftFenceAsync();
        }

        while (applier.Record.State != MigrationState.Switched)
        {
            try
            {
                await _evictions.UpdateAsync(client, cancellationToken);
                await using ReplicationLink link =
                    await _server.FollowAsync(applier.Record, NowMs, applier.HasUnguardedEvictions, cancellationToken);
                await FollowAsync(link, applier, cancellationToken);
            }
            catch (Exception lost) when (lost is IOException or RedisErrorException
                || (lost is HoldfastException refusal && refusal.Code.Row().IsPassing))
            {
                await AwaitServerAsync(applier, lost.Message, cancellationToken);
            }
        }
    }

    /// <summary>Finds out whether the cluster may be changed, and what it has already.</summary>
    private async Task<Migration> BeginAsync(bool replace, CancellationToken cancellationToken)
    {
        Migration? known = await _cluster.ReadAsync(cancellationToken);
        if (known?.State == MigrationState.Copying)
        {
            // It is another's while it goes on.
            progress.Log("found an unfinished copy: checking whether another 'migrate follow' is still working on it");
            await Task.Delay(RedisCopy.Heartbeat * 3, clock, cancellationToken);
            if (await _cluster.ReadAsync(cancellationToken) is { } later && later.Step != known.Step)
            {
                throw new TransferException($"another 'migrate follow' is already copying from {later.From}");
            }
        }

        if (known is { State: MigrationState.Switched })
        {
            throw new TransferException(
                $"this cluster has already taken over from {known.From} and may have newer writes: migrate into an empty cluster");
        }

        bool isOurs = known?.From == server.ToString();
        long keys = isOurs || replace ? 0 : await client.CountAsync(cancellationToken: cancellationToken);
        if (keys > 0)
        {
            throw new TransferException($"the cluster already has {Plural.Grouped(keys, "key")}: add --replace to empty it first");
        }

        if (known?.State != MigrationState.Following)
        {
            await _server.FindAsync(cancellationToken);
        }

        return isOurs ? known! : new Migration(server.ToString(), MigrationState.Copying, "")
        {
            Step = known?.Step ?? 0,
            LaterMs = (long)Later.TotalMilliseconds,
        };
    }

    private async Task FollowAsync(ReplicationLink link, ChangeApplier applier, CancellationToken cancellationToken)
    {
        using var spool = new Spool(clock);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using FileStream? dump = link.IsWhole ? TemporaryFile() : null;
        if (dump is not null)
        {
            await link.ReceiveDumpAsync(dump, bytes => progress.ShowStatus(string.Create(CultureInfo.InvariantCulture,
                $"receiving the dump: {bytes / 1e6:N0} MB")), cancellationToken);
        }

        long applied = link.Place.Offset;
        Task receiving = link.ReceiveAsync(spool, () => Volatile.Read(ref applied), over.Token);
        try
        {
            ReplicationPosition start = link.Place;
            if (dump is not null)
            {
                start = await CopyAsync(dump, applier, start, cancellationToken);
            }
            else
            {
                await applier.SetAsync(
                    record => record with { State = MigrationState.Following, Place = start.ToString() }, cancellationToken);
                progress.Log($"the cluster follows {server} again, resuming from where it stopped");
            }

            var changes = new ChangeReader(spool, start.Position, clock);
            long began = clock.GetTimestamp();
            while (applier.Record.State != MigrationState.Switched)
            {
                await StepAsync(changes, applier, start.History, cancellationToken);
                _wasHealthy = dump is null || clock.GetElapsedTime(began) > Stable;
                Volatile.Write(ref applied, changes.Through.Offset);
                progress.ShowStatus(_cluster.Trouble is { } trouble ? $"waiting: {trouble}"
                    : string.Create(CultureInfo.InvariantCulture, $"{applier.Applied:N0} changes, {spool.Age.TotalSeconds:0.0} s behind"));
            }
        }
        finally
        {
            await over.CancelAsync();
            await receiving;
        }
    }

    private Switchover SwitchoverOf(ChangeApplier applier) => new(clock, client, options, server, applier, progress);

    /// <summary>Waits before the next attempt, unless somebody decides that the server is lost.</summary>
    private async Task AwaitServerAsync(ChangeApplier applier, string why, CancellationToken cancellationToken)
    {
        if (_wasHealthy)
        {
            _backoff.Reset();
            _wasHealthy = false;
        }

        TimeSpan delay = _backoff.Next();
        progress.Log(string.Create(CultureInfo.InvariantCulture, $"{why}; retrying in {delay.TotalSeconds:0} s"));
        for (; delay > TimeSpan.Zero; delay -= Look)
        {
            await Task.Delay(Look, clock, cancellationToken);
            if (await SwitchRequest.TakeAsync(client, cancellationToken) is not { } request)
            {
                continue;
            }

            string note = $"{why}; if that server is permanently lost, add --lost to switch using only the data copied so far";
            await (request.Hold == TimeSpan.Zero && applier.Record.State != MigrationState.Copying
                ? SwitchoverOf(applier).RunAloneAsync(why, cancellationToken)
                : applier.SetAsync(record => record with { Note = note }, cancellationToken));
            return;
        }
    }

    private async Task StepAsync(ChangeReader changes, ChangeApplier applier, string history, CancellationToken cancellationToken)
    {
        IReadOnlyList<ReplayCommand> commands = await changes.TakeAsync(Look, cancellationToken);
        if (commands.Count > 0 || NowMs - applier.Record.AppliedAtMs > IdleRefresh.TotalMilliseconds)
        {
            await applier.ApplyAsync(commands, history, changes.Through, cancellationToken);
        }
        else
        {
            await applier.LookAsync(cancellationToken);
        }

        if (clock.GetElapsedTime(_looked) >= Look)
        {
            _looked = clock.GetTimestamp();
            await _evictions.UpdateAsync(client, cancellationToken);
            _evictions.Log(progress);
            if (applier.HasUnguardedEvictions)
            {
                throw new IOException("the cluster has started to evict keys, so it needs a new copy to keep each key whole");
            }

            if (await SwitchRequest.TakeAsync(client, cancellationToken) is { } request)
            {
                await SwitchoverOf(applier).RunAsync(changes, history, request, cancellationToken);
            }
        }
    }

    /// <summary>Replaces what the cluster has by the dump. Returns where the changes after it begin.</summary>
    private async Task<ReplicationPosition> CopyAsync(
        Stream dump, ChangeApplier applier, ReplicationPosition place, CancellationToken cancellationToken)
    {
        (long began, long beganMs) = (clock.GetTimestamp(), NowMs);
        DumpSummary summary = await RedisCopy.CheckAsync(dump, cancellationToken);
        await _server.CheckDumpAsync(applier.Record, place.History, summary.Keys, cancellationToken);
        IndexList indexes = summary.HasIndexes ? await _server.ReadIndexesAsync(cancellationToken) : new IndexList([], Error: null);
        var copy = new RedisCopy(client, _cluster, _skipReport, progress, clock);
        long copied = await copy.RunAsync(dump, summary, indexes, applier, cancellationToken);
        place = place with { Database = summary.StreamDatabase };
        await applier.SetAsync(
            record => record with
            {
                State = MigrationState.Following,
                Place = place.ToString(),
                AppliedAtMs = beganMs,
                HasAllDocuments = true,
                Documents = summary.Documents,
            },
            cancellationToken);
        string seconds = clock.GetElapsedTime(began).TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        progress.Log(string.Create(CultureInfo.InvariantCulture,
            $"copied {Plural.Grouped(copied, "key")} in {seconds} s; the cluster now follows {server}"));
        if (!copy.Unknown.IsEmpty)
        {
            progress.Log($"ignored unsupported data: {copy.Unknown}");
        }

        return place;
    }

    /// <summary>It holds the source's data, and GetTempFileName creates it for this user alone.</summary>
    private static FileStream TemporaryFile() => new(
        Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, 1 << 20,
        FileOptions.DeleteOnClose | FileOptions.Asynchronous | FileOptions.SequentialScan);
}
