using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Writes named restore points once their changes are in the store. One that fails stays queued for the next step. One caller.
/// </summary>
internal sealed class PointWriter(IBackupCluster cluster, IBackupStore store)
{
    private readonly Queue<(string Id, BackupManifest Manifest)> _pending = new();

    /// <summary>Queues a point.</summary>
    /// <param name="point">The point.</param>
    /// <param name="part">See <see cref="BackupPoint.Part"/>.</param>
    /// <param name="flushed">The flushes of that part up to the point.</param>
    public void Add(NamedPoint point, string? part, IReadOnlyList<ulong> flushed) => _pending.Enqueue((
        point.Id,
        ManifestFiles.New(cluster, BackupKind.Points, point.Time) with
        {
            To = point.Positions,
            Flushed = flushed,
            Keys = point.Keys,
            Point = new BackupPoint(point.Scope, point.IsExact, part),
        }));

    /// <summary>Writes the queued points.</summary>
    public async Task WriteAsync(CancellationToken cancellation)
    {
        while (_pending.TryPeek(out (string Id, BackupManifest Manifest) next))
        {
            // A concurrent backup finds the same deletions, under the same ids.
            if (await store.ReadAsync(BackupNames.Manifest(next.Manifest.Cluster, next.Id, BackupKind.Points), cancellation) is null)
            {
                await ManifestFiles.WriteAsync(store, next.Manifest, next.Id, cancellation);
            }

            _pending.Dequeue();
        }
    }
}
