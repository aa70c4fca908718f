using System.Text.Json;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Restores a backup into a cluster with any nodes and partitions, which keeps serving. Each key changes from its current to its restored
/// value in one step, so a key that has both is never absent.
/// </summary>
internal sealed class Restorer(IBackupCluster cluster, IBackupStore store, TimeProvider clock, IProgress<BackupProgress> progress)
{
    /// <summary>
    /// Changes up to this size overwrite their key in one batch. Staging keys would leave the cluster's indexes half empty, which costs
    /// small keys a tenth more memory permanently. A larger key that overwrites nothing is staged early, to bound the temporary file.
    /// </summary>
    private const int MaxSmallKeyBytes = 32 << 10;

    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(5);

    private readonly ClusterCalls _calls = new(cluster, clock);
    private readonly StagedKeys _staged = new(new ClusterCalls(cluster, clock));
    private readonly AbsentKeyWriter _absent = new(new ClusterCalls(cluster, clock), clock);
    private readonly RecordWriter _records = new(new ClusterCalls(cluster, clock), clock);
    private readonly KeyFilter _names = new();
    private readonly UnfinishedRestores _unfinished = new(new ClusterCalls(cluster, clock), clock);
    private Dictionary<SpaceName, SpaceWriter> _spaces = [];
    private EditedKeys _edited = null!;
    private DeferredChanges _deferred = null!;

    // The layout when the writes began. It chooses the writer of each key.
    private SlotLayout _layout = null!;

    // Null unless only missing keys are restored.
    private MissingKeys? _missing;

    // Whether a restored key may exist already, so that the steps of a collection can't be applied to it directly.
    private bool _stagesSteps;

    /// <summary>Runs after all checks and before the first change. It gets the expected result, and may add to it.</summary>
    public Func<RestoreResult, Task<RestoreResult>> BeforeChange { get; init; } = Task.FromResult;

    /// <summary>Where the tables of changed and missing keys are stored.</summary>
    public TableStorage Storage { get; init; } = new(Path.GetTempPath());

