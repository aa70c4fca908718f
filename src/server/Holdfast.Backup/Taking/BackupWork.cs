using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Takes backups step by step: the changes since the last step, and now and then a copy of all pairs beside them, which is read back once the changes have come far
/// enough to restore it. One caller.
/// </summary>
internal sealed class BackupWork(IBackupCluster cluster, IBackupStore store, TimeProvider clock) : IAsyncDisposable
{
    private static readonly TimeSpan StepEvery = TimeSpan.FromSeconds(5);

    private readonly ClusterCalls _calls = new(cluster, clock);
    private readonly PointWriter _points = new(cluster, store);
    private ChangeStream? _changes;
    private PairCopy? _copy;
    private Task<(string Id, BackupManifest Manifest)>? _copying;
    private CancellationTokenSource? _copyEnds;

    /// <summary>Supplies the moments between steps; null outside the schedule.</summary>
    public MomentSampler? Sampler { get; init; }

    /// <inheritdoc cref="ChangeStream.Releases"/>
    public ReleaseLookup? Releases { get; init; }

    /// <summary>See <see cref="BackupManifest.IsForUndo"/>.</summary>
    public bool IsForUndo { get; init; }

    /// <summary>Receives the name and the manifest of each part that a step has written.</summary>
    public Action<string, BackupManifest>? OnPart { get; init; }

    /// <summary>The last copy of all pairs; null before there is one that the changes follow.</summary>
    public BackupManifest? Copy { get; private set; }

    /// <summary>The id of <see cref="Copy"/>.</summary>
    public string? CopyId { get; private set; }

    /// <summary>How many bytes of changes were written since that copy.</summary>
    public long ChangedBytes { get; private set; }

    /// <summary>All that was acknowledged before is written, though it can be restored only if there is a copy.</summary>
    public DateTimeOffset? Until => _changes?.Reached.Time;

    /// <summary>The moment of <see cref="Until"/>.</summary>
    public Moment? Reached => _changes?.Reached;

    /// <summary>The number of keys at that time, if it is known.</summary>
    public long? Keys => _changes?.Reached.Keys;

    /// <summary>Whether a copy is being made.</summary>
    public bool IsCopying => _copying is not null;

    /// <summary>Whether that copy has ended, so that <see cref="FinishCopyAsync"/> returns or throws at once.</summary>
    public bool HasCopyEnded => _copying is { IsCompleted: true };

    /// <summary>How many pairs and bytes the copy that is being made has.</summary>
    public (long Pairs, long Bytes) Progress => _copy?.Progress ?? default;

    /// <summary>Whether the last copy can be restored with the changes until now.</summary>
    public bool IsRestorable => Copy is { } copy && _changes is { } changes && copy.To.AreUpTo(changes.Reached.Positions);

    /// <summary>Continues where the newest backups of this cluster end. Returns the damage if a new copy is needed instead.</summary>
    public async Task<DamagedBackupException?> ResumeAsync(CancellationToken cancellation)
    {
        try
        {
            if (await FindNewestAsync(BackupKind.Pairs, from: null, cancellation) is not { } copy)
            {
                return null;
            }

            ReadPart? lastPart = await FindNewestAsync(BackupKind.Changes, copy.Part.Time, cancellation);
            BackupManifest? last = lastPart?.Manifest;
            BackupManifest newest = last ?? copy.Manifest;
            ulong[] positions = [.. last?.To ?? copy.Manifest.From];
            Start(new Moment(newest.Time, positions, ClusterMs: 0) { Keys = newest.Keys, Versions = newest.Versions });
            _changes!.TotalBytes = last?.TotalBytes ?? 0;
            _changes.FeatureLevel = last?.FeatureLevel;
            _changes.PreviousGaps = last?.Gaps is null ? last?.PreviousGaps : lastPart!.Id;
            _changes.UnbrokenSince = last?.UnbrokenSince ?? copy.Manifest.Time;

            // The last node may have stopped in a gap.
            (Copy, CopyId) = _changes.UnbrokenSince > copy.Manifest.Time ? (null, null) : (copy.Manifest, copy.Id);
            return null;
        }
        catch (DamagedBackupException damage)
        {
            // Changes that follow a damaged part could never be restored.
            return damage;
        }
    }

    /// <summary>Begins to copy all pairs, beside the steps that follow.</summary>
    public async Task BeginCopyAsync(CancellationToken cancellation)
    {
        Moment moment = await _calls.TakeMomentAsync(countKeys: true, cancellation);
        if (_changes is null)
        {
            Start(moment);
        }

        _changes!.NoteCopy(moment);
        _copy = new PairCopy(_calls, store, clock, IsForUndo);
        _copyEnds = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _copying = CopyAndRecordAsync(_copy, moment, _copyEnds.Token);
    }

    /// <summary>Takes over a copy that has ended, or throws what it failed with.</summary>
    public async Task FinishCopyAsync()
    {
        if (_copying is { IsCompleted: true } copied)
        {
            _copying = null;
            _copyEnds!.Dispose();
            (CopyId, Copy) = await copied;
            ChangedBytes = 0;
        }
    }

    /// <summary>
    /// Writes what has changed until now. Without a copy to continue from, or one that is being made, there are no changes to write.
    /// </summary>
    public async Task StepAsync(CancellationToken cancellation)
    {
        try
        {
            if (_changes is not null && await _changes.AdvanceAsync(cancellation) is { } part)
            {
                ChangedBytes += part.Bytes;
                OnPart?.Invoke(BackupNames.Manifest(part.Cluster, _changes.LastId!, BackupKind.Changes), part);
            }
        }
        catch (ChangesLostException)
        {
            await RestartAsync(cancellation);
            await _points.WriteAsync(Copy, cancellation);
            throw;
        }

        await _points.WriteAsync(Copy, cancellation);
    }

