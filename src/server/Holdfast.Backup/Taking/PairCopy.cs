using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>Copies all pairs while others write. What changes meanwhile is in the changes since the copy began, whatever the copy has of it.</summary>
internal sealed class PairCopy(ClusterCalls calls, IBackupStore store, TimeProvider clock, bool isForUndo)
{
    private const int MostAttempts = 10;

    private readonly Stints _stints = new(clock);
    private long _count;
    private long _bytes;
    private ClusterClock _clusterClock;

    /// <summary>How many pairs and bytes were copied until now.</summary>
    public (long Pairs, long Bytes) Progress => (Volatile.Read(ref _count), Volatile.Read(ref _bytes));

    /// <summary>Copies all, and writes the manifest.</summary>
    /// <param name="began">The moment from which on changes are written.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <returns>The manifest's id, and the manifest.</returns>
    public async Task<(string Id, BackupManifest Manifest)> RunAsync(Moment began, CancellationToken cancellation)
    {
        string id = BackupNames.NewId(began.Time);
        _clusterClock = ClusterClock.At(began, clock);
        await using var writer = new DataWriter(store, calls.Cluster.View.Id!, id);
        for (int partition = 0; partition < began.Positions.Length; partition++)
        {
            await CopyAsync(writer, partition, cancellation);
        }

        BackupManifest manifest = ManifestFiles.New(calls.Cluster, BackupKind.Pairs, began.Time) with
        {
            From = began.Positions,
            To = await calls.ReadPositionsAsync(cancellation),
            Count = _count,
            Keys = began.Keys,
            IsForUndo = isForUndo,
            Users = calls.Cluster.Users,
            Libraries = calls.Cluster.Libraries is { Version: > 0 } libraries ? libraries : null,
            Files = await writer.CompleteAsync(cancellation),
            Indexes = began.Indexes?.Encoded,
        };
        await ManifestFiles.WriteAsync(store, manifest, id, cancellation);
        return (id, manifest);
    }

    private async Task CopyAsync(DataWriter writer, int partition, CancellationToken cancellation)
    {
        (long count, long bytes) = (_count, _bytes);
        var block = new PairBlock(writer, partition);
        ListPlace? next = ListPlace.At([]);
        while (next is { } place)
        {
            try
            {
                byte[] page = await calls.ListAsync(partition, place, moment: default, isOneKey: false, cancellation);
                next = block.AddPage(page, _clusterClock.DeadlineOf);
            }
            catch (BackupRefusedException changed) when (changed.Fault.Code == FaultCode.SnapshotGone)
            {
                // It changes faster than it can be read.
                await CopyKeptAsync(block, partition, place.Key, cancellation);
                next = ListPlace.After(place.Key);
            }

            await block.WriteAsync(isLast: next is null, cancellation);
            Volatile.Write(ref _count, count + block.Count);
            Volatile.Write(ref _bytes, bytes + block.Bytes);
            await _stints.RestAsync(cancellation);
        }
    }

    private async Task CopyKeptAsync(PairBlock block, int partition, byte[] key, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            Moment moment = await calls.KeepMomentAsync(cancellation);
            try
            {
                long before = block.Count;
                await block.AddAsync(calls, moment.Kept, key, _clusterClock.DeadlineOf, cancellation);
                if (block.Count == before)
                {
                    // This cancels the parts that were added. The changes lack an expiry until the key is removed.
                    block.AddExpiry(key, new Revision(moment.Positions[partition]));
                }

                return;
            }
            catch (BackupRefusedException lost) when (lost.Fault.Code == FaultCode.SnapshotGone && attempt < MostAttempts)
            {
                // The new parts supersede the earlier ones. A cut may have no room for a string that is replaced.
                if (await block.TryAddStringAsync(calls, key, _clusterClock.DeadlineOf, cancellation))
                {
                    return;
                }
            }
            finally
            {
                await calls.EndMomentAsync(moment);
            }
        }
    }
}
