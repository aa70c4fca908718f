using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// How far a deletion by prefix is. The first step on a slot sets its bound, which spares the keys that are written later. That bound stays
/// valid when the slot moves, because a slot's revisions only rise (docs/adr/0085). It is used like <see cref="PartitionProgress{T}"/>.
/// </summary>
public sealed class ClearProgress
{
    private readonly byte[] _prefix;
    private readonly bool[] _hasStarted = new bool[SlotLayout.MaxPartitions];

    // The slots of each partition, in order.
    private Part[][] _parts;
    private bool _isRetry;

    /// <summary>Creates the progress of a deletion that has not started.</summary>
    public ClearProgress(SlotLayout layout, byte[] prefix)
    {
        (Layout, _prefix) = (layout, prefix);
        _parts = Distribute([new Part(SlotRange.Of(0, Slot.Count), Bound: null, prefix)], layout);
    }

    /// <summary>The layout that the steps are for.</summary>
    public SlotLayout Layout { get; private set; }

    /// <summary>The partitions that have a <see cref="NextStep"/>.</summary>
    public PartitionId[] Unfinished =>
        [.. Enumerable.Range(0, _parts.Length).Select(static id => new PartitionId((uint)id)).Where(id => NextStep(id) is not null)];

    /// <summary>The next request to a partition; null if it is done.</summary>
    public ClearStep? NextStep(PartitionId partition)
    {
        Part[] parts = _parts[partition.Value];
        bool hasStarted = _hasStarted[partition.Value];
        if (parts.Length == 0)
        {
            // An emptied partition takes a first step too. The restore point needs its revision.
            return hasStarted || Layout.VersionOf(partition) == 0 ? null : new ClearStep(_prefix, Revision.None, Slots: null, _isRetry);
        }

        Span<Part> next = NextParts(parts);
        if (next.IsEmpty)
        {
            return null;
        }

        byte[]? start = null;
        foreach (Part part in next)
        {
            start = start is null || (part.Next is not null && part.Next.AsSpan().SequenceCompareTo(start) < 0) ? part.Next : start;
        }

        Revision bound = next[0].Bound ?? (hasStarted ? ClearStep.LateBound : Revision.None);
        bool isWhole = next.Length == parts.Length && bound != ClearStep.LateBound;
        return new ClearStep(start!, bound, isWhole ? null : new SlotRange(next[0].Slots.First, next[^1].Slots.Last), _isRetry);
    }

    /// <summary>Records the reply to a partition's <see cref="NextStep"/>.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="bound">The revision of the reply.</param>
    /// <param name="next">Its payload, if it has <see cref="ReplyFlags.More"/>.</param>
    public void Complete(PartitionId partition, Revision bound, byte[]? next)
    {
        _hasStarted[partition.Value] = true;
        foreach (ref Part part in NextParts(_parts[partition.Value]))
        {
            part = new Part(part.Slots, bound, next);
        }
    }

    /// <summary>Switches to another layout. No step may be in flight.</summary>
    public void Follow(SlotLayout next) =>
        (_parts, Layout, _isRetry) = (Distribute([.. _parts.SelectMany(static parts => parts)], next), next, true);

    // Slots without a bound go first. Neighbors with the same bound share their steps, and it is safe for them to repeat some keys.
    private static Span<Part> NextParts(Part[] parts)
    {
        int first = Array.FindIndex(parts, static part => part.Bound is null);
        first = first >= 0 ? first : Array.FindIndex(parts, static part => part.Next is not null);
        if (first < 0)
        {
            return [];
        }

        int end = Array.FindIndex(parts, first, part => part.Bound != parts[first].Bound);
        return parts.AsSpan(first..(end < 0 ? parts.Length : end));
    }

    private static Part[][] Distribute(Part[] parts, SlotLayout layout)
    {
        List<(PartitionId Owner, Part Part)> pieces = [];
        foreach (Part part in parts.OrderBy(static part => part.Slots.First.Value))
        {
            for (int slot = part.Slots.First.Value; slot <= part.Slots.Last.Value; slot += pieces[^1].Part.Slots.Count)
            {
                var first = new Slot((ushort)slot);
                PartitionId owner = layout.PartitionOf(first);
                Slot last = layout.SlotsOf(owner).RangeFrom(first)!.Value.Last;
                pieces.Add((owner, part with { Slots = new SlotRange(first, last <= part.Slots.Last ? last : part.Slots.Last) }));
            }
        }

        ILookup<uint, Part> owned = pieces.ToLookup(static piece => piece.Owner.Value, static piece => piece.Part);
        return [.. Enumerable.Range(0, layout.Partitions).Select(partition => owned[(uint)partition].ToArray())];
    }

    /// <summary>Slots with one owner, their bound if they have one, and the key at which they continue unless they are done.</summary>
    private readonly record struct Part(SlotRange Slots, Revision? Bound, byte[]? Next);
}
