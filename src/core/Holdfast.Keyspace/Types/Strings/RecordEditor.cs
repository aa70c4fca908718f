using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// Changes a part of a record in place: appends to its string, overwrites bytes of it, or sets its deadline. The record is copied only if
/// a snapshot, a cut or the history needs it as it is (docs/adr/0059).
/// </summary>
internal sealed class RecordEditor(RecordStore store)
{
    private const int MaxDoubledBytes = 1 << 20;
    private const int MaxKeptDeltaBytes = 64 << 10;

    // Only in a scratch keyspace.
    private readonly StringSteps? _steps = store.Options.IsScratch ? new StringSteps(store.History) : null;

    // The edit between BeginOverwrite and EndOverwrite.
    private ArrayBufferWriter<byte> _delta = new();
    private KeyPlace _place;
    private int _lengthBefore;

    /// <summary>Whether long strings are overwritten in place.</summary>
    public bool OverwritesInPlace => store.Rules.HasStringDeltas;

    private RecordTable Table => store.Table;

    /// <summary>Whether a string is overwritten in place. This decides the work of a call, so replicas must agree on it.</summary>
    public bool CanOverwrite(Record record) => OverwritesInPlace && !record.IsNone && IsLongString(record);

    public void Append(KeyPlace place, Record record, ReadOnlySpan<byte> addition)
    {
        int before = record.ValueLength;
        record = MakeWritable(place, record, before + addition.Length, keepsChain: true);
        Table.ExcludeEnd(place, record);
        addition.CopyTo(record.Resize(before + addition.Length)[before..]);
        record.Revision = store.Clock.NextRevision();
        Table.IncludeEnd(place, record, before);
        if (_steps is not null && IsLongString(record) && !addition.IsEmpty)
        {
            _steps.Add(before, addition);
            _steps.Commit(record, store.Clock.TimeMs);
        }
        else
        {
            store.History.AddPut(record, store.Clock.TimeMs);
        }
    }

    public void SetDeadline(KeyPlace place, Record record, ulong deadlineMs)
    {
        record = MakeWritable(place, record, record.ValueLength, keepsChain: true);
        Table.ExcludeEnd(place, record);
        Table.Reschedule(record, deadlineMs);
        record.Revision = store.Clock.NextRevision();
        Table.IncludeEnd(place, record, record.ValueLength);
        if (_steps is not null && IsLongString(record))
        {
            _steps.Commit(record, store.Clock.TimeMs);
        }
        else if (record.Type == KeyType.String)
        {
            store.History.AddPut(record, store.Clock.TimeMs);
        }
        else
        {
            store.History.AddEdit(record, TypeTag.Of(record.Type), store.Clock.TimeMs);
        }
    }

    /// <summary>Pads a string with zeros, for a change that overwrites about so many bytes. Returns the record to write to.</summary>
    public Record BeginOverwrite(Record record, int length, int overwrittenBytes)
    {
        (_place, _lengthBefore) = (Table.PlaceOf(record), record.ValueLength);
        record = MakeWritable(_place, record, length, store.History.CanAddDelta(record, overwrittenBytes));
        Table.ExcludeEnd(_place, record);
        record.Resize(length)[_lengthBefore..].Clear();
        record.Revision = store.Clock.NextRevision();
        Table.IncludeEnd(_place, record, _lengthBefore);
        store.TouchedBytes += length - _lengthBefore;
        if (length > _lengthBefore)
        {
            _steps?.Add(length - 1, [0]);
        }

        return record;
    }

    public void Overwrite(Record record, int offset, ReadOnlySpan<byte> bytes)
    {
        Span<byte> value = record.Resize(record.ValueLength);
        int overlap = Math.Min(bytes.Length, _lengthBefore - offset);
        if (overlap > 0)
        {
            store.Cuts.BeforeOverwrite(record, offset, overlap);
            ValueDelta.Add(offset, value.Slice(offset, overlap), bytes[..overlap], _delta);
        }

        _steps?.Add(offset, bytes);
        int from = StateSum.LastPieceOf(offset);
        Span<byte> upToLastPiece = value[..Math.Min(value.Length, StateSum.LastPieceOf(offset + bytes.Length - 1) + StateSum.PieceSize)];
        ulong before = StateSum.OfValue(_place.Hash, upToLastPiece, from);
        bytes.CopyTo(value[offset..]);
        Table.Adjust(record, logicalBytes: 0, StateSum.OfValue(_place.Hash, upToLastPiece, from) - before);
        store.TouchedBytes += 2L * (upToLastPiece.Length - from);
    }

    public void EndOverwrite(Record record)
    {
        store.Undo.InPlace.AddDelta(record, _delta.WrittenSpan);
        if (_steps is null)
        {
            store.History.AddOverwrite(record, _delta.WrittenSpan, store.Clock.TimeMs);
        }
        else
        {
            _steps.Commit(record, store.Clock.TimeMs);
        }

        _delta.ResetWrittenCount();
        if (_delta.Capacity > MaxKeptDeltaBytes)
        {
            _delta = new ArrayBufferWriter<byte>();
        }
    }

    private static bool IsLongString(Record record) => record.Type == KeyType.String && ValueChain.IsLong(record.Size);

    // The key's record with its value unchanged, room for a length, and no other user than the history's chain if that is kept.
    private Record MakeWritable(KeyPlace place, Record record, int length, bool keepsChain)
    {
        if (IsLongString(record))
        {
            store.Cuts.BeforeEdit(record);
        }

        bool fits = RecordHeap.Fits(record, length);
        bool isHeld = !(keepsChain && TryUndoInPlace(place, record))
            && (fits ? store.IsHeldBeforeEdit(place, record) : store.IsHeld(place, record));
        bool isCopied = isHeld || !keepsChain;
        if (!isCopied && fits)
        {
            return record;
        }

        store.TouchedBytes += record.ValueLength;
        int room = RoomFor(record, length);
        RecordLinks links = Table.LinksOf(place, record);
        Record writable = isCopied ? Table.Records.Clone(record, room) : Table.Records.Grow(record, room);
        links.PointTo(writable);
        if (!isCopied)
        {
            ValueChains.Follow(writable);
            store.Undo.InPlace.Follow(record, writable);
        }
        else if (keepsChain)
        {
            ValueChains.Move(record, writable);
        }
        else if (!isHeld)
        {
            // Its chain takes it over.
            Table.Records.Free(record);
        }

        return writable;
    }

    // A snapshot or a cut may get the old record only once the batch stands, so for them the batch keeps all of it.
    private bool TryUndoInPlace(KeyPlace place, Record record)
    {
        if (!store.Undo.IsActive || !IsLongString(record) || store.HasReaders(place, record))
        {
            return false;
        }

        if (record.Revision <= store.Undo.Before)
        {
            store.Undo.InPlace.Save(record);
        }

        return true;
    }

    // A value that grows doubles, so that many small steps copy it about once in all. A long one grows by a quarter, to save memory.
    private int RoomFor(Record record, int length)
    {
        long more = length > record.ValueLength ? Math.Min(record.ValueLength, Math.Max(MaxDoubledBytes, record.ValueLength / 4)) : 0;
        return Math.Max(length, (int)Math.Min(record.ValueLength + more, store.MaxValueBytes));
    }
}
