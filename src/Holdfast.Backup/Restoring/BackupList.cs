using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Restoring;

/// <summary>What backups there are of a cluster.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Copies">The copies of all pairs, the newest first.</param>
/// <param name="Points">The most recent named restore points, the newest first.</param>
public sealed record BackupList(string Cluster, IReadOnlyList<BackupCopy> Copies, IReadOnlyList<RestorePoint> Points)
{
    private const int MaxPointsPerCause = 20;

    /// <summary>A range can have thousands of parts. Its size comes from the running totals in a few at each end.</summary>
    private const int MaxPartsPerEnd = 16;

    private static readonly TimeSpan TailLength = TimeSpan.FromMinutes(5);

    /// <summary>The backups of each cluster in a place.</summary>
    public static async Task<IReadOnlyList<BackupList>> ReadAsync(IBackupStore store, CancellationToken cancellation)
    {
        var lists = new List<BackupList>();
        foreach (string cluster in await ClustersAsync(store, cancellation))
        {
            lists.Add(new BackupList(
                cluster, await ReadCopiesAsync(store, cluster, cancellation), await ReadPointsAsync(store, cluster, cancellation)));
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

    private static async Task<IReadOnlyList<BackupCopy>> ReadCopiesAsync(IBackupStore store, string cluster, CancellationToken cancellation)
    {
        HashSet<string?> good = [];
        foreach (NamedPart check in await ManifestFiles.ListAsync(store, cluster, BackupKind.Check, from: null, to: null, cancellation))
        {
            good.Add((await ManifestFiles.TryReadAsync(store, check.Name, cancellation))?.Checked);
        }

        var copies = new List<BackupCopy>();
        DateTimeOffset? next = null;
        foreach (NamedPart part
            in Enumerable.Reverse(await ManifestFiles.ListAsync(store, cluster, BackupKind.Pairs, null, null, cancellation)))
        {
            if (await ManifestFiles.TryReadAsync(store, part.Name, cancellation) is not { IsForUndo: false } copy)
            {
                continue;
            }

            (BackupManifest? last, long bytes) = await MeasureAsync(store, cluster, part.Time, next, cancellation);
            DateTimeOffset until = next
                ?? (last is null ? part.Time : DateTimeOffset.FromUnixTimeMilliseconds(last.Time.ToUnixTimeMilliseconds()));
            copies.Add(new BackupCopy(
                part.Id, part.Time, until, last?.Keys ?? copy.Keys ?? copy.Count, copy.Bytes + bytes, good.Contains(part.Id)));
            next = part.Time;
        }

        return copies;
    }

    /// <summary>The last part with changes in a range of time, and the bytes of all of them.</summary>
    private static async Task<(BackupManifest? Last, long Bytes)> MeasureAsync(
        IBackupStore store, string cluster, DateTimeOffset from, DateTimeOffset? to, CancellationToken cancellation)
    {
        DateTimeOffset recently = new[] { from, (to ?? DateTimeOffset.UtcNow) - TailLength }.Max();
        List<NamedPart> tail = await ManifestFiles.ListAsync(store, cluster, BackupKind.Changes, recently, to, cancellation);
        tail = tail.Count > 0 || recently == from
            ? tail : await ManifestFiles.ListAsync(store, cluster, BackupKind.Changes, from, to, cancellation);
        List<BackupManifest> newest = await ReadUntilTotalAsync(store, Enumerable.Reverse(tail).ToAsyncEnumerable(), cancellation);
        if (newest is not [.., { TotalBytes: { } total } end])
        {
            return (newest.FirstOrDefault(), newest.Sum(static part => part.Bytes));
        }

        List<BackupManifest> oldest = await ReadUntilTotalAsync(
            store, ManifestFiles.EnumerateAsync(store, cluster, BackupKind.Changes, from, cancellation), cancellation);
        long before = oldest is [.., { TotalBytes: { } first } start] ? first - start.Bytes : 0;
        return (newest[0], Math.Max(total - before, end.Bytes));
    }

    private static async Task<List<BackupManifest>> ReadUntilTotalAsync(
        IBackupStore store, IAsyncEnumerable<NamedPart> parts, CancellationToken cancellation)
    {
        var read = new List<BackupManifest>();
        await foreach (NamedPart part in parts.Take(MaxPartsPerEnd))
        {
            if (await ManifestFiles.TryReadAsync(store, part.Name, cancellation) is { IsForUndo: false } manifest)
            {
                read.Add(manifest);
                if (manifest.TotalBytes is not null)
                {
                    break;
                }
            }
        }

        return read;
    }

    private static async Task<IReadOnlyList<RestorePoint>> ReadPointsAsync(
        IBackupStore store, string cluster, CancellationToken cancellation)
    {
        IEnumerable<NamedPart> recent =
            (await ManifestFiles.ListAsync(store, cluster, BackupKind.Points, from: null, to: null, cancellation))
            .GroupBy(static point => BackupNames.CauseOf(point.Id), StringComparer.Ordinal)
            .SelectMany(static ofCause => ofCause.TakeLast(MaxPointsPerCause))
            .OrderByDescending(static point => point.Time);
        RestorePoint?[] points = await Task.WhenAll(recent.Select(async named =>
            await ManifestFiles.TryReadAsync(store, named.Name, cancellation) is { Point: { } point } manifest
                ? new RestorePoint(
                    BackupNames.PointName(named.Id), BackupNames.CauseOf(named.Id), point.Scope, manifest.Time, manifest.Keys,
                    point.IsExact)
                : null));
        return [.. points.OfType<RestorePoint>()];
    }
}

/// <summary>A copy of all pairs, which with the changes after it gives all moments until some time.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Time">When it began.</param>
/// <param name="Until">The next copy, or the last moment at which something had changed.</param>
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
