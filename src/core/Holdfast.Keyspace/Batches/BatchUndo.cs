using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// What an atomic batch has changed so far: for each key its earlier record or a copy of it, kept out of the indexes until the batch
/// ends, or that there was none. A record that the batch made itself is told by its revision, so a key's first image is its only one.
/// </summary>
internal sealed unsafe class BatchUndo
{
    // What a large batch needed is not kept for the next.
    private const int Kept = 1 << 16;

    private readonly List<Image> _images = [];
    private ArrayBufferWriter<byte> _addedKeys = new();

    /// <summary>Whether an atomic batch is going on.</summary>
    public bool IsActive { get; private set; }

    /// <summary>The partition's revision before the batch.</summary>
    public Revision Before { get; private set; }

    /// <summary>Where the history ended before the batch.</summary>
    public HistoryMark Mark { get; private set; }

    /// <summary>The long strings that were changed in place. They are reverted after the images are back.</summary>
    public InPlaceUndo InPlace { get; } = new();

    public ExpiryTally Expired { get; private set; }

    public ReadOnlySpan<Image> Images => CollectionsMarshal.AsSpan(_images);

    public void Begin(Revision revision, in HistoryMark mark, ExpiryTally expired)
    {
        Invariant.Require(!IsActive && _images.Count == 0, "there is one batch at a time");
        Before = revision;
        Mark = mark;
        Expired = expired;
        IsActive = true;
    }

    public void End()
    {
        IsActive = false;
        _images.Clear();
        InPlace.Clear();
        if (_images.Capacity > Kept || _addedKeys.Capacity > Kept)
        {
            _images.TrimExcess();
            _addedKeys = new ArrayBufferWriter<byte>();
        }

        _addedKeys.ResetWrittenCount();
    }

    /// <summary>Called before a record changes or goes: takes it over if it is from before the batch.</summary>
    public bool TryTake(Record record)
    {
        ValueChain* chain = ValueChain.Of(record);
        bool taken = record.Revision <= Before || InPlace.Has(record, out chain);
        if (taken)
        {
            _images.Add(new Image { Old = record, Chain = chain });
        }

        return taken;
    }

    /// <summary>Called before a small record changes in place: copies it if it is from before the batch.</summary>
    public void KeepCopy(Record record, RecordHeap records)
    {
        if (record.Revision <= Before)
        {
            _images.Add(new Image { Old = records.Clone(record, RecordHeap.RoomOf(record)), IsCopy = true });
        }
    }

    /// <summary>Called when a key that was not there is added.</summary>
    public void NoteAdded(Slot slot, ReadOnlySpan<byte> key)
    {
        _images.Add(new Image { Slot = slot, KeyStart = _addedKeys.WrittenCount, KeyLength = key.Length });
        _addedKeys.Write(key);
    }

    /// <summary>Puts the old records back, the last change first.</summary>
    public void Revert(RecordTable table, ValueChains chains)
    {
        ReadOnlySpan<Image> images = Images;
        for (int i = images.Length - 1; i >= 0; i--)
        {
            Record old = images[i].Old;
            if (images[i].Chain != null)
            {
                chains.Restore(images[i].Chain, old);
            }

            Slot slot = old.IsNone ? images[i].Slot : old.Slot;
            ReadOnlySpan<byte> key = old.IsNone ? KeyOf(images[i]) : old.Key;
            KeyPlace place = table.PlaceOf(slot, key);
            Record current = table.Find(place, slot, key);
            bool hasSum = !old.IsNone && old.IsPlain(KeyType.String);
            if (current.IsNone)
            {
                // A key that the batch added may be gone again.
                if (!old.IsNone)
                {
                    table.Add(place, old, hasSum);
                }

                continue;
            }

            if (images[i].IsCopy && !current.IsLarge && current.Type == old.Type && RecordHeap.RoomOf(current) == RecordHeap.RoomOf(old))
            {
                table.Restore(place, current, old, hasSum);
                continue;
            }

            if (old.IsNone)
            {
                table.Remove(place, current);
            }
            else
            {
                table.Replace(place, current, old, hasSum);
            }

            table.Records.Free(current);
        }

        InPlace.Revert(table);
    }

    /// <summary>The key of an image without an old record.</summary>
    public ReadOnlySpan<byte> KeyOf(in Image added) => _addedKeys.WrittenSpan.Slice(added.KeyStart, added.KeyLength);

    /// <summary>One key as it was.</summary>
    internal struct Image
    {
        /// <summary>The record before; none when the key was absent.</summary>
        public Record Old;

        /// <summary>The chain that leant on it, or null.</summary>
        public ValueChain* Chain;

        /// <summary>Of an absent key: its slot, and where it lies among the keys added.</summary>
        public Slot Slot;
        public int KeyStart;
        public int KeyLength;

        /// <summary>Whether <see cref="Old"/> is a copy, which nothing else refers to.</summary>
        public bool IsCopy;
    }
}
