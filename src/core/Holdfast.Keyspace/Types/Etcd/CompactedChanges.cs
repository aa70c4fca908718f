using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// Finds when some keys last changed in the history that was compacted automatically, so that a watcher which missed nothing can skip it.
/// The stored versions show that for most keys. The keys whose last version was freed are kept as a bounded number of ranges, each with
/// its latest revision. Merged ranges may report a change that was none, but never hide one. The constants never change.
/// </summary>
/// <remarks>A range is a note with its escaped last key, its first key, the length of that key in one byte, and the revision.</remarks>
internal static class CompactedChanges
{
    /// <summary>The ranges hold only this much of a key.</summary>
    public const int MaxKeyBytes = 128;

    private const int MaxRanges = 1024;

    /// <summary>So many neighbors merge at once. A prefix with fewer ranges stays exact beside one with constant deletions.</summary>
    private const int MergedRanges = 64;

    private const int TailSize = 1 + sizeof(long);
    private const int MaxNoteSize = SpaceNotes.NameSize + (3 * MaxKeyBytes) + 2 + TailSize;

    public static bool IsRange(ReadOnlySpan<byte> note) => note.Length is > SpaceNotes.NameSize + 2 + TailSize and <= MaxNoteSize
        && note[^TailSize] <= Math.Min(MaxKeyBytes, note.Length - TailSize) && NameOf(note) is [_, _, _, .., 0, 0];

    /// <summary>Whether a sweep has to <see cref="Add"/> keys.</summary>
    public static bool AreKept(SpaceView view) => !view.NoteOf(SpaceNote.KnownFrom).IsEmpty;

    /// <summary>Called before an automatic compaction.</summary>
    public static void Keep(SpaceEdit space)
    {
        if (!AreKept(space.View))
        {
            // A sweep into the compacted revision has freed what shows its deletions.
            SpaceHead head = space.View.Head;
            long from = new VersionId(Math.Max(head.Compacted, 0)).IsBefore(head.Swept) ? head.Compacted + 1 : head.Compacted;
            space.SetNote(SpaceNotes.Begin(SpaceNote.KnownFrom, stackalloc byte[MaxNoteSize]).Add(from).Written);
        }
    }

    /// <summary>Called when a client compacts or the space is restored. As in etcd, no watcher may then start earlier.</summary>
    public static void Forget(SpaceEdit space) =>
        space.RemoveNotes(new ItemRange(space.View.AllOf(SpaceNote.KnownFrom).Start, space.View.AllOf(SpaceNote.FreedKeys).End));

    /// <summary>Notes a change of a key, which may lie in the tree.</summary>
    public static void Add(SpaceEdit space, ReadOnlySpan<byte> key, long revision)
    {
        key = Shorten(key);
        SpaceView view = space.View;
        (ItemRange all, long index) = (view.AllOf(SpaceNote.FreedKeys), Seek(view, key));
        if (index < all.End && FirstKeyOf(view[index]).SequenceCompareTo(key) <= 0)
        {
            Set(space, NameOf(view[index]), FirstKeyOf(view[index]), Math.Max(revision, RevisionOf(view[index])));
            return;
        }

        Set(space, SpaceNotes.Begin(SpaceNote.FreedKeys, stackalloc byte[MaxNoteSize]).AddEscaped(key).Written, key, revision);
        if (all.Count >= MaxRanges)
        {
            Merge(space, FindDensest(space.View));
        }
    }

    /// <summary>The lowest revision from which the keys are known to have no event below the compacted revision.</summary>
    /// <param name="view">The space.</param>
    /// <param name="keys">The keys.</param>
    /// <param name="meter">Gets a step for each visited item.</param>
    /// <param name="visited">Is raised by the number of visited items.</param>
    public static long UnchangedFrom(SpaceView view, SpaceKeys keys, WorkMeter meter, ref long visited)
    {
        long compacted = view.Header.Compacted;
        if (!AreKept(view))
        {
            return compacted;
        }

        long from = SpaceItems.Number(view.NoteOf(SpaceNote.KnownFrom), SpaceNotes.NameSize);
        long end = view.AllOf(SpaceNote.FreedKeys).End;
        for (ItemCursor ranges = view.From(Seek(view, Shorten(keys.Key.Span))); ranges.MoveNext() && ranges.Index < end; visited++)
        {
            ReadOnlySpan<byte> first = FirstKeyOf(ranges.Current);
            if (first.SequenceCompareTo(keys.Key.Span) > 0 && !keys.Contains(first))
            {
                break;
            }

            meter.Add(2);
            from = Math.Max(from, RevisionOf(ranges.Current) + 1);
        }

        foreach (SpacePart part in (ReadOnlySpan<SpacePart>)[SpacePart.Key, SpacePart.Past])
        {
            ItemRange range = view.RangeOf(part, keys);
            for (ItemCursor items = view.From(range.Start); from < compacted && items.MoveNext() && items.Index < range.End; visited++)
            {
                var entry = new SpaceEntry(items.Current);
                long changed = part == SpacePart.Past && entry.EndRevision < compacted ? entry.EndRevision : entry.ModRevision;
                from = changed < compacted ? Math.Max(from, changed + 1) : from;
                meter.Add(1);
            }
        }

        return Math.Min(from, compacted);
    }

    private static ReadOnlySpan<byte> Shorten(ReadOnlySpan<byte> key) => key[..Math.Min(key.Length, MaxKeyBytes)];

    private static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> range) => range[..^(TailSize + range[^TailSize])];

    private static ReadOnlySpan<byte> FirstKeyOf(ReadOnlySpan<byte> range) => range[NameOf(range).Length..^TailSize];

    private static long RevisionOf(ReadOnlySpan<byte> range) => SpaceItems.Number(range, range.Length - sizeof(long));

    // The first range that ends at or after a shortened key.
    private static long Seek(SpaceView view, scoped ReadOnlySpan<byte> key) =>
        view.Seek(SpaceNotes.Begin(SpaceNote.FreedKeys, stackalloc byte[MaxNoteSize]).AddEscaped(key).Written);

    private static void Set(SpaceEdit space, scoped ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> first, long revision)
    {
        var range = new SpaceItemWriter(stackalloc byte[MaxNoteSize], SpacePart.Head);
        space.SetNote(range.Add(name[1..]).Add(first).Add([(byte)first.Length]).Add(revision).Written, name.Length);
    }

    // The neighbors with the longest common prefix.
    private static ItemRange FindDensest(SpaceView view)
    {
        ItemRange all = view.AllOf(SpaceNote.FreedKeys);
        (long start, int longest) = (all.Start, 0);
        ItemCursor firsts = view.From(all.Start);
        for (ItemCursor lasts = view.From(all.Start + MergedRanges - 1); firsts.MoveNext() && lasts.MoveNext() && lasts.Index < all.End;)
        {
            int common = NameOf(firsts.Current).CommonPrefixLength(NameOf(lasts.Current));
            (start, longest) = common > longest ? (firsts.Index, common) : (start, longest);
        }

        return new ItemRange(start, start + MergedRanges);
    }

    private static void Merge(SpaceEdit space, ItemRange ranges)
    {
        SpaceView view = space.View;
        long revision = 0;
        for (long index = ranges.Start; index < ranges.End; index++)
        {
            revision = Math.Max(revision, RevisionOf(view[index]));
        }

        space.Meter.Add(MaxRanges);
        Set(space, NameOf(view[ranges.End - 1]), FirstKeyOf(view[ranges.Start]), revision);
        space.RemoveNotes(new ItemRange(ranges.Start, ranges.End - 1));
    }
}
