using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Restoring;

/// <summary>What backups there are of a cluster.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Copies">The time ranges that can be restored, the newest first.</param>
/// <param name="Points">The most recent named restore points, the newest first.</param>
/// <param name="MissingPoints">The recent points that can't be restored, because the backups have a gap there.</param>
/// <remarks><see cref="PlanFinder"/> decides what is listed, as it decides what is restored.</remarks>
public sealed record BackupList(
    string Cluster, IReadOnlyList<BackupCopy> Copies, IReadOnlyList<RestorePoint> Points, IReadOnlyList<RestorePoint> MissingPoints)
{
    private const int MaxPointsPerCause = 20;

    /// <summary>The backups of each cluster in a place.</summary>
    public static async Task<IReadOnlyList<BackupList>> ReadAsync(IBackupStore store, CancellationToken cancellation)
    {
        var lists = new List<BackupList>();
        foreach (string cluster in await ClustersAsync(store, cancellation))
        {
            // The points come first, so that the reader's cached listings have all files that they need.
            List<NamedPart> named = await ManifestFiles.ListAsync(store, cluster, BackupKind.Points, from: null, to: null, cancellation);
            var reader = new ChainReader(store, cluster) { Skims = true, Data = await StoredData.ListAsync(store, cluster, cancellation) };
            var finder = new PlanFinder(store, cluster) { SharedReader = reader };
            ILookup<bool, RestorePoint> points = await ReadPointsAsync(store, finder, named, cancellation);
            lists.Add(new BackupList(
                cluster, await ReadCopiesAsync(store, cluster, finder, cancellation), [.. points[true]], [.. points[false]]));
        }

        return lists;
    }

    /// <summary>The cluster that an operator named, or else the only one that a place has backups of.</summary>
    /// <exception cref="NoBackupException">The name is no id, or there are several clusters, or none.</exception>
    internal static async Task<string> FindClusterAsync(IBackupStore store, string? named, CancellationToken cancellation)
    {
        if (named is not null)
        {
            return named.Length > 0 && named[0] != '.'
                && named.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_')
                ? named
                : throw new NoBackupException($"'{named}' is not a valid cluster ID: see holdfast backup list");
        }

        IReadOnlyList<string> clusters = await ClustersAsync(store, cancellation);
        return clusters.Count == 1 ? clusters[0]
            : throw new NoBackupException(clusters.Count == 0
                ? $"there are no backups in {store.Place}"
                : $"{store.Place} has backups of several clusters: choose one with --cluster ({string.Join(", ", clusters)})");
    }

    private static async Task<IReadOnlyList<string>> ClustersAsync(IBackupStore store, CancellationToken cancellation)
    {
        var clusters = new List<string>();
        string after = "";
        while (await store.ListAsync("", after, cancellation).FirstOrDefaultAsync(cancellation) is { } name)
        {
            if (name.Split('/') is not [var folder, _, ..])
            {
                after = name;
                continue;
            }

            // The first name in the folder proves nothing: other programs leave files there, too.
            if (await ManifestFiles.EnumerateAsync(store, folder, BackupKind.Pairs, from: null, cancellation).AnyAsync(cancellation))
            {
                clusters.Add(folder);
            }

            // '0' follows '/', so this skips the rest of the folder.
            after = folder + "0";
        }

        return clusters;
    }

    private static async Task<IReadOnlyList<BackupCopy>> ReadCopiesAsync(
        IBackupStore store, string cluster, PlanFinder finder, CancellationToken cancellation)
    {
        HashSet<string?> good = [];
        foreach (NamedPart check in await ManifestFiles.ListAsync(store, cluster, BackupKind.Check, from: null, to: null, cancellation))
        {
            good.Add((await ManifestFiles.TryReadAsync(store, check.Name, cancellation))?.Checked);
        }

        var copies = new List<BackupCopy>();
        var gaps = new KnownGaps(store, cluster);
        RestorePlan? later = null;
        DateTimeOffset? writtenBy = null;
        while (true)
        {
            RestorePlan plan;
            try
            {
                plan = await finder.FindWrittenByAsync(writtenBy, cancellation);
            }
            catch (DamagedBackupException damage) when (BackupNames.TimeOf(damage.File) is { } time)
            {
                (later, writtenBy) = (null, time.AddMilliseconds(-1));
                continue;
            }
            catch (NoBackupException)
            {
                return [.. copies.SelectMany(gaps.Split)];
            }

            await gaps.AddAsync(plan, cancellation);
            if (copies is [.., var last] && last.Id == plan.Copy.Id)
            {
                // Another writer's parts completed the same copy earlier.
                copies[^1] = last with { Time = plan.Earliest };
            }
            else
            {
                copies.Add(Describe(plan, later, good.Contains(plan.Copy.Id)));
            }

            (later, writtenBy) = (plan, plan.Earliest.AddMilliseconds(-1));
        }
    }

    /// <summary>The range of a plan. It ends where the next one starts, unless changes are missing in between.</summary>
    private static BackupCopy Describe(RestorePlan plan, RestorePlan? later, bool isChecked)
    {
        bool isContinued = later?.Parts.Any(part => part.Manifest.From.AreUpTo(plan.Positions)) == true;
        DateTimeOffset until = isContinued ? later!.Earliest : plan.Parts.Max(static part => part.Part.Time);

        // The plan may lack the parts in its middle, so their bytes come from the running totals.
        BackupManifest[] own =
            [.. plan.Changes.Where(part => !(part.Part.Time >= later?.Copy.Part.Time)).Select(static part => part.Manifest)];
        BackupManifest[] scheduled = Array.FindAll(own, static part => part.TotalBytes is not null);
        long total = scheduled.Length == 0 ? 0 : scheduled[^1].TotalBytes!.Value - scheduled[0].TotalBytes!.Value + scheduled[0].Bytes;
        BackupManifest copy = plan.Copy.Manifest;
        return new BackupCopy(
            plan.Copy.Id, plan.Earliest, until, plan.Parts.Last().Manifest.Keys ?? copy.Keys ?? copy.Count,
            copy.Bytes + Math.Max(total, own.Sum(static part => part.Bytes)), isChecked);
    }

    /// <summary>The recent points, by whether they can be restored.</summary>
    private static async Task<ILookup<bool, RestorePoint>> ReadPointsAsync(
        IBackupStore store, PlanFinder finder, List<NamedPart> all, CancellationToken cancellation)
    {
        NamedPart[] recent =
        [
            .. all.GroupBy(static point => BackupNames.CauseOf(point.Id), StringComparer.Ordinal)
                .SelectMany(static ofCause => ofCause.TakeLast(MaxPointsPerCause))
                .OrderByDescending(static point => point.Time),
        ];
        BackupManifest?[] manifests =
            await Task.WhenAll(recent.Select(named => ManifestFiles.TryReadAsync(store, named.Name, cancellation)));
        var points = new List<(bool CanRestore, RestorePoint Point)>();
        foreach ((NamedPart named, BackupManifest? manifest) in recent.Zip(manifests))
        {
            if (manifest?.Point is { } point)
            {
                string name = BackupNames.PointName(named.Id);
                points.Add((
                    await CanRestoreAsync(finder, named, cancellation),
                    new RestorePoint(name, BackupNames.CauseOf(named.Id), point.Scope, manifest.Time, manifest.Keys, point.IsExact)));
            }
        }

        return points.ToLookup(static one => one.CanRestore, static one => one.Point);
    }

    private static async Task<bool> CanRestoreAsync(PlanFinder finder, NamedPart point, CancellationToken cancellation)
    {
        try
        {
            return await finder.PlanOfAsync(point, cancellation) is not null;
        }
        catch (DamagedBackupException)
        {
            return false;
        }
    }
}

