using Holdfast.Api;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Restoring;

/// <summary>A manifest with what its name says.</summary>
/// <param name="Part">Its name.</param>
/// <param name="Manifest">Its content.</param>
internal sealed record ReadPart(NamedPart Part, BackupManifest Manifest)
{
    /// <summary>Its id.</summary>
    public string Id => Part.Id;
}

/// <summary>What a moment is restored from: a copy of all pairs, and the changes that follow it up to there.</summary>
internal sealed record RestorePlan
{
    /// <summary>Two writers can have moments this close together that don't follow from each other.</summary>
    private static readonly TimeSpan Precision = TimeSpan.FromSeconds(1);

    private RestorePlan(ReadPart copy, IReadOnlyList<ReadPart> changes)
    {
        (Copy, Changes) = (copy, changes);
        Time = Parts.Max(static part => part.Manifest.Time);
        Indexes = Parts.LastOrDefault(static part => part.Manifest.Indexes is not null)?.Manifest.Indexes ?? [];
    }

    /// <summary>The copy.</summary>
    public ReadPart Copy { get; }

    /// <summary>The changes, in the order in which they are to be made.</summary>
    public IReadOnlyList<ReadPart> Changes { get; }

    /// <summary>The moment: all that was acknowledged before is restored.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>The earliest time that can be restored from this copy: when the changes had reached the copy's end.</summary>
    public DateTimeOffset Earliest => Copy.Manifest.To.AreUpTo(Copy.Manifest.From)
        ? Copy.Part.Time
        : Parts.Take(2 + Changes.Count(part => !Copy.Manifest.To.AreUpTo(part.Manifest.To))).Max(static part => part.Part.Time);

    /// <summary>The name of the restore point; null for a plan that was chosen by time.</summary>
    public string? Point { get; init; }

    /// <summary>False when a missing part cuts off later changes; for a point, see <see cref="BackupPoint.IsExact"/>.</summary>
    public bool IsExact { get; init; } = true;

    /// <summary>The revisions of the cluster at that moment.</summary>
    public IReadOnlyList<ulong> Positions => Parts.Last().Manifest.To;

    /// <summary>The newest users on record at that moment; null when there were none.</summary>
    public BackupUsers? Users => Parts.LastOrDefault(static part => part.Manifest.Users is not null)?.Manifest.Users;

    /// <summary>The libraries of functions at that moment; null when there never were any.</summary>
    public FunctionLibraries? Libraries => Parts.LastOrDefault(static part => part.Manifest.Libraries is not null)?.Manifest.Libraries;

    /// <summary>The encoded catalog of indexes at that moment.</summary>
    public byte[] Indexes { get; init; }

    /// <summary>All of it, in the order in which it is to be read.</summary>
    public IEnumerable<ReadPart> Parts => Changes.Prepend(Copy);

    /// <summary>The failure to report when changes after the plan's end are missing.</summary>
    public DamagedBackupException DescribeGap() => new(
        BackupNames.ManifestsOf(Copy.Manifest.Cluster, BackupKind.Changes),
        "the backups have a gap, because writes outran them or an incremental backup is missing; until a new full backup is complete, "
            + $"the data can be restored only up to {Time:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}");

    /// <summary>
    /// The changes that go on where the copy or others end, as far as they come; null when that is before the copy's end. Several nodes may have written the same ones,
    /// to other moments.
    /// </summary>
    internal static RestorePlan? Follow(ReadPart copy, IReadOnlyList<ReadPart> changes)
    {
        ulong[] reached = [.. copy.Manifest.From];
        var taken = new List<ReadPart>();

        // Moments follow each other, so their revisions rise together, whatever the clocks of the nodes said.
        foreach (ReadPart next in changes
            .Where(part => part.Manifest.Time >= copy.Manifest.Time || !part.Manifest.To.AreUpTo(copy.Manifest.From))
            .OrderBy(static part => part.Manifest.To.Aggregate(0UL, static (sum, position) => sum + position))
            .ThenBy(static part => part.Manifest.Time))
        {
            // A part that starts too late isn't the end: a longer one of another writer may bridge the gap.
            if (reached.AreUpTo(next.Manifest.To) && next.Manifest.From.AreUpTo(reached))
            {
                taken.Add(next);
                reached = [.. next.Manifest.To];
            }
        }

        var plan = new RestorePlan(copy, taken);
        bool isCutOff = changes.Any(part => !part.Manifest.To.AreUpTo(reached)
            && (!part.Manifest.From.AreUpTo(reached) || part.Manifest.Time - plan.Time > Precision));
        return copy.Manifest.To.AreUpTo(reached) ? plan with { IsExact = !isCutOff } : null;
    }
}

/// <summary>There is no backup that could be restored; the message says where none is.</summary>
public sealed class NoBackupException(string message) : Exception(message);
