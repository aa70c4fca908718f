using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>A scratch keyspace that works on another one's large collections. Their blocks are copied on write, so borrowing takes no time, and the lender sees no change.</content>
public sealed partial class KeyspaceState
{
    private bool _hasBorrowed;

    /// <summary>Set while a scratch keyspace gets its copies, which may be of keys from before their prefix was reserved.</summary>
    public bool TakesReservedKeys { get; set; }

    /// <summary>Gives a key another keyspace's value. Without a loan, that must not change until <see cref="GiveBack"/>.</summary>
    public void Borrow(Slot slot, ReadOnlySpan<byte> key, scoped in ValueView lent, ulong deadlineMs)
    {
        var target = new Target(this, slot, key);
        if (lent.Type == KeyType.String)
        {
            ApplyResult unused = default;
            Store(target, lent.Value, deadlineMs, showOld: false, ref unused);
            return;
        }

        _hasBorrowed |= lent.CanBeLent;
        RecordHeap.Share(lent.Collection);
        Record borrowed = Place(target, lent.Type, lent.CanBeLent, lent.Collection.Value, deadlineMs, showOld: false);
        _history.AddEdit(borrowed, NameOf(lent.Type), TimeMs);
    }

    /// <summary>Returns borrowed blocks, which <see cref="Dispose"/> would not. For that or for reuse, it drops all keys.</summary>
    public void GiveBack(bool isReused = false)
    {
        while ((_hasBorrowed || isReused) && _state.Seek(default, exclusive: false).Current is { IsNone: false } record)
        {
            Remove(_state.PlaceOf(record), record, show: false);
        }

        FreeShown();
        (long budget, _hasBorrowed) = (long.MaxValue, false);
        _state.Records.Blocks.Reclaim(ref budget);
    }
}
