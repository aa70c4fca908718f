using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Lists, sets, sorted sets, hashes and streams: what functions work with, and what becomes of it.</content>
public sealed partial class KeyspaceState
{
    // What a copied collection holds is told up to so many bytes. Part of what snapshots mean: never changes.
    private const int MostCopyTold = 1 << 20;

    /// <summary>
    /// Is told of each key that has got another collection, or other elements in it, and of each that goes: empty when all do. What is undone again is told, too. No part of the
    /// state.
    /// </summary>
    public KeyObserver? KeyChanged { get; set; }

    /// <summary>Mistakes for the simulator to find.</summary>
    internal PlantedBugs Bugs => _options.Bugs;

    /// <summary>The hashes of elements.</summary>
    internal ElementHasher Elements { get; }

    /// <summary>Whether <see cref="FeatureLevels.FieldExpiry"/> applies. A scratch keyspace has no level, and stores nothing.</summary>
    internal bool HasFieldExpiry => FeatureLevel >= FeatureLevels.FieldExpiry || !_history.KeepsValues;

    private BlockHeap BlocksOfCall => (_frame.Owner?.Table ?? _state).Records.Blocks;

    /// <summary>Opens the collection of a key for the function that is carried out; an empty one where the key is absent. False when it holds another type.</summary>
    internal bool TryOpen<TEdit>(in CallKey key, KeyType type, out TEdit edit)
        where TEdit : CollectionEdit, new()
    {
        if (_frame.Edits.Find(key) is { } open)
        {
            edit = (open as TEdit)!;
            return open.Type == type;
        }

        Record record = FindInCall(key, isOnSpace: type == KeyType.Space);
        bool isOfType = record.IsNone || record.Type == type;
        edit = isOfType ? _frame.Edits.Take<TEdit>() : null!;
        edit?.Begin(this, BlocksOfCall, type, key, record, replaces: false);
        return isOfType;
    }

    /// <summary>An empty collection, which is to take the place of what a key has.</summary>
    internal TEdit Replace<TEdit>(in CallKey key, KeyType type)
        where TEdit : CollectionEdit, new()
    {
        TEdit edit = _frame.Edits.Take<TEdit>();
        edit.Begin(this, BlocksOfCall, type, key, Record.None, replaces: true);
        return edit;
    }

    /// <summary>An empty collection for the function that is carried out, which no key gets.</summary>
    internal TEdit OpenUnkept<TEdit>(KeyType type)
        where TEdit : CollectionEdit, new()
    {
        TEdit edit = Replace<TEdit>(default, type);
        edit.IsKept = false;
        return edit;
    }

    /// <summary>Writes what a key holds: its type, and a string's bytes or an <see cref="EditLog"/> that builds a collection.</summary>
    /// <returns>Whether it is whole, in little more than so many bytes; null when the key is absent.</returns>
    internal bool? Describe(in CallKey key, int maxBytes, ArrayBufferWriter<byte> output)
    {
        Record record = FindInCall(key);
        if (record.IsNone)
        {
            return null;
        }

        if (record.Type != KeyType.String)
        {
            return CollectionItems.Describe(record, _actingMs, maxBytes, output, Meter);
        }

        EditLog.Begin(KeyType.String, output);
        output.Write(record.Value);
        return true;
    }

    /// <summary>The bytes of memory that a key takes; zero when it is absent.</summary>
    internal long MemoryOf(in CallKey key)
    {
        Record record = FindInCall(key);
        return record.IsNone ? 0 : record.LogicalBytes + KeyOverheadBytes + (record.IsTree ? CollectionHead.Size : 0);
    }

    /// <summary>Called before the first change of a large collection: whoever still needs it as it is keeps it.</summary>
    internal void BeginEdit(CollectionEdit edit)
    {
        if (_frame.Owner is { } call)
        {
            // The edit gets references of its own, so it copies what it changes.
            RecordHeap.Share(call.Find(edit.Key));
            return;
        }

        var target = new Target(this, edit.Slot, edit.Key);
        if (IsHeld(target.Place, target.Record))
        {
            _state.Replace(target.Place, target.Record, _state.Records.Clone(target.Record));
        }
    }

