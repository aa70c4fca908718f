using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Of one partition's changes those that make out what each key holds, in the order in which they took effect: the last one, and of a collection all since it was made or
/// since the backup before.
/// </summary>
internal sealed class LastChanges : IEqualityComparer<int>
{
    private readonly ArrayBufferWriter<byte> _changes = new();

    // Where the last change of each key begins: two places are equal when their keys are.
    private readonly HashSet<int> _last;

    // Where the change before begins that a change builds on.
    private readonly Dictionary<int, int> _before = [];

    private readonly int _partition;
    private readonly UntoldKeys _untold;

    public LastChanges(int partition, UntoldKeys untold) => (_partition, _untold, _last) = (partition, untold, new HashSet<int>(this));

    /// <summary>Whether there are any.</summary>
    public bool IsEmpty => _last.Count == 0;

    /// <summary>The bytes that are held, those of changes that others have followed too.</summary>
    public int HeldBytes => _changes.WrittenCount;

    /// <summary>The last revision at which all keys were deleted; zero if they weren't.</summary>
    public ulong LastFlush { get; private set; }

    /// <summary>
    /// Takes the changes of a page up to a revision, or up to the first marker of a hand-over. Returns the number of bytes that are left.
    /// </summary>
    public int Take(ReadOnlySpan<byte> page, ulong upTo, out (ulong Revision, SlotMarker Marker)? marker)
    {
        marker = null;
        ReadOnlySpan<byte> rest = page;
        while (ChangeItem.TryRead(ref rest, out ChangeItem change) && change.Revision.Value <= upTo)
        {
            page = rest;
            if (change.Kind == ChangeKind.Slots)
            {
                SlotMarker read = SlotMarker.Read(change.Value) ?? throw Invariant.Unreachable("a history has valid markers");
                marker = (change.Revision.Value, read);
                break;
            }

            if (change.Kind == ChangeKind.Flush)
            {
                Clear();
                LastFlush = change.Revision.Value;
                _untold.AddFlush(new HistoryPlace(_partition, LastFlush));
                continue;
            }

            if (change.LacksValue)
            {
                (change.Kind, change.LacksValue) = (ChangeKind.Edit, false);
                change.Value = StringParts.Untold;
            }

            EditScope scope = EditScopes.Of(change);
            if (scope != EditScope.Whole && _untold.IncludesEdited)
            {
                _untold.Add(_partition, change, EditScope.Untold);
                continue;
            }

            int place = _changes.WrittenCount;
            (change.TimeToLiveMs, change.Transaction) = (0, default);
            change.Write(_changes);
            if (scope != EditScope.Whole && _last.TryGetValue(place, out int before))
            {
                _before[place] = before;
            }

            _last.Remove(place);
            _last.Add(place);
            _untold.Add(_partition, change, scope);
        }

        return page.Length;
    }

    /// <summary>Gives the changes and their number, and begins anew.</summary>
    public (ReadOnlyMemory<byte> Changes, long Count) Drain()
    {
        var places = new List<int>(_last.Count);
        foreach (int last in _last)
        {
            places.Add(last);
            for (int next = last; _before.TryGetValue(next, out int before); next = before)
            {
                places.Add(before);
            }
        }

        places.Sort();
        ReadOnlySpan<byte> all = _changes.WrittenSpan;
        var kept = new ArrayBufferWriter<byte>(Math.Max(1, all.Length));
        foreach (int place in places)
        {
            ReadOnlySpan<byte> rest = all[place..];
            _ = ChangeItem.TryRead(ref rest, out _);
            kept.Write(all[place..^rest.Length]);
        }

        Clear();
        return (kept.WrittenMemory, places.Count);
    }

    /// <inheritdoc/>
    public bool Equals(int x, int y) => KeyAt(x).SequenceEqual(KeyAt(y));

    /// <inheritdoc/>
    public int GetHashCode(int obj)
    {
        var hash = default(HashCode);
        hash.AddBytes(KeyAt(obj));
        return hash.ToHashCode();
    }

    private ReadOnlySpan<byte> KeyAt(int place)
    {
        ReadOnlySpan<byte> change = _changes.WrittenSpan[place..];
        return change.Slice(ChangeItem.HeaderBytes, BinaryPrimitives.ReadUInt16LittleEndian(change[2..]));
    }

    private void Clear()
    {
        _last.Clear();
        _before.Clear();
        _changes.ResetWrittenCount();
    }
}
