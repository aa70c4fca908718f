using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Keeps revisions from going back. Clients may hold any revision of the backup's cluster, as a fencing token or a condition, even one
/// from after the restored point or the last backup.
/// </summary>
/// <param name="calls">The cluster.</param>
/// <param name="clock">The time.</param>
/// <param name="manifests">The last manifest of the plan, and the newest one of its cluster.</param>
internal sealed class RestoredRevisions(ClusterCalls calls, TimeProvider clock, BackupManifest[] manifests)
{
    private bool IsOtherCluster => manifests[0].Cluster != calls.Cluster.View.Id;

    private ulong HighestPosition => manifests.SelectMany(static manifest => manifest.To).Max();

    /// <summary>Reads the highest revisions that the backups know.</summary>
    public static async Task<RestoredRevisions> ReadAsync(
        ClusterCalls calls, TimeProvider clock, IBackupStore store, RestorePlan plan, CancellationToken cancellation)
    {
        BackupManifest restored = plan.Parts.Last().Manifest;
        List<NamedPart> later = await ManifestFiles.ListAsync(store, restored.Cluster, BackupKind.Changes, plan.Time, null, cancellation);
        BackupManifest? newest = null;
        for (int i = later.Count - 1; i >= 0 && newest is null; i--)
        {
            newest = await ManifestFiles.TryReadAsync(store, later[i].Name, cancellation);
        }

        return new RestoredRevisions(calls, clock, [restored, newest ?? restored]);
    }

    /// <summary>Raises the revisions of ordinary keys, and with them those of all spaces that don't exist yet.</summary>
    public Task RaisePartitionsAsync(CancellationToken cancellation) =>
        IsOtherCluster ? calls.RaiseRevisionsAsync(HighestPosition + Revision.MaxLost, cancellation) : Task.CompletedTask;

    /// <summary>The revision after which a space must continue; zero if its own revision is high enough.</summary>
    public async Task<long> FindFloorAsync(SpaceName space, CancellationToken cancellation)
    {
        long recorded = manifests.Max(manifest => manifest.SpaceRevisions?.GetValueOrDefault(space.ToString())) ?? 0;
        long current = (await calls.CallAsync(SpaceCalls.Size(space), cancellation)).Header.Revision;

        // The partitions' revisions stand in for a space that the backups don't record, as in a recovery.
        long floor = Math.Max(recorded, (long)HighestPosition) + (long)Revision.MaxLost;

        // The backup's own cluster is behind only if a recovery has lost the space.
        return current < (IsOtherCluster ? floor : recorded) ? floor : 0;
    }

    /// <summary>
    /// Raises the unused spaces that the restored point lacks, where raising the partitions may not suffice: those that exist here, and
    /// those of the newest backup, which an import may have raised far above their partitions.
    /// </summary>
    public async Task RaiseLaterSpacesAsync(IEnumerable<SpaceName> restored, CancellationToken cancellation)
    {
        string[] names = [.. manifests[^1].SpaceRevisions?.Keys ?? [], .. ManifestFiles.SpaceRevisionsIn(calls.Cluster.View).Keys];
        foreach (string name in names.Except(restored.Select(static space => space.ToString())))
        {
            if (SpaceName.TryParse(name, out SpaceName? space) && await FindFloorAsync(space, cancellation) is > 0 and long floor
                && !(await calls.CallAsync(SpaceCalls.Size(space), cancellation)).Result.IsInUse)
            {
                var empty = new SpaceWriter(calls, clock, space);
                await empty.SendAsync(cancellation);
                await empty.PublishAsync(replaces: false, floor, cancellation);
            }
        }
    }
}
