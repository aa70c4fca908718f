using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Writes what changes in a cluster from one moment to the next. Others may do the same at the same time: a restore takes of each part what
/// it doesn't have yet. One caller.
/// </summary>
/// <param name="calls">The cluster.</param>
/// <param name="store">Where backups go.</param>
/// <param name="clock">The time.</param>
/// <param name="start">The moment up to which the changes are written already, or not needed.</param>
/// <param name="points">Writes the named restore points.</param>
internal sealed class ChangeStream(ClusterCalls calls, IBackupStore store, TimeProvider clock, Moment start, PointWriter points)
{
    private long _usersVersion = -1;
    private ulong _librariesVersion;
    private ulong _settingsVersion;
    private IReadOnlyDictionary<string, long> _spaceRevisions = new Dictionary<string, long>();

    /// <summary>The catalog that a restore of <see cref="Reached"/> would find; null if that is not certain.</summary>
    private ulong? _indexesId = start.Definitions?.Indexes.Id;

    /// <summary>The moment up to which everything is written.</summary>
    public Moment Reached { get; private set; } = start;

    /// <summary>The id of the last part that this stream wrote.</summary>
    public string? LastId { get; private set; }

    /// <summary>Supplies the moments between steps; null outside the schedule.</summary>
    public MomentSampler? Sampler { get; init; }

    /// <summary>Knows how deletions were released; null outside the schedule.</summary>
    public ReleaseLookup? Releases { get; init; }

    /// <summary>See <see cref="BackupManifest.IsForUndo"/>. Such a stream writes a part even if nothing has changed.</summary>
    public bool IsForUndo { get; init; }

    /// <summary>See <see cref="BackupManifest.TotalBytes"/>.</summary>
    public long TotalBytes { get; set; }

    /// <summary>See <see cref="BackupManifest.UnbrokenSince"/>.</summary>
    public DateTimeOffset UnbrokenSince { get; set; } = start.Time;

    /// <summary>See <see cref="BackupManifest.PreviousGaps"/>.</summary>
    public string? PreviousGaps { get; set; }

    /// <summary>The cluster's feature level at <see cref="Reached"/>; null if it is not known.</summary>
    public uint? FeatureLevel { get; set; } = calls.Cluster.View.FeatureLevel?.Active;

    /// <summary>A full backup may store a catalog that no step sees. The next part then has to supersede it.</summary>
    public void NoteCopy(Moment began) => _indexesId = began.Definitions?.Indexes.Id == _indexesId ? _indexesId : null;

    /// <summary>Writes what has changed until now. Null when nothing has.</summary>
    /// <exception cref="ChangesLostException">The cluster no longer has all of it.</exception>
    public async Task<BackupManifest?> AdvanceAsync(CancellationToken cancellation)
    {
        // Reading the revisions writes nothing; a moment costs each partition log entries.
        DateTimeOffset before = clock.GetUtcNow();
        ulong[] now = await calls.ReadPositionsAsync(cancellation);
        Definitions definitions = await calls.ReadDefinitionsAsync(cancellation);
        bool hasNewDefinitions = HasNewIndexes(definitions, Sampler?.Between(Reached, new Moment(before, now, ClusterMs: 0)) ?? [])
            || NewUsersIn(definitions) is not null || NewLibrariesIn(definitions) is not null || definitions.Versions != Reached.Versions;
        ulong settingsVersion = calls.Cluster.Settings.Version;
        if (now.AsSpan().SequenceEqual(Reached.Positions) && !hasNewDefinitions && !IsForUndo
            && settingsVersion == _settingsVersion && !HasUnrecordedSpace())
        {
            (Reached, FeatureLevel) = (Reached with { Time = before }, calls.Cluster.View.FeatureLevel?.Active);
            return null;
        }

        ChangeAttempts.RequireProgress(Reached.Positions, now);
        HistoryMoments? histories = null;
        BackupManifest manifest = await new ChangeAttempts(calls, clock) { CountsKeys = true, CopiesOverflows = true }.RunAsync(
            (moment, overflows, maxStringBytes) =>
                WriteAsync(moment, overflows, histories ??= new(calls, moment, clock.GetUtcNow()), maxStringBytes, cancellation),
            cancellation);
        (_settingsVersion, _spaceRevisions) = (settingsVersion, manifest.SpaceRevisions!);
        return manifest;
    }

