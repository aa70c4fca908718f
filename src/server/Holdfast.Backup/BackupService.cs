using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Deleting;
using Holdfast.Backup.Format;
using Holdfast.Backup.Keeping;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;

namespace Holdfast.Backup;

/// <summary>
/// What a node does about backups: it takes them by the schedule while it leads the system group, so that one node does at a time, and at any time when it is asked. Thread-safe.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="store">Where backups go; null when the node was given no place.</param>
/// <param name="clock">The time.</param>
/// <param name="log">The node's log.</param>
/// <param name="publish">Receives the status of the backups each second; null when this node has nothing to report.</param>
public sealed class BackupService(
    IBackupCluster cluster, IBackupStore? store, TimeProvider clock, Action<BackupNotice> log, Action<BackupView?> publish)
    : IAsyncDisposable
{
    private static readonly TimeSpan CatchUpPoll = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(70);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _stopping = new();
    private readonly BackupSupervisor? _supervisor = store is null ? null : new(cluster, store, clock, log, publish);
    private Task _work = Task.CompletedTask;

    /// <summary>Where backups go; null when the node was given no place.</summary>
    public string? Place => store?.Place;

    /// <summary>The directory for the temporary files of restores.</summary>
    public string ScratchDirectory { get; init; } = Path.GetTempPath();

    /// <summary>When backups are taken.</summary>
    public BackupSchedule Schedule => BackupSchedule.Parse(cluster.View.Backups);

    /// <summary>How the backups stand; null at a node that doesn't take them by the schedule.</summary>
    public BackupView? Status => _supervisor?.Keeper?.Describe();

    /// <summary>Front ends wait here before a flush or a deletion by prefix.</summary>
    public DeletionGate Deletions => field ??= new DeletionGate(cluster, _supervisor, clock, _stopping.Token);

    /// <summary>Begins to keep the schedule.</summary>
    public void Start() => _work = _supervisor?.RunAsync(_stopping.Token) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();

        // Requests to an engine that has stopped get no reply.
        await Task.WhenAny(_work, Task.Delay(StopTimeout, clock, CancellationToken.None));
        _stopping.Dispose();
    }

    /// <summary>What backups there are, of each cluster.</summary>
    /// <exception cref="NoBackupException">The node was given no place.</exception>
    public Task<IReadOnlyList<BackupList>> ListAsync(CancellationToken cancellation) => BackupList.ReadAsync(Store(), cancellation);

    /// <summary>Backs the whole cluster up, and reads that back. Gives what was written.</summary>
    public async Task<BackupCopy> TakeAsync(IProgress<BackupProgress> progress, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _stopping.Token);
        await using var work = new BackupWork(cluster, Store(), clock);
        await work.CopyAsync(progress, ending.Token);
        BackupManifest copy = work.Copy!;
        progress.Report(new BackupProgress("checking", copy.Files.Count, null, "files"));
        using var content = new KeyCounter(new RestoredKeys(new RestoreOptions()), clock.GetUtcNow(), new TableStorage(ScratchDirectory));
        RestorePlan plan = await work.CheckAsync(content, ending.Token);
        return new BackupCopy(
            work.CopyId!, plan.Earliest, work.Until!.Value, work.Keys ?? copy.Count, copy.Bytes + work.ChangedBytes, IsChecked: true)
        {
            Spaces = content.SpaceNames,
        };
    }

    /// <inheritdoc cref="UnfinishedRestores.Resolve"/>
    public RestoreOptions Resolve(RestoreOptions options) => options.Resumed is null ? Unfinished().Resolve(options) : options;

    /// <summary>Forgets the unfinished restores, and leaves the data as it is.</summary>
    /// <exception cref="NoBackupException">There is none.</exception>
    public async Task AbandonRestoresAsync(CancellationToken cancellation) => await (cluster.View.Restores.Count > 0
        ? Unfinished().AbandonAllAsync(cancellation)
        : throw new NoBackupException("the cluster has no unfinished restore"));

    /// <summary>Restores a backup into this cluster, after saving a restore point that undoes it.</summary>
    /// <param name="options">What to restore.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="onStart">Called with the expected result just before the first change; never for a dry run.</param>
    /// <param name="cancellation">Cancels it.</param>
    public async Task<RestoreResult> RestoreAsync(
        RestoreOptions options, IProgress<BackupProgress> progress, Action<RestoreResult> onStart, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _stopping.Token);
        IBackupStore place = Store();
        options = Resolve(options);

        // A name without a time, such as before-flushall, may mean a point that isn't written yet.
        DateTimeOffset? needed = options.Point is { } name && !name.EndsWith('Z') ? clock.GetUtcNow() : options.At;
        if (needed is { } at && options.Resumed is null && (options.Cluster ?? cluster.View.Id) == cluster.View.Id)
        {
            await CatchUpAsync(at, progress, ending.Token);
        }

        RestoreResult? started = null;
        var restorer = new Restorer(cluster, place, clock, progress)
        {
            Storage = new TableStorage(ScratchDirectory),
            BeforeChange = async expected =>
            {
                started = options.Resumed is { } first
                    ? expected with { UndoPoint = first.UndoPoint, UndoProblem = first.UndoProblem }
                    : await SaveUndoPointAsync(expected, progress, ending.Token);
                log(new BackupNotice(BackupNoticeKind.RestoreStarted, started.Describe(options)));
                onStart(started);
                return started;
            },
        };
        try
        {
            RestoreResult result = await restorer.RunAsync(options, ending.Token);
            if (started is not null)
            {
                log(new BackupNotice(BackupNoticeKind.RestoreFinished, result.Describe(options)));
            }

            return result;
        }
        catch (Exception failure) when (started is not null)
        {
            log(new BackupNotice(BackupNoticeKind.RestoreFailed, failure.Message));
            throw;
        }
    }

    /// <summary>Reads the backup that <paramref name="options"/> select without any cluster, and returns its contents.</summary>
    public static async Task<(string Cluster, DateTimeOffset Time, long Keys, IReadOnlyList<string> Spaces)> VerifyAsync(
        IBackupStore store, RestoreOptions options, IProgress<BackupProgress> progress, CancellationToken cancellation)
    {
        string source = await BackupList.FindClusterAsync(store, options.Cluster, cancellation);
        using var keys = new KeyCounter(new RestoredKeys(options), options.At ?? DateTimeOffset.UtcNow, new(Path.GetTempPath()));
        RestorePlan plan = await SoundPlans.FindAsync(store, source, options, keys, edited: null, progress, cancellation);
        return plan is { IsExact: false, Point: null } ? throw plan.DescribeGap() : (source, plan.Time, keys.Count, keys.SpaceNames);
    }

    private UnfinishedRestores Unfinished() => new(new ClusterCalls(cluster, clock), clock);

    private IBackupStore Store() => store
        ?? throw new NoBackupException("the node has no backup location: start all nodes with --backups FOLDER or --backups "
            + "s3://BUCKET/FOLDER");

    /// <summary>Right after a mistake, the time before it isn't in the store yet. This waits for the step that writes it.</summary>
    private async Task CatchUpAsync(DateTimeOffset at, IProgress<BackupProgress> progress, CancellationToken cancellation)
    {
        DateTimeOffset wanted = new[] { at, clock.GetUtcNow() }.Min();
        long began = clock.GetTimestamp();
        while ((Status ?? cluster.View.Backup)?.Until < wanted && !Schedule.IsPaused && clock.GetElapsedTime(began) < CatchUpTimeout
            && !cluster.View.Problems.Any(static problem => problem.Code == "backup-failing"))
        {
            _supervisor?.Keeper?.RequestStep();
            progress.Report(
                new BackupProgress("waiting for the next backup", (long)clock.GetElapsedTime(began).TotalSeconds, null, "seconds"));
            await Task.Delay(CatchUpPoll, clock, cancellation);
        }
    }

    /// <summary>A restore must work without a restore point, too: after a disaster the place may be read-only or full.</summary>
    private async Task<RestoreResult> SaveUndoPointAsync(
        RestoreResult expected, IProgress<BackupProgress> progress, CancellationToken cancellation)
    {
        try
        {
            await using var work = new BackupWork(cluster, Store(), clock) { IsForUndo = true };
            return expected with { UndoPoint = await work.SaveUndoPointAsync(progress, cancellation) };
        }
        catch (Exception failure) when (failure is BackupStoreException or DamagedBackupException or ChangesLostException)
        {
            return expected with { UndoProblem = failure.Message };
        }
    }
}