    /// <summary>Restores what the options say.</summary>
    /// <exception cref="DamagedBackupException">A file isn't whole. Nothing was changed.</exception>
    /// <exception cref="NoBackupException">There is nothing to restore.</exception>
    /// <exception cref="BackupRefusedException">The cluster can't take it.</exception>
    public async Task<RestoreResult> RunAsync(RestoreOptions options, CancellationToken cancellation)
    {
        string source = await BackupList.FindClusterAsync(store, options.Cluster, cancellation);
        var place = new RestoredKeys(options);
        using var edited = new EditedKeys(Storage);
        using var deferred = new DeferredChanges(Storage);
        using MissingKeys? missing =
            options.OnlyMissing || options.Replaces ? new MissingKeys(_calls, Storage) { OnlyCounts = !options.OnlyMissing } : null;
        (_edited, _deferred, _missing) = (edited, deferred, options.OnlyMissing ? missing : null);
        using var keys = new KeyCounter(place, clock.GetUtcNow(), Storage, missing) { Names = options.Replaces ? _names : null };
        RestorePlan plan = await SoundPlans.FindAsync(store, source, options, keys, _edited, progress, cancellation);
        if (plan.Point is { } newest && options.Point is { } name && name != newest && source == cluster.View.Id
            && await DeletionPoints.HasLaterAsync(_calls, newest, cancellation))
        {
            throw new NoBackupException(
                "the restore point for the most recent deletion has not been saved yet; "
                + "check whether backups are paused or failing. To restore the data "
                + $"as it was before an earlier deletion, use the restore point {newest}");
        }

        _unfinished.RequireBeforeAll(source, plan, options);
        if (place.IsSelection && keys.Count == 0)
        {
            throw new NoBackupException(
                $"no key matches the selection ({place.Describe()}) in the backup as of {plan.Time:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}, "
                + "or all that match have expired; check the database, and choose a time at which the keys existed");
        }

        IReadOnlyList<SpaceName> spaces = options.OnlyMissing ? await FindUnusedAsync(keys.Spaces, cancellation) : keys.Spaces;
        var protection = new SpaceProtectionPlan(plan.Users, cluster.Users, options, spaces) { Used = keys.UsedSpaces };
        protection.CheckClient();
        await CheckSpacesAsync(spaces, options, cancellation);
        CatalogWriter? indexes = place.HasIndexes && plan.Indexes.Length > 0 ? new(_calls, plan.Indexes, options.OnlyMissing) : null;
        await (indexes?.CheckAsync(cancellation) ?? Task.CompletedTask);
        bool keepsOthers = options.OnlyMissing || options is { Resumed: not null, Replaces: false };
        long inTheWay = place.HasKeys && !keepsOthers ? await CountExistingAsync(place, options.Replaces, cancellation) : 0;
        _stagesSteps = keepsOthers || inTheWay > 0;
        IReadOnlyList<UserChange> users = (options.WithSettings ? plan.Users?.Users : null) ?? [];
        long restored = _missing?.Count ?? keys.Count;

        // Clients may have deleted keys between the two counts.
        long overwritten = Math.Min(inTheWay, keys.Count - (missing?.Count ?? keys.Count));
        var result = new RestoreResult(source, plan.Time, restored, inTheWay - overwritten, [.. users.Select(static user => user.Name)])
        {
            Overwritten = overwritten,
            Kept = keys.Count - restored,
            Spaces = [.. spaces.Select(static space => space.ToString())],
            Point = plan.Point,
            IsExact = plan.IsExact,
            IsOwnCluster = source == cluster.View.Id,
            KeptSettings = place.AreAll ? SettingsWriter.FindKept(cluster, plan.Parts.Last().Manifest) : [],
        };
        if (options.IsDryRun)
        {
            return result;
        }

        RestoredRevisions revisions = await RestoredRevisions.ReadAsync(_calls, clock, store, plan, cancellation);
        result = await BeforeChange(result);
        await ProtectSpacesAsync(protection, cancellation);
        _spaces = spaces.ToDictionary(static space => space, space => new SpaceWriter(_calls, clock, space));
        if (!place.HasKeys)
        {
            return await ApplyAsync(plan, place, options, indexes, revisions, result, cancellation);
        }

        await _unfinished.BeginAsync(options, result, cancellation);
        try
        {
            result = await ApplyAsync(plan, place, options, indexes, revisions, result, cancellation);
            await _unfinished.EndAsync(endsAll: place.AreAll && options.Replaces, cancellation);
            return result;
        }
        catch (BackupRefusedException refused)
        {
            throw new BackupRefusedException(
                refused.Fault with { Outcome = Outcome.Unknown, Detail = _unfinished.DescribeFailure(refused, options, result) });
        }
        catch (Exception failure) when (failure is BackupStoreException or DamagedBackupException)
        {
            throw new IncompleteRestoreException(_unfinished.DescribeFailure(failure, options, result), failure);
        }
    }

