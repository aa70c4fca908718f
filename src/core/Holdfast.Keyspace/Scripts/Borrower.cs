using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Fills a scratch keyspace with the values of another. The blocks of large collections are shared and copied on write, so borrowing
/// takes constant time, and the lender sees no change.
/// </summary>
internal sealed unsafe class Borrower(RecordStore store)
{
    // A string that outgrows its room may be copied, so the room grows with the string.
    private const int BytesPerSpareByte = 64;

    private bool _sharesBlocks;

    /// <summary>Gives a key another keyspace's value. Without a loan, that must not change until it is given back.</summary>
    public void Borrow(Slot slot, ReadOnlySpan<byte> key, scoped in ValueView lent, ulong deadlineMs)
    {
        KeyTarget target = store.Locate(slot, key);
        if (lent.Type == KeyType.String)
        {
            store.Put(target, lent.Value, deadlineMs);
            return;
        }

        _sharesBlocks |= lent.CanBeLent;
        RecordHeap.Share(lent.Collection);
        Record borrowed = store.Place(target, lent.Type, lent.CanBeLent, lent.Collection.Value, deadlineMs);
        store.History.AddEdit(borrowed, TypeTag.Of(lent.Type), store.Clock.TimeMs);
    }

    /// <summary>
    /// Gives a key a long string in constant time. Its bytes are undefined until they are written to <see cref="BytesToFill"/>, and
    /// so is the checksum.
    /// </summary>
    public void AddUnfilled(Slot slot, ReadOnlySpan<byte> key, int length, ulong deadlineMs)
    {
        Invariant.Require(ValueChain.IsLong(length), "only a long string is changed without reading all of it");
        store.Put(store.Locate(slot, key), [], deadlineMs);
        KeyTarget empty = store.Locate(slot, key);
        Record record = store.Table.Records.Create(slot, key, length, room: length + (length / BytesPerSpareByte));
        if (length >= HugeMemory.BlockSize)
        {
            HugeMemory.PreferSmallPages(record.Address, (nuint)record.Size);
        }

        (record.Revision, record.DeadlineMs) = (empty.Record.Revision, deadlineMs);
        store.Table.Replace(empty.Place, empty.Record, record, hasSum: true);
        store.Table.Records.Free(empty.Record);
    }

    /// <summary>A part of a string from <see cref="AddUnfilled"/>. Writing to it is no change of the key.</summary>
    public Span<byte> BytesToFill(Slot slot, ReadOnlySpan<byte> key, int offset, int length)
    {
        Record record = store.Locate(slot, key).Record;
        Invariant.Require(!record.IsNone && record.IsPlain(KeyType.String), "a string is filled before it is replaced");
        store.StoredBytes += length;
        return record.Resize(record.ValueLength).Slice(offset, length);
    }

    /// <summary>Returns borrowed blocks, which disposing would not. For that or for reuse, it drops all keys.</summary>
    public void GiveBack(bool isReused)
    {
        while ((_sharesBlocks || isReused) && store.Table.Seek(default, exclusive: false).Current is { IsNone: false } record)
        {
            store.Drop(store.Table.PlaceOf(record), record);
        }

        store.FreeShown();
        (long budget, _sharesBlocks) = (long.MaxValue, false);
        store.Table.Records.Blocks.Reclaim(ref budget);
    }
}
