using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// A reader's position in the histories of all partitions. It keeps each key's changes in order while slots move (docs/adr/0085): the
/// reader passes a target's <see cref="SlotMarker"/> only after the source's. Not thread-safe.
/// </summary>
/// <remarks>
/// A partition that <see cref="IsWaiting"/> needs no polls. Read it again from its position once another partition's page has ended the
/// wait. A poll of the source returns without delay, since markers pass every filter.
/// </remarks>
/// <param name="start">The positions of a token, or the ends of all partitions, read with the versions of one layout. Copied.</param>
public sealed class HistoryCursor(ReadOnlySpan<Revision> start)
{
    /// <summary>The <see cref="Request.SlotVersion"/> of a poll. Its presence indicates that the reader understands markers.</summary>
    public const uint AnySlotVersion = 0;

    private Revision[] _positions = start.ToArray();
    private SlotMarker?[] _blockedAt = new SlotMarker?[start.Length];

    /// <summary>For each partition, the revision up to which everything was read. A marker that names a new partition extends it.</summary>
    public ReadOnlySpan<Revision> Positions => _positions;

    /// <summary>The length of <see cref="Positions"/>.</summary>
    public int Partitions => _positions.Length;

    /// <summary>The position in a partition. One that the cursor lacks is read from its start.</summary>
    public Revision this[int partition] => partition < _positions.Length ? _positions[partition] : Revision.None;

    /// <summary>
    /// Whether a reply reports a gap that may have held markers. The reader then can't keep keys in order: it must report a gap for all
    /// partitions, and continue from their ends.
    /// </summary>
    public static bool HasLostMarkers(ReplyFlags flags) => flags.HasFlag(ReplyFlags.Gap | ReplyFlags.NotKept);

    /// <summary>Adds partitions, up to a total.</summary>
    public void Grow(int partitions)
    {
        if (partitions > _positions.Length)
        {
            Array.Resize(ref _positions, partitions);
            Array.Resize(ref _blockedAt, partitions);
        }
    }

    /// <summary>Advances the position in a partition, unless it is already further.</summary>
    public void Advance(int partition, Revision revision)
    {
        Grow(partition + 1);
        if (revision > _positions[partition])
        {
            _positions[partition] = revision;
        }
    }

    /// <summary>Advances the positions in all partitions, where they are not already further.</summary>
    public void Advance(ReadOnlySpan<Revision> positions)
    {
        for (int partition = 0; partition < positions.Length; partition++)
        {
            Advance(partition, positions[partition]);
        }
    }

    /// <summary>Whether a partition has stopped at a marker that the source has not been read up to.</summary>
    public bool IsWaiting(int partition) =>
        partition < _blockedAt.Length && _blockedAt[partition] is { } marker && this[(int)marker.Move.Source.Value] < marker.GivenAt;

    /// <summary>Whether the reader may pass a marker in a partition's history. If not, the partition <see cref="IsWaiting"/>.</summary>
    public bool MayPass(int partition, SlotMarker marker)
    {
        Grow((int)Math.Max(marker.Move.Source.Value, marker.Move.Target.Value) + 1);
        if (marker.Move.Target.Value == partition)
        {
            _blockedAt[partition] = marker;
            return !IsWaiting(partition);
        }

        return true;
    }

    /// <summary>
    /// Takes the next change of a page, skips markers, and advances the position. Returns false at the end of the page, or with the rest
    /// of it left in <paramref name="page"/>: then the partition <see cref="IsWaiting"/>, or else the page is malformed.
    /// </summary>
    /// <param name="partition">The partition that the page is from.</param>
    /// <param name="page">The rest of the reply's payload.</param>
    /// <param name="through">The revision at which the page ends, from <see cref="Reply.Number"/>.</param>
    /// <param name="change">The change.</param>
    /// <param name="withMarkers">Whether to return the markers that it passes too.</param>
    public bool TryRead(
        int partition, scoped ref ReadOnlySpan<byte> page, Revision through, out ChangeItem change, bool withMarkers = false)
    {
        for (ReadOnlySpan<byte> rest = page; ChangeItem.TryRead(ref rest, out change);)
        {
            if (change.Kind == ChangeKind.Slots && !(SlotMarker.Read(change.Value) is { } marker && MayPass(partition, marker)))
            {
                Advance(partition, IsWaiting(partition) ? new Revision(change.Revision.Value - 1) : Revision.None);
                return false;
            }

            // Several entries can share a revision, which only the last one completes.
            ReadOnlySpan<byte> following = page = rest;
            if (!ChangeItem.TryRead(ref following, out ChangeItem next) || next.Revision != change.Revision)
            {
                Advance(partition, change.Revision);
            }

            if (change.Kind != ChangeKind.Slots || withMarkers)
            {
                return true;
            }
        }

        if (page.IsEmpty)
        {
            Advance(partition, through);
        }

        return false;
    }
}
