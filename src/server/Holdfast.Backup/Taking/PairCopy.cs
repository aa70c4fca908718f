using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>Copies all pairs while others write. What changes meanwhile is in the changes since the copy began, whatever the copy has of it.</summary>
internal sealed class PairCopy(ClusterCalls calls, IFileSink store, TimeProvider clock, bool isForUndo)
{
    private const int MostAttempts = 10;

    private readonly Stints _stints = new(clock);
    private long _count;
    private long _bytes;
    private ClusterClock _clusterClock;

    /// <summary>How many pairs and bytes were copied until now.</summary>
    public (long Pairs, long Bytes) Progress => (Volatile.Read(ref _count), Volatile.Read(ref _bytes));

    /// <summary>Copies all. The caller stores the manifest.</summary>
    /// <param name="began">The moment from which on changes are written.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <returns>The manifest's id, and the manifest.</returns>
    public async Task<(string Id, BackupManifest Manifest)> RunAsync(Moment began, CancellationToken cancellation)
    {
        string id = BackupNames.NewId(began.Time);
        _clusterClock = ClusterClock.At(began, clock);
        await using var writer = new DataWriter(store, calls.Cluster.View.Id!, id);
        var walk = new KeyWalk(calls, ListPlace.At([]));
        while (walk.NextPasses() is [_, ..] passes)
        {
            foreach (KeyWalk.Pass pass in passes)
            {
                await CopyAsync(writer, pass, cancellation);
            }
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
            Indexes = began.Definitions?.Indexes.Encoded,
            Versions = began.Versions,
        };
        return (id, manifest);
    }

    private async Task CopyAsync(DataWriter writer, KeyWalk.Pass pass, CancellationToken cancellation)
    {
        (long count, long bytes) = (_count, _bytes);
        var block = new PairBlock(writer, pass.Partition);
        ListPlace? next = pass.Start;
        while (next is { } place)
        {
            if (place.IsInsideKey)
            {
                await FinishKeyAsync(block, place, cancellation);
                next = ListPlace.After(place.Key);
            }
            else
            {
                byte[]? page = await pass.ReadAsync(place, static at => at.ToRequest() with { MaxStalenessMs = 0 }, cancellation);
                next = page is null ? null : block.AddPage(page, _clusterClock.DeadlineOf, pass);
            }

            await block.WriteAsync(isLast: next is null, cancellation);
            Volatile.Write(ref _count, count + block.Count);
            Volatile.Write(ref _bytes, bytes + block.Bytes);
            await _stints.RestAsync(cancellation);
        }

        pass.Finish();
    }

    /// <summary>The parts of a key must be adjacent, so this follows its slot if that moves.</summary>
    private async Task FinishKeyAsync(PairBlock block, ListPlace place, CancellationToken cancellation)
    {
        try
        {
            await block.AddAsync(calls, kept: null, place, _clusterClock.DeadlineOf, cancellation);
        }
        catch (BackupRefusedException changed) when (changed.Fault.Code == FaultCode.SnapshotGone)
        {
            // It changes faster than it can be read.
            await CopyKeptAsync(block, place.Key, cancellation);
        }
    }

    private async Task CopyKeptAsync(PairBlock block, byte[] key, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            Moment moment = await calls.KeepMomentAsync(cancellation);
            try
            {
                long before = block.Count;
                await block.AddAsync(calls, moment, ListPlace.At(key), _clusterClock.DeadlineOf, cancellation);
                if (block.Count == before)
                {
                    // This cancels the parts that were added. The changes lack an expiry until the key is removed.
                    block.AddExpiry(key, new Revision(moment.Positions[moment.Layout!.PartitionOf(calls.SlotOf(key)).Value]));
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
