using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Finds the changes of a plan that a later flush has ended. The revisions of a slot rise across hand-overs, so one revision for each slot
/// separates them from the others. Without a resize, one for each partition does.
/// </summary>
internal sealed class FlushedKeys
{
    private readonly ulong[] _byPartition;
    private readonly ulong[]? _bySlot;
    private readonly PartitionBy _partitionBy;

    /// <summary>Collects the flushes of a plan.</summary>
    public FlushedKeys(RestorePlan plan)
    {
        PartitionBy? partitionBy = plan.Parts.Max(static part => part.Manifest.PartitionBy);
        (_byPartition, _partitionBy) = (new ulong[plan.Parts.Max(static part => part.Manifest.To.Count)], partitionBy ?? default);
        IReadOnlyList<ulong> reached = [];
        foreach (BackupManifest part in plan.Changes.Select(static part => part.Manifest))
        {
            // A part that adds nothing to a partition doesn't count: the keys that follow its flush would be skipped.
            ulong[] flushed = [.. part.To.Select((end, partition) => reached.At(partition) < end ? part.Flushed.At(partition) : 0)];
            reached = part.To;
            if (partitionBy is null)
            {
                _byPartition = [.. _byPartition.Select((earlier, partition) => Math.Max(earlier, flushed.At(partition)))];
            }
            else if (flushed.Any(static revision => revision > 0))
            {
                _bySlot ??= new ulong[Slot.Count];
                foreach (SlotFlush flush in FlushesOf(part).Where(flush => flush.Revision <= flushed.At(flush.Partition)))
                {
                    Add(flush, _bySlot);
                }
            }
        }
    }

    /// <summary>The number of slots that were flushed. This and <see cref="Covers"/> need manifests that list their slots.</summary>
    public int FlushedSlots => _bySlot?.Count(static revision => revision > 0) ?? 0;

    /// <summary>Whether a key's slot was flushed.</summary>
    public bool Covers(ReadOnlySpan<byte> key) => _bySlot?[SlotHash.Of(key, _partitionBy).Value] > 0;

    /// <summary>Whether a change in a block of a partition is gone.</summary>
    public bool Contains(int partition, in ChangeItem change) =>
        change.Revision.Value <= (_bySlot?[SlotHash.Of(change.Key, _partitionBy).Value] ?? _byPartition.At(partition));

    private static IEnumerable<SlotFlush> FlushesOf(BackupManifest part)
    {
        if (part.PartitionBy is not null)
        {
            return part.SlotFlushes ?? [];
        }

        var even = new SlotLayout(part.To.Count);
        return even.Owners.Select(owner => SlotFlush.Of((int)owner.Value, part.Flushed.At((int)owner.Value), even.SlotsOf(owner), []));
    }

    private static void Add(SlotFlush flush, ulong[] bySlot)
    {
        foreach (int[] range in flush.Slots)
        {
            foreach (ref ulong revision in bySlot.AsSpan(range[0]..(range[1] + 1)))
            {
                revision = Math.Max(revision, flush.Revision);
            }
        }
    }
}
