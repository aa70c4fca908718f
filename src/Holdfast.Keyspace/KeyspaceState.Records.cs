using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <content>Storing and removing records, and deciding what becomes of those that were there.</content>
public sealed partial class KeyspaceState
{
    /// <summary>Changes records in place.</summary>
    internal RecordEditor Editor { get; }

    /// <summary>The records. A flush replaces the table.</summary>
    internal RecordTable Table => _state;

    // Sets the whole value, in place where the old record is of no more use to anyone and has the right size.
    private void Store(scoped in Target target, scoped ReadOnlySpan<byte> value, ulong deadlineMs, bool showOld, ref ApplyResult result)
    {
        _history.AddPut(Place(target, KeyType.String, isTree: false, value, deadlineMs, showOld), TimeMs);
        _touchedBytes += value.Length;
        result.Created = target.Record.IsNone;
        result.DeadlineMs = deadlineMs;
        result.Length = value.Length;
    }

    private Record Place(scoped in Target target, KeyType type, bool isTree, scoped ReadOnlySpan<byte> value, ulong deadlineMs, bool showOld)
    {
        Record old = target.Stored;
        Causes.NotePrior(old, target.Record, type);
        if (target.Record.IsNone)
        {
            Marks.NoteCreated(target.Place);
        }

        bool held = !old.IsNone && IsHeld(target.Place, old);
        if (!old.IsNone && target.Record.IsNone)
        {
            // That the old record expired is a change of its own, told of before this one.
            Expired.CountRecord(old);
            NoteRemoval(ChangeKind.Expire, NextRevision(), target.Key);
        }

        bool inPlace = !old.IsNone && !held && !showOld && old.IsPlain(type) && !isTree && RecordHeap.FitsExactly(old, value.Length) && !IsLeantOn(old);
        if (inPlace)
        {
            _state.Exclude(old);
        }

        Record record = inPlace ? old : _state.Records.Create(target.Slot, target.Key, value.Length);
        value.CopyTo(record.Resize(value.Length));
        if (type != KeyType.String)
        {
            record.Become(type, isTree);
        }

        record.Revision = NextRevision();
        if (inPlace)
        {
            _state.Reschedule(record, deadlineMs);
            _state.Include(target.Place, record);
        }
        else
        {
            record.DeadlineMs = deadlineMs;
            AddOrReplace(target, record, held, showOld);
        }

        return record;
    }

    private void AddOrReplace(scoped in Target target, Record record, bool held, bool showOld)
    {
        if (target.Stored.IsNone)
        {
            _state.Add(target.Place, record);
            if (_undo.IsActive)
            {
                _undo.NoteAdded(target.Slot, target.Key);
            }
        }
        else
        {
            if (target.Stored.Type == KeyType.Stream)
            {
                // Its blocked consumers are to hear that it has gone.
                KeyChanged?.Invoke(target.Key);
            }

            _state.Replace(target.Place, target.Stored, record);
            Dismiss(target.Stored, held, showOld);
        }
    }

    /// <summary>Whether a snapshot or a cut still has to read a record as it is.</summary>
    internal bool HasReaders(KeyPlace place, Record record)
    {
        foreach (KeyspaceCut cut in _cuts.Values)
        {
            if (cut.Needs(record))
            {
                return true;
            }
        }

        return _walk is not null && _walk.Keys.Needs(place, record);
    }

    internal void Remove(KeyPlace place, Record record, bool show)
    {
        bool held = IsHeld(place, record);
        _state.Remove(place, record);
        Dismiss(record, held, show);
    }

    // Decides what becomes of a record that is out of the indexes: a walk frees it later, the next command does, or it goes now.
    private void Dismiss(Record record, bool held, bool show)
    {
        if (held)
        {
            return;
        }

        if (show)
        {
            _shown = record;
        }
        else
        {
            _state.Records.Free(record);
        }
    }

    // Whether a record that is about to change or go must be left as it is: a batch keeps it until it is sure to stand, or a walk until
    // it has written it. What a batch made itself is too new for a walk.
    internal bool IsHeld(KeyPlace place, Record record)
    {
        if (_undo.IsActive)
        {
            return _undo.TryTake(record);
        }

        if (_cuts.Count > 0)
        {
            KeepForCuts(record);
        }

        return _walk is not null && _walk.Keys.TryTake(place, record);
    }

    private static unsafe bool IsLeantOn(Record record) => ValueChain.Of(record) != null;

    internal void FreeShown()
    {
        if (!_shown.IsNone)
        {
            _state.Records.Free(_shown);
            _shown = Record.None;
        }
    }
}
