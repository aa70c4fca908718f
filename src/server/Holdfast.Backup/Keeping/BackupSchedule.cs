using System.Globalization;

namespace Holdfast.Backup.Keeping;

/// <summary>When a cluster is backed up, and how long that is kept.</summary>
public sealed record BackupSchedule
{
    /// <summary>A thousand years. Longer times would overflow the date arithmetic.</summary>
    private const long MaxSeconds = 1_000L * 365 * 86_400;

    /// <summary>How often what has changed is written: the most that is lost with the cluster.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often all pairs are copied, at the latest. The more changes follow a copy, the longer a restore takes.</summary>
    public TimeSpan CopyEvery { get; init; } = TimeSpan.FromDays(1);

    /// <summary>For how long a moment can be restored.</summary>
    public TimeSpan Keep { get; init; } = TimeSpan.FromDays(14);

    /// <summary>Whether nothing is written until somebody says so.</summary>
    public bool IsPaused { get; init; }

    /// <summary>What the cluster has on record; empty for the schedule that nobody changed.</summary>
    public override string ToString() => this == new BackupSchedule() ? "" : string.Create(
        CultureInfo.InvariantCulture,
        $"{(long)Every.TotalSeconds} {(long)CopyEvery.TotalSeconds} {(long)Keep.TotalSeconds}{(IsPaused ? " paused" : "")}");

    /// <summary>Reads what is on record. What this version doesn't know is left out.</summary>
    public static BackupSchedule Parse(string? text)
    {
        string[] words = (text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var usual = new BackupSchedule();
        return words.Length < 3 ? usual : new BackupSchedule
        {
            Every = Seconds(words[0]) ?? usual.Every,
            CopyEvery = Seconds(words[1]) ?? usual.CopyEvery,
            Keep = Seconds(words[2]) ?? usual.Keep,
            IsPaused = words.Contains("paused"),
        };
    }

    private static TimeSpan? Seconds(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
        ? TimeSpan.FromSeconds(Math.Min(seconds, MaxSeconds))
        : null;
}
