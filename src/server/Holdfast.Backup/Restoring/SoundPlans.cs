using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Restoring;

/// <summary>Finds what a moment is restored from, and reads all of it before anything is changed.</summary>
internal static class SoundPlans
{
    /// <summary>The plan for the restore point or the time that the options name.</summary>
    /// <exception cref="DamagedBackupException">A file isn't whole: the message names it, and the newest moment before that is.</exception>
    public static async Task<RestorePlan> FindAsync(
        IBackupStore store, string cluster, RestoreOptions options, KeyCounter? keys, EditedKeys? edited,
        IProgress<BackupProgress>? progress, CancellationToken cancellation)
    {
        var finder = new PlanFinder(store, cluster);
        DamagedBackupException? damage = null;
        DateTimeOffset? writtenBy = null;
        while (true)
        {
            RestorePlan plan;
            try
            {
                plan = await (writtenBy is { } bound
                    ? finder.FindWrittenByAsync(bound, cancellation) : FindAsync(finder, options, cancellation));
                await BackupCheck.RunAsync(store, plan, keys, edited, stints: null, progress, cancellation);
            }
            catch (DamagedBackupException found) when (BackupNames.TimeOf(found.File) is { } time && !found.IsOffer)
            {
                // What is older doesn't need it.
                damage ??= found;
                writtenBy = time.AddMilliseconds(-1);
                continue;
            }
            catch (NoBackupException) when (damage is not null)
            {
                throw new DamagedBackupException(damage.File, $"{damage.Why}; no older backup is intact") { IsOffer = true };
            }

            return damage is null
                ? plan
                : throw new DamagedBackupException(damage.File,
                    $"{damage.Why}; without this file, the data can be restored only up to "
                    + $"{plan.Time:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}: to restore that state, pass this time to --at") { IsOffer = true };
        }
    }

    private static async Task<RestorePlan> FindAsync(PlanFinder finder, RestoreOptions options, CancellationToken cancellation) =>
        options.Point is { } name ? await finder.FindPointAsync(name, cancellation)
        : (options.At is { } at ? await finder.FindPointAtAsync(at, cancellation) : null)
            ?? await finder.FindAsync(options.At, cancellation);
}