    private async Task<RestoreResult> ApplyAsync(
        RestorePlan plan,
        RestoredKeys place,
        RestoreOptions options,
        CatalogWriter? indexes,
        RestoredRevisions revisions,
        RestoreResult result,
        CancellationToken cancellation)
    {
        await (place.HasKeys ? revisions.RaisePartitionsAsync(cancellation) : Task.CompletedTask);
        Func<Slot, ulong> before = await _calls.ReadSlotPositionsAsync(cancellation);
        await MakeRoomAsync(place, result.ReplacesKeys, before, cancellation);
        var evictions = new EvictionCounter(cluster, clock);
        (long written, long kept) = await WriteAsync(plan, place, evictions, cancellation);
        if (result.ReplacesKeys)
        {
            await new PresentKeys(_calls, place).DeleteAsync(before, cancellation);
        }

        result = result with { Keys = result.Keys - kept, Kept = result.Kept + kept };
        if (evictions.Count is > 0 and long evicted)
        {
            long left = place.HasKeys ? await CountExistingAsync(place, replaces: true, cancellation) : 0;
            result = result with { Evicted = evicted, Keys = Math.Min(result.Keys, left) };
        }

        IEnumerable<SpaceAccess> spaceAccess = (options.WithSettings ? plan.Users?.Spaces : null) ?? [];
        await _records.ChangeUsersAsync(
            [.. spaceAccess.Select(static space => new SpaceAccessChange(SpaceAccessAction.Restore, Restored: space).In(space.Keyspace))],
            cancellation);
        await PublishSpacesAsync(options.Replaces, revisions, cancellation);
        await (place.AreAll && !options.SkipsSpaces ? revisions.RaiseLaterSpacesAsync(_spaces.Keys, cancellation) : Task.CompletedTask);
        FunctionLibrary[] libraries = [.. ((place.AreAll ? plan.Libraries?.All : null) ?? [])
            .Where(library => !options.OnlyMissing || !cluster.Libraries.All.Any(present => present.Name == library.Name))];
        if (libraries.Length > 0)
        {
            await RestoreLibrariesAsync(libraries, cancellation);
        }

        await (indexes?.WriteAsync(cancellation) ?? Task.CompletedTask);
        await (place.AreAll ? SettingsWriter.WriteAsync(cluster, _records, plan.Parts.Last().Manifest, cancellation) : Task.CompletedTask);
        if (options.WithSettings)
        {
            await RestoreNameAsync(plan.Parts.Last().Manifest, cancellation);
            await _records.ChangeUsersAsync(plan.Users?.Users ?? [], cancellation);
        }

        return result with { Written = written };
    }

    private static BackupRefusedException Refusal(FaultCode code, string detail) => new(new Fault(code, Outcome.NotApplied, detail));

    private async Task CheckSpacesAsync(IReadOnlyList<SpaceName> spaces, RestoreOptions options, CancellationToken cancellation)
    {
        if (options.Space is { } wanted && spaces.Count == 0)
        {
            throw new NoBackupException($"the backup has no etcd keyspace named '{wanted}' at that time");
        }

        if (!options.Replaces && spaces.Except(await FindUnusedAsync(spaces, cancellation)).FirstOrDefault() is { } used)
        {
            throw Refusal(
                FaultCode.AlreadyExists,
                $"the etcd keyspace '{used}' is not empty: overwrite it with --replace, or leave it out with --no-etcd");
        }
    }

    private async Task<List<SpaceName>> FindUnusedAsync(IReadOnlyList<SpaceName> spaces, CancellationToken cancellation) =>
        await spaces.ToAsyncEnumerable()
            .Where(async (space, token) => !(await _calls.CallAsync(SpaceCalls.Size(space), token)).Result.IsInUse)
            .ToListAsync(cancellation);

    private async Task ProtectSpacesAsync(SpaceProtectionPlan protection, CancellationToken cancellation)
    {
        (IReadOnlyList<UserChange> users, IReadOnlyList<UserChange> access) = protection.FindChanges();
        try
        {
            await _records.ChangeUsersAsync(users, cancellation);
            await _records.ChangeUsersAsync(access, cancellation);
        }
        catch (BackupRefusedException refused)
        {
            throw new BackupRefusedException(refused.Fault with
            {
                Detail = "no keys were restored, because the backup has an etcd keyspace that needs a login, "
                    + $"and it can't be protected here (--no-etcd leaves it out): {refused.Message}",
            });
        }
    }

    private async Task<long> CountExistingAsync(RestoredKeys place, bool replaces, CancellationToken cancellation)
    {
        var present = new PresentKeys(_calls, place);
        return replaces ? await present.CountAsync(cancellation)
            : !await present.AnyAsync(cancellation) ? 0
            : throw Refusal(
                FaultCode.AlreadyExists,
                "keys already exist where the backup would be restored: keep them with --missing, overwrite them with --replace, "
                + "or restore under another prefix with --into");
    }

    private async Task PublishSpacesAsync(bool replaces, RestoredRevisions revisions, CancellationToken cancellation)
    {
        try
        {
            // No space is replaced until all drafts are complete.
            await Task.WhenAll(_spaces.Values.Select(space => space.SendAsync(cancellation)));
            await Task.WhenAll(_spaces.Select(async space =>
                await space.Value.PublishAsync(replaces, await revisions.FindFloorAsync(space.Key, cancellation), cancellation)));
        }
        catch
        {
            await DiscardSpacesAsync();
            throw;
        }
    }