/// <summary>A copy of all pairs, which with the changes after it gives all moments of a time range.</summary>
/// <param name="Id">Its id. Several ranges share it if there are gaps between them.</param>
/// <param name="Time">The start of the range.</param>
/// <param name="Until">The start of the next range or gap, or else the last moment at which something had changed.</param>
/// <param name="Pairs">The number of keys at that last moment. For backups of older versions: in the copy.</param>
/// <param name="Bytes">The bytes of the copy and the changes.</param>
/// <param name="IsChecked">Whether it was read back, and is whole.</param>
public sealed record BackupCopy(string Id, DateTimeOffset Time, DateTimeOffset Until, long Pairs, long Bytes, bool IsChecked)
{
    /// <summary>The names of its spaces. Manifests don't have them, so they are known only for a backup that was just taken.</summary>
    public IReadOnlyList<string> Spaces { get; init; } = [];
}

/// <summary>A named restore point.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Cause">What it precedes: <c>flushall</c>, <c>flushdb</c>, <c>clear</c> or <c>restore</c>.</param>
/// <param name="Scope">The database or prefix that was deleted; else empty.</param>
/// <param name="Time">The time of the state that it restores.</param>
/// <param name="Keys">The number of keys in the cluster then; null when it isn't known.</param>
/// <param name="IsExact">False when it lacks the last writes before the deletion.</param>
public sealed record RestorePoint(string Name, string Cause, string Scope, DateTimeOffset Time, long? Keys, bool IsExact);