    /// <summary>Writes what has changed until a moment; null when that has to be repeated with a kept moment.</summary>
    private async Task<BackupManifest?> WriteAsync(
        Moment moment, Overflows overflows, HistoryMoments histories, int maxStringBytes, CancellationToken cancellation)
    {
        Definitions definitions = moment.Definitions!;
        IReadOnlyList<Sample> samples = Sampler?.Between(Reached, moment) ?? [];
        Moment[] moments = [Reached, .. samples.Select(static sample => sample.ToMoment()), moment];
        List<NamedPoint> named = await DeletionPoints.FindAsync(calls, moments, Releases, cancellation);
        List<Moment> found = overflows.Partitions.Count == 0 ? await FillGapsAsync(histories, moments, cancellation) : [];
        string id = BackupNames.NewId(moment.Time);
        await using var writer = new DataWriter(store, calls.Cluster.View.Id!, id);
        var part = new ChangePart(
            calls, writer, Reached.Positions, moment,
            [.. moments[1..^1].Concat(found).Select(static one => one.Positions), .. named.Select(static one => one.Positions)], overflows)
        {
            MaxStringBytes = maxStringBytes,
        };
        if (!await part.TryWriteAsync(cancellation))
        {
            return null;
        }

        // These can lie inside a hand-over, where the copy of a whole partition would lack the keys in transit.
        found.RemoveAll(one => overflows.Partitions.Count > 0 || !part.CanRestore(one.Positions));
        Moment[] recorded = [Reached, .. moments[1..^1].Where(sample => part.CanRestore(sample.Positions)), moment];
        IEnumerable<Moment> restorable = recorded[1..^1].Concat(WithKnownDefinitions(found, recorded));
        IReadOnlyList<MomentGap>? gaps = Sampler?.FindGaps([Reached, .. restorable.OrderBy(static one => one.Time), moment]);
        BackupMoment[] described =
            [.. Describe(samples, part).Concat(found.Select(one => Describe(one, part))).OrderBy(static one => one.Time)];
        BackupManifest manifest = part.Describe(ManifestFiles.New(calls.Cluster, BackupKind.Changes, moment.Time)) with
        {
            Keys = moment.Keys,
            Users = NewUsersIn(definitions),
            Libraries = NewLibrariesIn(definitions),
            Versions = definitions.Versions,
            Moments = described is [] ? null : described,
            Gaps = gaps is [] ? null : gaps,
            PreviousGaps = PreviousGaps,
            IsForUndo = IsForUndo,
            UnbrokenSince = UnbrokenSince,
            Files = await writer.CompleteAsync(cancellation),
            Indexes = HasNewIndexes(definitions, samples) ? definitions.Indexes.Encoded : null,
        };
        manifest = manifest with { TotalBytes = Sampler is null ? null : TotalBytes + manifest.Bytes };
        await ManifestFiles.WriteAsync(store, manifest, id, cancellation);
        foreach (NamedPoint point in named)
        {
            NamedPoint usable = part.CanRestore(point.Positions) ? point
                : point.MoveTo(moments.Last(earlier => earlier.Positions.AreUpTo(point.Positions) && part.CanRestore(earlier.Positions)));
            bool isExact = usable.IsExact && !MayLackDefinitions(usable, recorded);
            points.Add(usable with { IsExact = isExact }, id, part.FlushedBy(usable.Positions));
        }

        (Reached, LastId, TotalBytes) = (moment, id, TotalBytes + manifest.Bytes);
        (_usersVersion, _librariesVersion) = (definitions.Users?.Version ?? _usersVersion, definitions.Libraries.Version);
        (_indexesId, FeatureLevel) = (definitions.Indexes.Id, manifest.FeatureLevel);
        PreviousGaps = manifest.Gaps is null ? PreviousGaps : id;
        return manifest;
    }

