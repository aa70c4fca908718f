using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Stores the collections that functions have edited.</summary>
internal sealed class CollectionWriter(RecordStore store)
{
    // The history describes a copied collection up to this size. Part of what snapshots mean: never changes.
    private const int MaxDescribedCopyBytes = 1 << 20;

    private readonly KeyspaceClock _clock = store.Clock;

    /// <summary>Gives a large collection a new record before its first change, if an undo or a snapshot takes the old one over.</summary>
    public void MakeWritable(CollectionEdit edit)
    {
        KeyTarget target = store.Locate(edit.Slot, edit.Key);
        if (store.IsHeldBeforeEdit(target.Place, target.Record))
        {
            store.Table.Replace(target.Place, target.Record, store.Table.Records.Clone(target.Record));
        }
    }

    /// <summary>Releases a record's blocks for an edit that ran ahead, which has its own references to them.</summary>
    public void ReleaseTreeFor(CollectionEdit edit)
    {
        if (store.Locate(edit.Slot, edit.Key).Record is { IsNone: false, IsTree: true })
        {
            MakeWritable(edit);
            store.Table.Records.ReleaseTree(store.Locate(edit.Slot, edit.Key).Record);
        }
    }

    /// <summary>Closes the edits of a call, and stores them if the call has succeeded.</summary>
    public void EndEdits(EditPool edits, ApplyStatus status)
    {
        foreach (CollectionEdit edit in edits.Open)
        {
            bool isStored = status == ApplyStatus.Applied && edit.IsChanged && edit.IsKept;
            Invariant.Require(isStored || !edit.IsChanged || edit.Replaces, "a function that fails has changed nothing");
            if (status == ApplyStatus.Applied && edit.IsKept)
            {
                store.History.Causes.NoteEdit(edit);
            }

            if (isStored)
            {
                Store(edit);
            }

            edit.End(isStored);
        }

        edits.Close();
    }

    /// <summary>Copies a collection. The two share their blocks until one of them changes.</summary>
    public void Copy(scoped in KeyTarget source, scoped in KeyTarget destination, bool isBrief, WorkMeter meter)
    {
        Record original = source.Record;
        RecordHeap.Share(original);
        Record copy = store.Place(destination, original.Type, original.IsTree, original.Value, original.DeadlineMs);
        if (store.Options.IsScratch && original.IsTree)
        {
            // An empty list of events names the source, so that a draft can commit the copy instead of the elements.
            store.History.AddEvents(copy.Revision, source.Key, causes: [], _clock.TimeMs);
        }

        // Backups can't use an incomplete description, and watches show only its start. Items are stored with up to twice their bytes.
        isBrief |= copy.LogicalBytes > 2 * MaxDescribedCopyBytes && store.Rules.HasBriefCopies && !store.Options.IsScratch;
        var log = new ArrayBufferWriter<byte>();
        CollectionItems.Describe(copy, timeMs: 0, isBrief ? 2 * EditLog.BriefBytes : MaxDescribedCopyBytes, log, meter);
        store.History.AddEdit(copy, log.WrittenSpan, _clock.TimeMs);
    }

    private void Store(CollectionEdit edit)
    {
        KeyTarget target = store.Locate(edit.Slot, edit.Key);
        Record record = target.Record;
        bool isSameTree = !edit.Replaces && !record.IsNone && record.IsTree;
        if (isSameTree)
        {
            // Readers that kept the old record must see this one as newer.
            store.Table.Exclude(record);
            (record.Collection, record.Revision) = (edit.Head, _clock.Revision.Next);
            store.Table.Reschedule(record, edit.DeadlineMs ?? record.DeadlineMs);
            store.Table.Include(target.Place, record);
        }

        if (edit.Count == 0)
        {
            if (!record.IsNone)
            {
                store.History.AddFinalEdit(edit, _clock.TimeMs);
                store.Delete(target);
            }
            else if (!edit.Replaces)
            {
                store.Marks.NoteCreated(target.Place);
            }

            return;
        }

        if (isSameTree)
        {
            _clock.NextRevision();
            record = store.Table.Fields.Update(target.Place, record, edit.FieldTimes);
        }
        else if (store.LastUses.IsLast && !edit.IsLarge)
        {
            store.Omit(target);
            return;
        }
        else
        {
            record = Place(target, edit);
        }

        store.History.AddEdit(record, edit.Log, _clock.TimeMs);
    }

    private Record Place(scoped in KeyTarget target, CollectionEdit edit)
    {
        Span<byte> buffer = stackalloc byte[CollectionEdit.MostEmbedded];
        return store.Place(target, edit.Type, edit.IsLarge, edit.WriteValue(buffer), edit.DeadlineAfter(target.Record));
    }
}
