using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Restoring;

/// <summary>Finds the copy and the changes that a time or a named restore point is restored from.</summary>
/// <param name="store">The backups.</param>
/// <param name="cluster">The cluster that they are of.</param>
internal sealed class PlanFinder(IBackupStore store, string cluster)
{
    /// <summary>A moment is in a part that was written after it. Parts of a concurrent <c>backup now</c> may come first.</summary>
    private const int MaxLaterParts = 32;

    /// <summary>The reader that all searches share. Without one, each search reads all its manifests from the store.</summary>
    public ChainReader? SharedReader { get; init; }

    /// <summary>The plan for the newest moment up to a time, or for the newest of all.</summary>
    /// <exception cref="DamagedBackupException">A manifest that is needed is damaged.</exception>
    /// <exception cref="NoBackupException">There is nothing to restore.</exception>
    public async Task<RestorePlan> FindAsync(DateTimeOffset? at, CancellationToken cancellation)
    {
        (List<ReadPart> truncated, List<BackupManifest?> later) =
            at is { } time ? await ReadLaterAsync(time, cancellation) : ([], []);
        RestorePlan plan = await FollowAsync(at, static part => !part.IsForUndo, truncated, null, cancellation) ?? throw NoneUpTo(at);

        // The part that held the time may be lost. Then no later part starts where the plan ends.
        bool isInGap = at > plan.Time.AddMilliseconds(1) && later.Count > 0
            && !later.Exists(part => part?.From.AreUpTo(plan.Positions) == true);

        // Another writer's moment in a gap is complete, but one of the gap's own part may lack definitions.
        bool lacksMoment = later.Exists(part => part?.Gaps?.Any(gap => gap.From < at && at < gap.Until
            && (at > plan.Time.AddMilliseconds(1) || part.Moments?.Any(one => gap.From < one.Time && one.Time <= at) == true)) == true);
        return isInGap || lacksMoment ? plan with { IsExact = false } : plan;
    }

    /// <summary>The plan for the newest moment, which must include the given revisions.</summary>
    /// <exception cref="DamagedBackupException">A manifest that is needed is damaged or missing.</exception>
    /// <exception cref="NoBackupException">There is nothing to restore.</exception>
    public async Task<RestorePlan> FindReachingAsync(IReadOnlyList<ulong> positions, bool withUndoParts, CancellationToken cancellation)
    {
        RestorePlan plan = await FollowAsync(null, part => withUndoParts || !part.IsForUndo, [], null, cancellation)
            ?? throw NoneUpTo(null);
        return positions.AreUpTo(plan.Positions) ? plan : throw plan.DescribeGap();
    }

    /// <summary>As <see cref="FindAsync"/>, without any part that was written after the time.</summary>
    public async Task<RestorePlan> FindWrittenByAsync(DateTimeOffset? at, CancellationToken cancellation) =>
        await FollowAsync(at, static part => !part.IsForUndo, [], null, cancellation) ?? throw NoneUpTo(at);

    /// <summary>
    /// The plan for a named restore point. A name without its time, such as <c>before-flushall</c>, means the newest one.
    /// </summary>
    public async Task<RestorePlan> FindPointAsync(string name, CancellationToken cancellation)
    {
        NamedPart found = await ManifestFiles.EnumerateAsync(store, cluster, BackupKind.Points, from: null, cancellation)
            .LastOrDefaultAsync(
                point => name == BackupNames.PointName(point.Id) || name == $"before-{BackupNames.CauseOf(point.Id)}", cancellation)
            ?? throw new NoBackupException($"cluster {cluster} has no restore point '{name}': see holdfast backup list");
        if (await PlanOfAsync(found, cancellation) is { } plan)
        {
            return plan;
        }

        // The earlier state may be hours old, so the operator has to choose it.
        DateTimeOffset time = (await ManifestFiles.ReadAsync(store, found.Name, cancellation)).Time;
        RestorePlan? earlier = await FollowAsync(time, static part => !part.IsForUndo, [], null, cancellation);
        throw new NoBackupException(earlier is null
            ? $"{store.Place} has no complete backup from before the restore point '{name}'"
            : $"the backups have a gap before the restore point '{name}', because changes were lost and no new full backup was complete; "
                + $"the last state before the gap is that of {earlier.Time:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}: to restore it, "
                + "pass this time to --at");
    }

    /// <summary>The plan for the named restore point of exactly this time, as copied from the list; null when there is none.</summary>
    public async Task<RestorePlan?> FindPointAtAsync(DateTimeOffset time, CancellationToken cancellation) =>
        await ManifestFiles.ListAsync(store, cluster, BackupKind.Points, time, time, cancellation) is [var point, ..] && point.Time == time
        && await ManifestFiles.TryReadAsync(store, point.Name, cancellation) is { Point.IsExact: true }
            ? await PlanOfAsync(point, cancellation)
            : null;

