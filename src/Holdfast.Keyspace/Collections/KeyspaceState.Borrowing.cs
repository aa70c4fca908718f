using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>A scratch keyspace that works on another one's large collections. Their blocks are copied on write, so borrowing takes no time, and the lender sees no change.</content>
public sealed partial class KeyspaceState
{
    private bool _hasBorrowed;

    /// <summary>Gives a key a collection of another keyspace of the same cluster. That one must stay as it is until <see cref="GiveBack"/>.</summary>
    /// <param name="slot">The key's slot.</param>
    /// <param name="key">The key.</param>
    /// <param name="lent">The collection.</param>
    /// <param name="nowMs">What time it is here.</param>
    public void Borrow(Slot slot, ReadOnlySpan<byte> key, scoped in ValueView lent, ulong nowMs)
    {
        Invariant.Require(lent.CanBeLent, "only a tree of blocks is borrowed");
        MoveTime(nowMs);
        _hasBorrowed = true;
        RecordHeap.Share(lent.Collection);
        Record borrowed = Place(new Target(this, slot, key), lent.Type, isTree: true, lent.Collection.Value, lent.DeadlineMs, showOld: false);
        _history.AddEdit(borrowed, NameOf(lent.Type), TimeMs);
    }

    /// <summary>Lets go of all blocks, if some may be borrowed; nothing but <see cref="Dispose"/> may follow. That alone would leave them counted as in use for ever.</summary>
    public void GiveBack()
    {
        while (_hasBorrowed && _state.Seek(default, exclusive: false).Current is { IsNone: false } record)
        {
            Remove(_state.PlaceOf(record), record, show: false);
        }

        FreeShown();
        long budget = long.MaxValue;
        _state.Records.Blocks.Reclaim(ref budget);
    }
}