    private async Task DiscardSpacesAsync()
    {
        using var timeout = new CancellationTokenSource(CleanupTimeout, clock);
        await Task.WhenAny(Task.WhenAll(_spaces.Values.Select(space => space.DiscardAsync(timeout.Token))));
    }

    /// <summary>Deletes the keys that will be gone in the end. They may be what fills the cluster's memory.</summary>
    private async Task MakeRoomAsync(RestoredKeys place, bool replaces, Func<Slot, ulong> before, CancellationToken cancellation)
    {
        if (replaces || _unfinished.FollowsAttempt)
        {
            bool IsSurplus(ReadOnlySpan<byte> key) =>
                (_unfinished.FollowsAttempt && StagedKeys.IsStaging(key)) || (replaces && place.Covers(key) && !_names.MayContain(key));
            await new PresentKeys(_calls, place) { Filter = IsSurplus }.DeleteAsync(before, cancellation);
        }
    }

    /// <summary>Returns the number of writes, and of the missing keys that clients have created meanwhile.</summary>
    private async Task<(long Written, long Kept)> WriteAsync(
        RestorePlan plan, RestoredKeys place, EvictionCounter evictions, CancellationToken cancellation)
    {
        _layout = _calls.Layout;
        PartitionWriter[] writers = [.. Enumerable.Range(0, _layout.Partitions).Select(_ => new PartitionWriter(_calls, evictions, clock))];
        int all = plan.Parts.Sum(static part => part.Manifest.Files.Count);
        try
        {
            await foreach (ReplayedBlock read in Replay.ReadAsync(store, plan, copyLast: false, cancellation))
            {
                _unfinished.RequireNotSuperseded();
                await WriteAsync(read, place, writers, evictions, cancellation);
                await PublishIfDueAsync(read.Position, writers, evictions, cancellation);
                await Task.WhenAll(_spaces.Values.Where(static space => space.IsDue).Select(space => space.SendAsync(cancellation)));
                await (_absent.IsDue ? _absent.SendAsync(cancellation) : Task.CompletedTask);
                progress.Report(new BackupProgress("restoring", read.Done, all, "files"));
            }

            await Task.WhenAll(writers.Select(writer => writer.FlushAsync(cancellation)));
            await _absent.SendAsync(cancellation);
            await evictions.SettleAsync(cancellation);
            await Task.WhenAll(writers.Select(writer => writer.DeleteIncompleteAsync(hasFailed: false, cancellation)));
            await _staged.PublishAsync(long.MaxValue, keepsExisting: _missing is not null, cancellation);
            return (writers.Sum(static writer => writer.Count) + _absent.Count, _staged.Kept + _absent.Kept);
        }
        catch
        {
            // The first failure is the one to report, whatever becomes of the cleanup.
            using var timeout = new CancellationTokenSource(CleanupTimeout, clock);
            await Task.WhenAny(Task.WhenAll(writers.Select(writer => writer.DeleteIncompleteAsync(hasFailed: true, timeout.Token))));
            await Task.WhenAny(_staged.DiscardAsync(timeout.Token));
            await DiscardSpacesAsync();
            throw;
        }
    }

    private async Task WriteAsync(
        ReplayedBlock read, RestoredKeys place, PartitionWriter[] writers, EvictionCounter evictions, CancellationToken cancellation)
    {
        ReadOnlyMemory<byte> changes = read.Block.Changes;
        while (!changes.IsEmpty)
        {
            // Until a writer has to wait for the cluster, or changes have to be staged.
            changes = changes[^Take(changes.Span, read, place, writers, out PartitionWriter? full, out Staging? staging)..];
            await PartitionWriter.SendAsync(full, writers, cancellation);
            if (staging is null)
            {
                continue;
            }

            foreach (DeferredChange next in staging.Changes)
            {
                byte[] name = _staged.NameOf(staging.Name, next.Change, _edited, staging.IsComplete);
                PartitionWriter writer = WriterOf(name, writers);
                await PartitionWriter.SendAsync(writer.Add(name, next.Change, next.Continues) ? writer : null, writers, cancellation);
            }

            // One block of small edits can complete thousands of large keys.
            await PublishIfDueAsync(read.Position - 1, writers, evictions, cancellation);
        }
    }

