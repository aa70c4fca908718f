using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Chooses the slots that a source gives, and finds their records. The choice depends only on replicated state, and its rules are part of
/// what the log means.
/// </summary>
internal sealed class ParcelContents
{
    /// <summary>At least this much of a slot is measured, so that its size estimate is useful even under a low limit.</summary>
    private const long MinMeasuredBytes = 1 << 20;

    private readonly RecordTable _keys;
    private readonly RecordTable _sessions;
    private readonly HashRun _run = new();
    private readonly Dictionary<Slot, List<Record>> _marksBySlot = [];

    /// <summary>Starts with the records whose slot is unknown. It takes time in proportion to the sessions and the absence marks.</summary>
    public ParcelContents(RecordTable keys, RecordTable sessions, SlotRange slots)
    {
        (_keys, _sessions) = (keys, sessions);
        _run.Seek(sessions.Hashes, from: 0);
        while (_run.TryNext(out PlacedRecord placed) && placed.Record is { Slot.Value: 0 } record)
        {
            if (SessionKey.IsToken(record.Key))
            {
                CopiedTokens.Add(record);
                CopiedBytes += Parcel.SizeOf(record);
            }
            else if (SessionKey.IsAbsence(record.Key))
            {
                AddMark(record, slots);
            }
        }
    }

    /// <summary>How many slots were chosen.</summary>
    public int Slots { get; private set; }

    /// <summary>Their size. If there are none, about that of the first slot.</summary>
    public long Bytes { get; private set; }

    public List<Record> Keys { get; } = [];

    /// <summary>The idempotency keys and absence marks of those slots.</summary>
    public List<Record> SessionRecords { get; } = [];

    /// <summary>The idempotency keys in slot 0. Those with an unknown slot are there too, so every parcel gets a copy.</summary>
    public List<Record> CopiedTokens { get; } = [];

    public long CopiedBytes { get; }

    /// <summary>The absence marks from before level 19, which lack their slot. They end, so their transactions abort.</summary>
    public List<Record> EndedMarks { get; } = [];

    /// <summary>Chooses the first slot if it is within <paramref name="maxBytes"/>, and further ones up to the goal.</summary>
    public void Choose(SlotRange slots, long goalBytes, long maxBytes)
    {
        for (; Slots < slots.Count; Slots++)
        {
            (int keys, int sessionRecords) = (Keys.Count, SessionRecords.Count);
            long room = Slots == 0 ? maxBytes : goalBytes - Bytes;
            long bytes = Add(new Slot((ushort)(slots.First.Value + Slots)), Math.Max(room, Slots == 0 ? MinMeasuredBytes : 0));
            if (bytes > room)
            {
                Keys.RemoveRange(keys, Keys.Count - keys);
                SessionRecords.RemoveRange(sessionRecords, SessionRecords.Count - sessionRecords);
                Bytes = Slots == 0 ? bytes : Bytes;
                return;
            }

            Bytes += bytes;
        }
    }

    private void AddMark(Record mark, SlotRange slots)
    {
        if (AbsenceMarks.SlotOf(mark) is not { } slot)
        {
            EndedMarks.Add(mark);
        }
        else if (slots.Contains(slot) && !_marksBySlot.TryAdd(slot, [mark]))
        {
            _marksBySlot[slot].Add(mark);
        }
    }

    private long Add(Slot slot, long limit)
    {
        long bytes = Collect(_keys, slot, limit, Keys) + (slot.Value == 0 ? 0 : Collect(_sessions, slot, limit, SessionRecords));
        if (_marksBySlot.TryGetValue(slot, out List<Record>? marks))
        {
            SessionRecords.AddRange(marks);
            bytes += marks.Sum(Parcel.SizeOf);
        }

        return bytes;
    }

    // Returns the size of a slot's records. Beyond the limit it is extrapolated, since a slot can have millions of them.
    private long Collect(RecordTable table, Slot slot, long limit, List<Record> records)
    {
        (long count, long found, long bytes) = (table.CountInSlot(slot), 0, 0);
        _run.Seek(table.Hashes, KeyPlace.StartOf(slot));
        for (; found < count && bytes <= limit && _run.TryNext(out PlacedRecord placed); found++)
        {
            records.Add(placed.Record);
            bytes += Parcel.SizeOf(placed.Record);
        }

        return found == count ? bytes : long.CreateSaturating((Int128)bytes * count / found);
    }
}
