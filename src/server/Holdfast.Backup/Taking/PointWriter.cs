using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Writes named restore points once their changes are in the store. One that fails stays queued for the next step. One caller.
/// </summary>
internal sealed class PointWriter(IBackupCluster cluster, IBackupStore store)
{
    private readonly Queue<Pending> _pending = new();

    /// <summary>Queues a point.</summary>
    /// <param name="point">The point.</param>
    /// <param name="part">See <see cref="BackupPoint.Part"/>.</param>
    /// <param name="flushed">The flushes of that part up to the point.</param>
    public void Add(NamedPoint point, string? part, IReadOnlyList<ulong> flushed) => _pending.Enqueue(new Pending(point, part, flushed));

    /// <summary>Writes the queued points.</summary>
    /// <param name="copy">The full backup that the changes follow; null in a gap.</param>
    /// <param name="cancellation">Cancels it.</param>
    public async Task WriteAsync(BackupManifest? copy, CancellationToken cancellation)
    {
        while (_pending.TryPeek(out Pending? next))
        {
            // A gap may have begun between the deletion's release and its execution.
            if (next.Point.Release?.Saved is { } saved && copy?.To.AreUpTo(next.Point.Positions) != true)
            {
                next = new Pending(next.Point.MoveTo(saved), Part: null, Flushed: []);
            }

            // A concurrent backup finds the same deletions, under the same ids.
            if (await store.ReadAsync(BackupNames.Manifest(cluster.View.Id!, next.Point.Id, BackupKind.Points), cancellation) is null)
            {
                await ManifestFiles.WriteAsync(store, Describe(next), next.Point.Id, cancellation);
            }

            _pending.Dequeue();
        }
    }

    private BackupManifest Describe(Pending pending)
    {
        NamedPoint point = pending.Point;
        bool isExact = point.IsExact || point.Release?.Acknowledged.AreUpTo(point.Positions) == true;
        return ManifestFiles.New(cluster, BackupKind.Points, point.Time) with
        {
            Indexes = point.Release?.Indexes?.Encoded,
            To = point.Positions,
            Flushed = pending.Flushed,
            Keys = point.Keys,
            Point = new BackupPoint(point.Scope, isExact, pending.Part),
        };
    }

    private sealed record Pending(NamedPoint Point, string? Part, IReadOnlyList<ulong> Flushed);
}
