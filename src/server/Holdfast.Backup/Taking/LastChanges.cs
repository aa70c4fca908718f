using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Format;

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

    // Names as Latin-1, whose order is that of the bytes.
    private readonly SortedDictionary<string, UntoldKey> _untold = new(StringComparer.Ordinal);
    private readonly List<(ulong From, ulong Until)> _replacedGaps = [];
    private readonly List<ulong> _flushes = [];

    public LastChanges() => _last = new HashSet<int>(this);

    /// <summary>Whether there are any.</summary>
    public bool IsEmpty => _last.Count == 0;

    /// <summary>The bytes that are held, those of changes that others have followed too.</summary>
    public int HeldBytes => _changes.WrittenCount;

    /// <summary>The revisions at which all keys were deleted.</summary>
    public IReadOnlyList<ulong> Flushes => _flushes;

    /// <summary>The keys whose content the changes lack, in order, each with its last revision and its deadline.</summary>
    public IReadOnlyList<(byte[] Key, ulong Last, ulong DeadlineMs)> Untold =>
        [.. _untold.Select(static key => (Encoding.Latin1.GetBytes(key.Key), key.Value.Last, key.Value.DeadlineMs))];

    /// <summary>
    /// The revisions that can't be restored, each range without its end: a key had content then that the changes lack, and it
    /// changed again before it could be read.
    /// </summary>
    public IReadOnlyList<(ulong From, ulong Until)> Gaps =>
        [.. _replacedGaps, .. _untold.Values.Select(static key => (key.Since, key.Last))];

    /// <summary>Takes the changes of a page up to a revision. Returns the number of bytes that are left of the page.</summary>
    public int Take(ReadOnlySpan<byte> page, ulong upTo)
    {
        ReadOnlySpan<byte> rest = page;
        while (ChangeItem.TryRead(ref rest, out ChangeItem change) && change.Revision.Value <= upTo)
        {
            page = rest;
            if (change.Kind == ChangeKind.Flush)
            {
                ulong revision = change.Revision.Value;
                Clear();
                _replacedGaps.AddRange(_untold.Values.Select(key => (key.Since, revision)));
                _untold.Clear();
                _flushes.Add(revision);
                continue;
            }

            if (change.LacksValue)
            {
                (change.Kind, change.LacksValue) = (ChangeKind.Edit, false);
                change.Value = StringParts.Untold;
            }

            int place = _changes.WrittenCount;
            (change.TimeToLiveMs, change.Transaction) = (0, default);
            change.Write(_changes);
            EditScope scope = EditScopes.Of(change);
            if (scope != EditScope.Whole && _last.TryGetValue(place, out int before))
            {
                _before[place] = before;
            }

            _last.Remove(place);
            _last.Add(place);
            NoteUntold(change, scope);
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

    private void NoteUntold(in ChangeItem change, EditScope scope)
    {
        if (scope != EditScope.Untold && _untold.Count == 0)
        {
            return;
        }

        string key = Encoding.Latin1.GetString(change.Key);
        ulong revision = change.Revision.Value;
        bool isKnown = _untold.TryGetValue(key, out UntoldKey known);
        if (scope == EditScope.Whole && isKnown)
        {
            _untold.Remove(key);
            _replacedGaps.Add((known.Since, revision));
        }
        else if (scope == EditScope.Untold || isKnown)
        {
            _untold[key] = new UntoldKey(isKnown ? known.Since : revision, revision, change.DeadlineMs);
        }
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

    private readonly record struct UntoldKey(ulong Since, ulong Last, ulong DeadlineMs);
}