    /// <summary>Copies all pairs, and writes changes until that copy can be restored.</summary>
    public async Task CopyAsync(IProgress<BackupProgress>? progress, CancellationToken cancellation)
    {
        await BeginCopyAsync(cancellation);
        while (IsCopying || !IsRestorable)
        {
            await WaitAsync(StepEvery, cancellation);
            progress?.Report(new BackupProgress("copying", Progress.Pairs, null, "pairs"));
            await StepAsync(cancellation);
        }
    }

    /// <summary>
    /// Backs up the present state as a restore point before a restore, and returns its name. Requires <see cref="IsForUndo"/>.
    /// </summary>
    public async Task<string> SaveUndoPointAsync(IProgress<BackupProgress> progress, CancellationToken cancellation)
    {
        try
        {
            await ResumeAsync(cancellation);
            await StepAsync(cancellation);
        }
        catch (ChangesLostException)
        {
            // The schedule was paused for too long: it takes a new copy.
        }

        if (!IsRestorable || !await IsReachableAsync(cancellation))
        {
            GiveUpCopy();
            await CopyAsync(progress, cancellation);
        }

        Moment now = _changes!.Reached;
        string id = BackupNames.PointId(now.Time, "restore");
        _points.Add(new NamedPoint(id, "", now.Time, now.Positions, now.Keys, IsExact: true), _changes.LastId, flushed: []);
        await _points.WriteAsync(Copy, cancellation);
        return BackupNames.PointName(id);
    }

    /// <summary>Reads the last copy back, with the changes that it needs, and notes that it is good. Returns what it read.</summary>
    /// <exception cref="DamagedBackupException">It isn't.</exception>
    public async Task<RestorePlan> CheckAsync(KeyCounter? keys, CancellationToken cancellation)
    {
        RestorePlan plan = await new PlanFinder(store, cluster.View.Id!).FindAsync(Until, cancellation);
        await BackupCheck.RunAsync(store, plan, keys, edited: null, new Stints(clock), progress: null, cancellation);
        await BackupCheck.RecordAsync(cluster, store, plan, clock.GetUtcNow(), cancellation);
        return plan;
    }

    /// <summary>Waits until the copy that is being made has ended, up to a timeout, and takes it over if it has.</summary>
    public async Task WaitAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        await Task.WhenAny(_copying ?? Task.CompletedTask, Task.Delay(timeout, clock, cancellation));
        cancellation.ThrowIfCancellationRequested();
        await FinishCopyAsync();
    }

    /// <summary>The last copy is damaged: another one is needed.</summary>
    public void GiveUpCopy() => (Copy, CopyId) = (null, null);

    /// <summary>Ends the copy that is being made.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_copying is { } copying)
        {
            _copying = null;
            await _copyEnds!.CancelAsync();
            await Task.WhenAny(copying);
            _copyEnds.Dispose();
        }
    }

    private async Task<(string Id, BackupManifest Manifest)> CopyAndRecordAsync(PairCopy copy, Moment began, CancellationToken cancellation)
    {
        (string id, BackupManifest manifest) = await copy.RunAsync(began, cancellation);
        await ManifestFiles.WriteAsync(store, manifest, id, cancellation);
        return (id, manifest);
    }

    /// <summary>Whether the manifests lead to the present moment without a gap.</summary>
    private async Task<bool> IsReachableAsync(CancellationToken cancellation)
    {
        try
        {
            await new PlanFinder(store, cluster.View.Id!).FindReachingAsync(Reached!.Positions, withUndoParts: true, cancellation);
            return true;
        }
        catch (Exception failure) when (failure is DamagedBackupException or NoBackupException)
        {
            return false;
        }
    }

    /// <summary>Continues from the present after changes were lost. The deletions in between get their points at the last backup.</summary>
    private async Task RestartAsync(CancellationToken cancellation)
    {
        // A full backup in progress lacks these changes too.
        GiveUpCopy();
        await DisposeAsync();
        (Moment last, Moment now) = (_changes!.Reached, await _calls.TakeMomentAsync(countKeys: true, cancellation));
        if (last.Positions.AreUpTo(now.Positions))
        {
            List<NamedPoint> named = await DeletionPoints.FindAsync(_calls, [last, now], Releases, cancellation);
            named.ForEach(point => _points.Add(point.MoveTo(last), part: null, flushed: []));
        }

        // No manifest has these definitions yet.
        Start(now with { Definitions = null, Versions = now.Versions });
    }

    private void Start(Moment moment) => _changes =
        new ChangeStream(_calls, store, clock, moment, _points) { Sampler = Sampler, Releases = Releases, IsForUndo = IsForUndo };

    private async Task<ReadPart?> FindNewestAsync(BackupKind kind, DateTimeOffset? from, CancellationToken cancellation)
    {
        foreach (NamedPart part
            in Enumerable.Reverse(await ManifestFiles.ListAsync(store, cluster.View.Id!, kind, from, to: null, cancellation)))
        {
            if (await ManifestFiles.ReadAsync(store, part.Name, cancellation) is { IsForUndo: false } manifest)
            {
                return new ReadPart(part, manifest);
            }
        }

        return null;
    }
}