    private async Task<List<Moment>> FillGapsAsync(HistoryMoments histories, Moment[] moments, CancellationToken cancellation)
    {
        var found = new List<Moment>();
        foreach ((Moment earlier, Moment later) in moments.Zip(moments.Skip(1)))
        {
            if (FeatureLevel >= FeatureLevels.ChangeTimes && Sampler?.HaveGap(earlier, later) == true)
            {
                found.AddRange(await histories.FindAsync(earlier, later, cancellation));
            }
        }

        return found;
    }

    /// <summary>
    /// The moments from the histories that close a gap. Each is restored with the definitions of the recorded moment before it. If the next
    /// one has others, the time of that change is unknown.
    /// </summary>
    private static IEnumerable<Moment> WithKnownDefinitions(List<Moment> found, Moment[] recorded) =>
        from pair in recorded.Zip(recorded.Skip(1))
        where pair.First.Versions == pair.Second.Versions
        from one in found
        where pair.First.Time < one.Time && one.Time < pair.Second.Time
        select one with { Versions = pair.First.Versions };

    private bool MayLackDefinitions(NamedPoint point, Moment[] recorded) => recorded.Zip(recorded.Skip(1)).Any(pair =>
        pair.First.Positions.AreUpTo(point.Positions) && !pair.Second.Positions.AreUpTo(point.Positions)
        && pair.First.Versions != pair.Second.Versions && Sampler?.HaveGap(pair.First, pair.Second) == true);

    /// <summary>The node's view lags, so the last manifest may lack a space that was just created, or a jump of its revision.</summary>
    private bool HasUnrecordedSpace() => ManifestFiles.SpaceRevisionsIn(calls.Cluster.View).Any(space =>
        !_spaceRevisions.TryGetValue(space.Key, out long recorded) || space.Value - recorded >= SpaceAdminCalls.RevisionBump);

    private BackupUsers? NewUsersIn(Definitions now) => now.Users?.Version != _usersVersion ? now.Users : null;

    private FunctionLibraries? NewLibrariesIn(Definitions now) => now.Libraries.Version != _librariesVersion ? now.Libraries : null;

    private bool HasNewIndexes(Definitions now, IReadOnlyList<Sample> samples) =>
        now.Indexes.Id != _indexesId || samples.Any(sample => sample.Definitions.Indexes.Id != now.Indexes.Id);

    private static BackupMoment Describe(Moment moment, ChangePart part)
    {
        ulong[] flushed = part.FlushedBy(moment.Positions);
        return new BackupMoment(moment.Time, moment.Positions) { Flushed = flushed.Any(static revision => revision > 0) ? flushed : null };
    }

    private List<BackupMoment> Describe(IReadOnlyList<Sample> samples, ChangePart part)
    {
        var moments = new List<BackupMoment>();
        (long usersVersion, ulong librariesVersion, ulong? indexesId) = (_usersVersion, _librariesVersion, _indexesId);
        foreach (Sample sample in samples.Where(sample => part.CanRestore(sample.Positions)))
        {
            (BackupUsers? users, FunctionLibraries libraries, IndexCatalog indexes, _) = sample.Definitions;
            moments.Add(Describe(sample.ToMoment(), part) with
            {
                Users = users?.Version > usersVersion ? users : null,
                Libraries = libraries.Version > librariesVersion ? libraries : null,
                Indexes = indexes.Id != indexesId ? indexes.Encoded : null,
            });
            indexesId = indexes.Id;
            usersVersion = Math.Max(usersVersion, users?.Version ?? -1);
            librariesVersion = Math.Max(librariesVersion, libraries.Version);
        }

        return moments;
    }
}