    private PartitionWriter WriterOf(byte[] name, PartitionWriter[] writers) => writers[_layout.PartitionOf(_calls.SlotOf(name)).Value];

    private async Task PublishIfDueAsync(
        long position, PartitionWriter[] writers, EvictionCounter evictions, CancellationToken cancellation)
    {
        // With eviction, it is known only at the end whether a key is whole.
        if (_staged.IsDue(position) && !evictions.MayEvict)
        {
            await Task.WhenAll(writers.Select(writer => writer.FlushAsync(cancellation)));
            await _staged.PublishAsync(position, keepsExisting: _missing is not null, cancellation);
        }
    }

    private int Take(
        ReadOnlySpan<byte> changes,
        in ReplayedBlock read,
        RestoredKeys place,
        PartitionWriter[] writers,
        out PartitionWriter? full,
        out Staging? staging)
    {
        (full, staging) = (null, null);
        while (full is null && staging is null && ChangeItem.TryRead(ref changes, out ChangeItem change))
        {
            if (read.Includes(change) && place.NameOf(change) is { } name
                && _missing?.Contains(name) != false && _edited.Counts(ref change, out bool continues))
            {
                if (_edited.IsInParts(change.Key) || (_stagesSteps && _edited.EndsWithStep(change.Key)))
                {
                    (full, staging) = Collect(name, change, continues, writers);
                }
                else if (_missing is null)
                {
                    PartitionWriter writer = WriterOf(name, writers);
                    full = writer.Add(name, change, continues) ? writer : null;
                }
                else if (_missing.TakeLast(name, change.Revision))
                {
                    _absent.Add(name, change);
                }
            }
            else if (read.Includes(change) && place.SpaceOf(change) is { } space
                && _spaces.TryGetValue(space, out SpaceWriter? draft) && _edited.Counts(ref change, out _))
            {
                draft.Add(change);
            }
        }

        return changes.Length;
    }

    /// <summary>Takes a change of a key that needs several writes. Returns a writer that is full, or the changes to stage.</summary>
    private (PartitionWriter? Full, Staging? Staging) Collect(byte[] name, in ChangeItem change, bool continues, PartitionWriter[] writers)
    {
        bool overwrites = _stagesSteps && _missing is null;
        bool isLast = !_edited.HasLater(change);
        long bytes = _deferred.BytesWith(change);
        if (!isLast && !_staged.Contains(name) && (overwrites || bytes <= MaxSmallKeyBytes))
        {
            _deferred.Add(change, continues);
            return default;
        }

        bool isComplete = isLast && (!_edited.IsInParts(change.Key) || EditScopes.Of(change) == EditScope.Step);
        IEnumerable<DeferredChange> changes = _deferred.Take(change, continues);
        if (overwrites && isComplete && bytes <= MaxSmallKeyBytes && !_edited.IsInParts(change.Key))
        {
            PartitionWriter writer = WriterOf(name, writers);
            return (writer.Replace(name, [.. changes]) ? writer : null, null);
        }

        return (null, new Staging(name, changes, isComplete));
    }

    private async Task RestoreNameAsync(BackupManifest newest, CancellationToken cancellation)
    {
        var change = new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = newest.Name ?? "", Label = newest.Label ?? "" };
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        await _calls.AskAsync(new Request { Operation = Operation.Place, Value = value }, cancellation);
    }

    /// <summary>Each takes the place of the one of its name; others stay.</summary>
    private Task RestoreLibrariesAsync(FunctionLibrary[] libraries, CancellationToken cancellation) =>
        _records.ChangeLibrariesAsync(new LibraryChange(cluster.Libraries.Version) { Put = libraries }, cancellation);

    /// <summary>Changes to write under the staging key of a name, and whether they are its last.</summary>
    private sealed record Staging(byte[] Name, IEnumerable<DeferredChange> Changes, bool IsComplete);
}
