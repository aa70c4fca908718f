using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;

namespace Holdfast.Backup.Restoring;

/// <summary>How far long work is.</summary>
/// <param name="Doing">What is being done.</param>
/// <param name="Done">How much of it is done.</param>
/// <param name="Of">How much there is; null when that isn't known.</param>
/// <param name="Unit">What is counted.</param>
public sealed record BackupProgress(string Doing, long Done, long? Of, string Unit);

/// <summary>Reads all that a moment is restored from, and whether it is what was written.</summary>
internal static class BackupCheck
{
    /// <summary>Reads it.</summary>
    /// <param name="store">The backups.</param>
    /// <param name="plan">What to read.</param>
    /// <param name="keys">Counts the keys at that moment, if that is wanted.</param>
    /// <param name="edited">Looks for what was done to collections, if it is to be restored.</param>
    /// <param name="stints">Has it rest, where there are clients to serve.</param>
    /// <param name="progress">Is told how far it is.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <exception cref="DamagedBackupException">A file isn't whole.</exception>
    public static async Task RunAsync(
        IFileSource store, RestorePlan plan, KeyCounter? keys, EditedKeys? edited, Stints? stints, IProgress<BackupProgress>? progress,
        CancellationToken cancellation)
    {
        int all = plan.Parts.Sum(static part => part.Manifest.Files.Count);
        await foreach (ReplayedBlock read in Replay.ReadAsync(store, plan, copyLast: true, cancellation))
        {
            await (keys?.TakeAsync(read, cancellation) ?? Task.CompletedTask);
            edited?.Look(read);
            await (stints?.RestAsync(cancellation) ?? ValueTask.CompletedTask);
            progress?.Report(new BackupProgress("checking", read.Done, all, "files"));
        }
    }

    /// <summary>Records in the store that a plan's copy was read back.</summary>
    public static Task RecordAsync(
        IBackupCluster cluster, IBackupStore store, RestorePlan plan, DateTimeOffset time, CancellationToken cancellation) =>
        ManifestFiles.WriteAsync(
            store, ManifestFiles.New(cluster, BackupKind.Check, time) with { Checked = plan.Copy.Id }, BackupNames.NewId(time),
            cancellation);
}