    /// <summary>The plan for a named restore point; null when it is in a gap of the backups.</summary>
    public async Task<RestorePlan?> PlanOfAsync(NamedPart named, CancellationToken cancellation)
    {
        BackupManifest point = await ManifestFiles.ReadAsync(store, named.Name, cancellation);
        DateTimeOffset writtenBy = point.Time;
        ReadPart[] last = [];
        if (point.Point?.Part is { } id)
        {
            string name = BackupNames.Manifest(cluster, id, BackupKind.Changes);
            BackupManifest changes = await ManifestFiles.ReadAsync(store, name, cancellation);
            writtenBy = changes.Time;

            // A point at the very end of its part needs all of it, which is read like the parts before.
            last = changes.To.AreUpTo(point.To) ? [] :
            [
                Truncate(
                    new ReadPart(new NamedPart(name, id, changes.Time), changes),
                    new BackupMoment(point.Time, point.To) { Flushed = point.Flushed },
                    [.. (changes.Moments ?? []).Where(moment => moment.To.AreUpTo(point.To))]),
            ];
        }

        RestorePlan? plan = await FollowAsync(writtenBy, part => part.To.AreUpTo(point.To), last, point.To, cancellation);
        return plan is null ? null : plan with
        {
            Time = point.Time,
            Point = BackupNames.PointName(named.Id),
            IsExact = point.Point is { IsExact: true },
            Indexes = point.Indexes ?? plan.Indexes,
        };
    }

    /// <summary>The changes of a part up to an earlier moment. Users, libraries and indexes are those of the last given moment.</summary>
    private static ReadPart Truncate(ReadPart part, BackupMoment end, IReadOnlyList<BackupMoment> moments) => part with
    {
        Manifest = part.Manifest with
        {
            Time = end.Time,
            To = end.To,
            Flushed = end.Flushed ?? new ulong[end.To.Count],
            Users = moments.LastOrDefault(static moment => moment.Users is not null)?.Users,
            Libraries = moments.LastOrDefault(static moment => moment.Libraries is not null)?.Libraries,
            Indexes = moments.LastOrDefault(static moment => moment.Indexes is not null)?.Indexes,
        },
    };

    private NoBackupException NoneUpTo(DateTimeOffset? at) => new(at is { } time
        ? $"{store.Place} has no complete backup of cluster {cluster} from {time:u} or earlier"
        : $"{store.Place} has no complete backup of cluster {cluster}");

    /// <summary>Tries the copies from the newest on, each with the usable parts up to a time and the truncated ones.</summary>
    private async Task<RestorePlan?> FollowAsync(
        DateTimeOffset? writtenBy, Func<BackupManifest, bool> isUsable, IReadOnlyList<ReadPart> truncated, IReadOnlyList<ulong>? goal,
        CancellationToken cancellation)
    {
        ChainReader reader = SharedReader ?? new ChainReader(store, cluster);
        foreach (NamedPart named in await reader.ListCopiesAsync(writtenBy, cancellation))
        {
            var copy = new ReadPart(named, await ManifestFiles.ReadAsync(store, named.Name, cancellation));
            if (!isUsable(copy.Manifest))
            {
                continue;
            }

            await reader.CheckFilesAsync(copy, cancellation);
            (List<ReadPart> changes, List<(DateTimeOffset Time, DamagedBackupException Damage)> damaged) =
                await reader.ReadAsync(copy, writtenBy, cancellation);
            var plan = RestorePlan.Follow(copy, [.. changes.Where(part => isUsable(part.Manifest)), .. truncated]);
            if (plan is not null && goal?.AreUpTo(plan.Positions) == true)
            {
                return plan;
            }

            // Earlier damage doesn't matter. The copy may have been taken because of it.
            if (damaged.Find(part => part.Time > (plan?.Time ?? named.Time)).Damage is { } needed)
            {
                throw needed;
            }

            if (plan is not null && goal is null)
            {
                return plan;
            }
        }

        return null;
    }

    /// <summary>
    /// Reads the first parts that were written after a time. Returns those that start before it, each truncated to its last moment up to
    /// that time, and all their manifests: null for a damaged one.
    /// </summary>
    private async Task<(List<ReadPart> Truncated, List<BackupManifest?> Manifests)> ReadLaterAsync(
        DateTimeOffset at, CancellationToken cancellation)
    {
        var truncated = new List<ReadPart>();
        var manifests = new List<BackupManifest?>();
        await foreach (NamedPart part in ManifestFiles.EnumerateAsync(store, cluster, BackupKind.Changes, at, cancellation)
            .Where(part => part.Time > at).Take(MaxLaterParts))
        {
            BackupManifest? manifest = await ManifestFiles.TryReadAsync(store, part.Name, cancellation);
            manifests.Add(manifest);
            if (manifest is not { Moments: { } moments })
            {
                continue;
            }

            BackupMoment[] earlier = [.. moments.Where(moment => moment.Time <= at)];
            if (earlier.Length > 0)
            {
                truncated.Add(Truncate(new ReadPart(part, manifest), earlier[^1], earlier));
            }

            if (earlier.Length < moments.Count)
            {
                break;
            }
        }

        return (truncated, manifests);
    }
}
