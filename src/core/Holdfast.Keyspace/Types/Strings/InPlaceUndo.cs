using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The earlier heads of the long strings that a batch has changed in place, and the bytes that it overwrote.</summary>
internal sealed unsafe class InPlaceUndo
{
    private readonly Dictionary<Record, Saved> _saved = [];

    /// <summary>Called before the first change of a record from before the batch.</summary>
    public void Save(Record record) => _saved.Add(record, new Saved(record));

    /// <summary>Whether the batch has changed a record in place; if so, the chain that the record had before, or null.</summary>
    public bool Has(Record record, out ValueChain* chain)
    {
        Saved? saved = Find(record);
        chain = saved is null ? null : saved.Chain;
        return saved is not null;
    }

    /// <summary>Keeps what an edit overwrote, unless the batch itself made the record.</summary>
    public void AddDelta(Record record, ReadOnlySpan<byte> delta)
    {
        if (!delta.IsEmpty && Find(record) is { } saved)
        {
            (saved.Deltas ??= new ArrayBufferWriter<byte>()).Write(delta);
        }
    }

    /// <summary>Called when a record may have moved in memory.</summary>
    public void Follow(Record from, Record to)
    {
        if (_saved.Count > 0 && _saved.Remove(from, out Saved? saved))
        {
            _saved.Add(to, saved);
        }
    }

    /// <summary>Restores all records. Those that the batch went on to replace or remove must be back in the table.</summary>
    public void Revert(RecordTable table)
    {
        foreach ((Record record, Saved saved) in _saved)
        {
            table.Adjust(record, saved.Length - record.ValueLength, saved.Sum - record.Sum);
            table.Reschedule(record, saved.DeadlineMs);
            record.Revision = saved.Revision;
            ValueDelta.Revert(saved.Deltas is null ? default : saved.Deltas.WrittenSpan, record.Resize(saved.Length));
            if (RecordHeap.RoomOf(record) != saved.Room)
            {
                RecordLinks links = table.LinksOf(table.PlaceOf(record), record);
                Record shrunk = table.Records.Grow(record, saved.Room);
                links.PointTo(shrunk);
                ValueChains.Follow(shrunk);
            }
        }
    }

    public void Clear() => _saved.Clear();

    private Saved? Find(Record record) => _saved.Count > 0 ? _saved.GetValueOrDefault(record) : null;

    private sealed class Saved(Record record)
    {
        public Revision Revision { get; } = record.Revision;

        public ulong DeadlineMs { get; } = record.DeadlineMs;

        public ulong Sum { get; } = record.Sum;

        public int Length { get; } = record.ValueLength;

        public int Room { get; } = RecordHeap.RoomOf(record);

        public ValueChain* Chain { get; } = ValueChain.Of(record);

        public ArrayBufferWriter<byte>? Deltas { get; set; }
    }
}
