using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Keeping;

/// <summary>
/// Deletes what nobody can want any more. What a moment within the time that is kept is restored from stays: the newest copy of all pairs from before that time that was read
/// back, and all after it.
/// </summary>
internal static class Retention
{
    /// <summary>A day of changes is about 17,000 files. Not all stores can delete several in one request.</summary>
    private const int MaxInFlight = 4;

    /// <summary>Deletes what is older. Gives how many files went.</summary>
    public static async Task<int> RunAsync(IBackupStore store, string cluster, DateTimeOffset keepFrom, CancellationToken cancellation)
    {
        if (await FindOldestAsync(store, cluster, keepFrom, cancellation) is not { } oldest)
        {
            return 0;
        }

        // Manifests first: what has none doesn't count, if this is cut off.
        int deleted = 0;
        foreach (string folder in Enum.GetValues<BackupKind>().Select(kind => BackupNames.ManifestsOf(cluster, kind)).Append(BackupNames.DataOf(cluster)))
        {
            IAsyncEnumerable<string> old = store.ListAsync(folder, "", cancellation)
                .TakeWhile(file => string.CompareOrdinal(file, folder + BackupNames.TextOf(oldest.Time)) < 0)
                .Where(static file => BackupNames.TimeOf(file) is not null);
            await Parallel.ForEachAsync(old, new ParallelOptions { MaxDegreeOfParallelism = MaxInFlight, CancellationToken = cancellation },
                async (file, token) =>
                {
                    await store.DeleteAsync(file, token);
                    Interlocked.Increment(ref deleted);
                });
        }

        return deleted;
    }

    private static async Task<NamedPart?> FindOldestAsync(IBackupStore store, string cluster, DateTimeOffset keepFrom, CancellationToken cancellation)
    {
        List<NamedPart> copies = await ManifestFiles.ListAsync(store, cluster, BackupKind.Pairs, from: null, keepFrom, cancellation);
        foreach (NamedPart check in (await ManifestFiles.ListAsync(store, cluster, BackupKind.Check, from: null, to: null, cancellation)).AsEnumerable().Reverse())
        {
            string? copy = (await ManifestFiles.TryReadAsync(store, check.Name, cancellation))?.Checked;
            if (copies.Find(part => part.Id == copy) is { } found)
            {
                return found;
            }
        }

        return null;
    }
}
