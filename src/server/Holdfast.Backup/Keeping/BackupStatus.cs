using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Backup.Keeping;

/// <summary>How the backups of a cluster stand, as the node knows it that takes them.</summary>
public sealed record BackupStatus
{
    /// <summary>Backups count as stalled after this time and three intervals of the schedule without progress.</summary>
    private static readonly TimeSpan StallGrace = TimeSpan.FromMinutes(1);

    /// <summary>A gap that a new full backup closes within this time is not a problem.</summary>
    private static readonly TimeSpan GapGrace = TimeSpan.FromMinutes(1);

    /// <summary>All that was acknowledged before can be restored; null before the first backup is whole.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>When a backup was last read back and found whole.</summary>
    public DateTimeOffset? Checked { get; init; }

    /// <inheritdoc cref="BackupView.GapSince"/>
    public DateTimeOffset? GapSince { get; init; }

    /// <summary>Why backups fail; null when they don't.</summary>
    public string? Problem { get; init; }

    /// <summary>When backups last made progress, or this node started to take them.</summary>
    public required DateTimeOffset Progressed { get; init; }

    /// <summary>The same as all nodes show it. A long time without progress is a problem too, whatever the cause.</summary>
    public BackupView Describe(DateTimeOffset now, BackupSchedule schedule)
    {
        TimeSpan idle = now - Progressed;
        string? stall = idle > (3 * schedule.Every) + StallGrace
            ? string.Create(CultureInfo.InvariantCulture, $"nothing has been backed up since {Progressed.UtcDateTime:u}")
            : null;
        string? gap = GapSince is { } since && now - since > GapGrace
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"changes left the history at {since.UtcDateTime:u} before the backup could read them, and no new full backup is complete")
                + "; to keep more history, raise --watch-history"
            : null;
        return new BackupView(Until, Checked)
        {
            GapSince = GapSince,
            IsPaused = schedule.IsPaused,
            Problem = schedule.IsPaused ? null : Problem ?? gap ?? stall,
        };
    }
}