    // An edit that ran ahead has its own references to the blocks, which take the place of the record's.
    private void ReleaseTreeFor(CollectionEdit edit)
    {
        if (new Target(this, edit.Slot, edit.Key).Record is { IsNone: false, IsTree: true })
        {
            BeginEdit(edit);
            _state.Records.ReleaseTree(new Target(this, edit.Slot, edit.Key).Record);
        }
    }

    internal void EndEdits(EditPool edits, ApplyStatus status)
    {
        foreach (CollectionEdit edit in edits.Open)
        {
            bool isStored = status == ApplyStatus.Applied && edit.IsChanged && edit.IsKept;
            Invariant.Require(isStored || !edit.IsChanged || edit.Replaces, "a function that fails has changed nothing");
            if (status == ApplyStatus.Applied && edit.IsKept)
            {
                Causes.NoteEdit(edit);
            }

            if (isStored)
            {
                Store(edit);
            }

            edit.End(isStored);
        }

        edits.Close();
    }

    private void Store(CollectionEdit edit)
    {
        var target = new Target(this, edit.Slot, edit.Key);
        Record record = target.Record;
        bool isSameTree = !edit.Replaces && !record.IsNone && record.IsTree;
        if (isSameTree)
        {
            // It is new to whoever kept it as it was.
            _state.Exclude(record);
            (record.Collection, record.Revision) = (edit.Head, Revision.Next);
            _state.Reschedule(record, edit.DeadlineMs ?? record.DeadlineMs);
            _state.Include(target.Place, record);
        }

        if (edit.Count == 0)
        {
            if (!record.IsNone)
            {
                ApplyResult unused = default;
                _history.AddFinalEdit(edit, TimeMs);
                RemoveTarget(target, show: false, ref unused);
            }
            else if (!edit.Replaces)
            {
                Marks.NoteCreated(target.Place);
            }

            return;
        }

        if (isSameTree)
        {
            NextRevision();
            record = _state.Fields.Update(target.Place, record, edit.FieldTimes);
        }
        else
        {
            ulong deadlineMs = edit.DeadlineMs ?? (edit.Replaces || record.IsNone ? 0 : record.DeadlineMs);
            record = edit.IsLarge ? PlaceLarge(target, edit, deadlineMs) : PlaceSmall(target, edit, deadlineMs);
        }

        _history.AddEdit(record, edit.Log, TimeMs);
        KeyChanged?.Invoke(record.Key);
    }

    private Record PlaceLarge(scoped in Target target, CollectionEdit edit, ulong deadlineMs)
    {
        Span<byte> value = stackalloc byte[CollectionHead.Size + FieldTimes.Size];
        MemoryMarshal.Write(value, edit.Head);
        MemoryMarshal.Write(value[CollectionHead.Size..], edit.FieldTimes);
        return Place(target, edit.Type, isTree: true, value[..Record.SizeOfTree(edit.FieldTimes)], deadlineMs, showOld: false);
    }

    private Record PlaceSmall(scoped in Target target, CollectionEdit edit, ulong deadlineMs)
    {
        Block leaf = edit.Items.Root;
        Span<byte> value = stackalloc byte[CollectionEdit.MostEmbedded];
        value = value[..leaf.Size];
        leaf.Embed(value);
        return Place(target, edit.Type, isTree: false, value, deadlineMs, showOld: false);
    }

    // The copy has the same items, until one of the two changes.
    private void CopyCollection(scoped in Target source, scoped in Target destination)
    {
        Record original = source.Record;
        RecordHeap.Share(original);
        Record copy = Place(destination, original.Type, original.IsTree, original.Value, original.DeadlineMs, showOld: false);
        var log = new ArrayBufferWriter<byte>();
        CollectionItems.Describe(copy, timeMs: 0, MostCopyTold, log, Meter);
        _history.AddEdit(copy, log.WrittenSpan, TimeMs);
        KeyChanged?.Invoke(copy.Key);
    }
}
