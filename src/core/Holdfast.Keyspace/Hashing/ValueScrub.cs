using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Hashes a long value again in slices. It holds no reference to the record, which may be replaced or freed meanwhile.</summary>
internal sealed class ValueScrub(KeyPlace place, Record first)
{
    /// <summary>Shorter values are hashed at once.</summary>
    public const int MinBytes = 4 << 20;

    private readonly Slot _slot = first.Slot;
    private readonly byte[] _key = first.Key.ToArray();
    private readonly (Revision, ulong) _version = (first.Revision, first.Sum);
    private int _hashedBytes;
    private ulong _sum;

    /// <summary>Hashes about so many more bytes. True once the table's checksum covers what was found, or the record has changed.</summary>
    public bool Continue(RecordTable table, ref long budget)
    {
        Record record = table.Find(place, _slot, _key);
        if (record.IsNone || (record.Revision, record.Sum) != _version)
        {
            return true;
        }

        int end = budget >= record.ValueLength - _hashedBytes
            ? record.ValueLength
            : _hashedBytes + StateSum.LastPieceOf((int)Math.Max(budget, 0));
        _sum += StateSum.OfValue(place.Hash, record.Value[..end], _hashedBytes);
        budget -= end - _hashedBytes;
        _hashedBytes = end;
        if (end < record.ValueLength)
        {
            return false;
        }

        table.Adjust(record, logicalBytes: 0, StateSum.OfHead(place.Hash, record) + _sum - record.Sum);
        return true;
    }
}
