using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>
/// The log in memory: the entries after <see cref="Base"/>, and how far they are committed, delivered and applied. Always
/// base ≤ applied ≤ delivered ≤ commit ≤ last; commit, delivered and applied never go back; nothing committed is truncated.
/// </summary>
internal sealed class RaftLog
{
    private const int SmallestCapacity = 16;

    private readonly EntryBlocks _blocks;
    private Entry[] _entries = new Entry[SmallestCapacity];
    private int _head;
    private int _count;

    // The entries up to this one can't be read from the disk.
    private LogIndex _unreadable;

    /// <summary>A log whose entries begin after <paramref name="start"/>, all of which is committed and applied.</summary>
    public RaftLog(EntryId start, EntryBlockPool? pool = null, StoredTerms? stored = null)
    {
        Invariant.Require(stored is null || stored.Last == start, "the log in memory continues the stored one");
        _blocks = new EntryBlocks(pool);
        Restart(start);
        (Stored, _unreadable) = (stored ?? Stored, new LogIndex(stored is null ? ulong.MaxValue : 0));
    }

    /// <summary>The entry before the first in memory.</summary>
    public EntryId Base { get; private set; }

    /// <summary>The entries up to <see cref="Base"/> that can still be read from the disk.</summary>
    public StoredTerms Stored { get; private set; }

    /// <summary>The first entry in memory, when there is one.</summary>
    public LogIndex First
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Base.Index.Next;
    }

    /// <summary>The last entry.</summary>
    public EntryId Last { get; private set; }

    /// <summary>Up to where the log is known to be committed.</summary>
    public LogIndex Commit { get; private set; }

    /// <summary>Up to where committed entries were given out to be applied.</summary>
    public LogIndex Delivered { get; private set; }

    /// <summary>Up to where they are applied.</summary>
    public LogIndex Applied { get; private set; }

    /// <summary>What the entries in memory count for.</summary>
    public long Bytes { get; private set; }

    /// <summary>What the entries after <see cref="Commit"/> count for.</summary>
    public long UncommittedBytes { get; private set; }

    /// <summary>The entry at <paramref name="index"/>, which is in memory.</summary>
    public ref readonly Entry this[LogIndex index]
    {
        get
        {
            // An index before the first wraps around to a huge offset.
            ulong offset = index.Value - First.Value;
            Invariant.Require(offset < (ulong)_count, "only entries in memory are read");
            return ref _entries[_head + (int)offset];
        }
    }

    /// <summary>The term of the entry at <paramref name="index"/>; false when it is not known: forgotten, or beyond the end.</summary>
    public bool TryTerm(LogIndex index, out Term term)
    {
        bool known = index >= Base.Index && index <= Last.Index;
        term = !known ? Term.Zero : index == Base.Index ? Base.Term : this[index].Id.Term;
        return known;
    }

    /// <summary>The name of the entry at <paramref name="index"/>, which is known.</summary>
    public EntryId IdAt(LogIndex index)
    {
        Invariant.Require(TryTerm(index, out Term term), "the term of the entry is known");
        return new EntryId(term, index);
    }

    /// <summary>Whether this log holds exactly the entry <paramref name="id"/>, and so all before it (log matching).</summary>
    public bool Contains(EntryId id) => TryTerm(id.Index, out Term term) && term == id.Term;

    /// <summary>Puts an entry at the end and copies its data.</summary>
    public void Append(EntryId id, EntryKind kind, ReadOnlySpan<byte> data)
    {
        Invariant.Require(id.Index == Last.Index.Next, "an entry follows the last one");
        Invariant.Require(id.Term >= Last.Term, "terms never go back along the log");
        EnsureRoom();
        var entry = new Entry(id, kind, _blocks.Copy(id.Index, data));
        _entries[_head + _count++] = entry;
        Last = id;
        Bytes += entry.Size;
        UncommittedBytes += entry.Size;
    }

    /// <summary>Removes the entries from <paramref name="index"/> on, which conflict with the leader's (Ongaro §3.5).</summary>
    public void Truncate(LogIndex index)
    {
        Invariant.Require(index > Commit, "nothing committed is truncated (state-machine safety, Ongaro §3.6.3)");
        Invariant.Require(index <= Last.Index, "only entries of the log are truncated");
        int keep = (int)(index - First);
        foreach (ref readonly Entry entry in _entries.AsSpan(_head + keep, _count - keep))
        {
            Bytes -= entry.Size;
            UncommittedBytes -= entry.Size;
        }

        Array.Clear(_entries, _head + keep, _count - keep);
        _count = keep;
        Last = keep == 0 ? Base : _entries[_head + keep - 1].Id;
        _blocks.Truncate(index);
    }

    /// <summary>Notes that everything up to <paramref name="index"/> is committed; less than before changes nothing.</summary>
    public void CommitTo(LogIndex index)
    {
        Invariant.Require(index <= Last.Index, "only entries of the log are committed");
        for (LogIndex i = Commit.Next; i <= index; i = i.Next)
        {
            UncommittedBytes -= this[i].Size;
        }

        Commit = LogIndex.Max(Commit, index);
    }

    /// <summary>The next committed entries to apply, up to <paramref name="maxBytes"/> but at least one if there is one.</summary>
    public ReadOnlyMemory<Entry> Deliver(int maxBytes)
    {
        ReadOnlyMemory<Entry> entries = Slice(Delivered.Next, Commit, maxBytes, out _);
        Delivered += (ulong)entries.Length;
        return entries;
    }

    /// <summary>Notes that everything up to <paramref name="index"/> is applied; less than before changes nothing.</summary>
    public void AppliedTo(LogIndex index)
    {
        Invariant.Require(index <= Delivered, "only what was given out is applied");
        Applied = LogIndex.Max(Applied, index);
    }

    /// <summary>What was given out and not applied will be given out again.</summary>
    public void TakeBack() => Delivered = Applied;

    /// <summary>Goes on from a state machine that begins at <paramref name="index"/>: at a start, or with a snapshot in place of what it was.</summary>
    public void RestoreApplied(LogIndex index)
    {
        Invariant.Require(index >= Applied, "a state machine is not behind the snapshot that it was restored from, nor does it go back");
        CommitTo(index);
        Delivered = Applied = index;
    }

    /// <summary>
    /// The entries from <paramref name="from"/> to <paramref name="to"/>, up to <paramref name="maxBytes"/> but at least one if
    /// there is one.
    /// </summary>
    public ReadOnlyMemory<Entry> Slice(LogIndex from, LogIndex to, int maxBytes, out int bytes)
    {
        bytes = 0;
        if (from > to)
        {
            return default;
        }

        int start = _head + (int)(from - First);
        int count = Entry.CountFitting(_entries.AsSpan(start, (int)(to - from) + 1), maxBytes, out bytes);
        return new ReadOnlyMemory<Entry>(_entries, start, count);
    }

    /// <summary>Forgets the entries up to <paramref name="upTo"/>, which are applied.</summary>
    public void Compact(LogIndex upTo)
    {
        Invariant.Require(upTo <= Applied, "only applied entries are forgotten");
        if (upTo <= Base.Index)
        {
            return;
        }

        EntryId start = IdAt(upTo);
        int gone = (int)(upTo - Base.Index);
        foreach (ref readonly Entry entry in _entries.AsSpan(_head, gone))
        {
            Bytes -= entry.Size;
        }

        Stored.Add(_entries.AsSpan(_head, gone));
        Stored.Forget(_unreadable);
        Array.Clear(_entries, _head, gone);
        _head += gone;
        _count -= gone;
        Base = start;
        _blocks.Release(upTo);
        Shrink();
    }

    /// <summary>The entries up to <paramref name="upTo"/> can't be read from the disk any more.</summary>
    public void ForgetStored(LogIndex upTo)
    {
        _unreadable = LogIndex.Max(_unreadable, upTo);
        Stored.Forget(_unreadable);
    }

    /// <summary>
    /// Up to where to forget what is applied, so that at most <paramref name="maxBytes"/> are left, and at most <paramref name="minBytes"/>
    /// if all replicas hold the first of them.
    /// </summary>
    public LogIndex IndexToForget(LogIndex heldByAll, long minBytes, long maxBytes)
    {
        LogIndex upTo = Base.Index;
        for (long bytes = Bytes; upTo < Applied && bytes > (upTo < heldByAll ? Math.Min(minBytes, maxBytes) : maxBytes); upTo = upTo.Next)
        {
            bytes -= this[upTo.Next].Size;
        }

        return upTo;
    }

    /// <summary>Begins anew after <paramref name="start"/>, where a snapshot stands.</summary>
    [MemberNotNull(nameof(Stored))]
    public void Restart(EntryId start)
    {
        Invariant.Require(start.Index >= Commit, "a snapshot does not take the log back");
        _entries = new Entry[SmallestCapacity];
        _head = 0;
        _count = 0;
        Bytes = 0;
        UncommittedBytes = 0;
        Base = Last = start;
        Stored = new StoredTerms(start);
        Commit = Delivered = Applied = start.Index;
        ReleaseMemory();
    }

    /// <summary>Returns the bytes of all entries to the pool.</summary>
    public void ReleaseMemory() => _blocks.Release(new LogIndex(ulong.MaxValue));

    /// <summary>
    /// The last entry at or before <paramref name="position"/> whose term is not above its term: the last place where this log
    /// could match one that holds that entry, which skips whole terms of conflicts (Ongaro §3.5).
    /// </summary>
    public EntryId LastNotAbove(EntryId position)
    {
        ulong low = Base.Index.Value;
        ulong high = LogIndex.Min(position.Index, Last.Index).Value;
        if (high < low || Base.Term > position.Term)
        {
            return default;
        }

        // Terms never go back along the log, so the place is found by halving.
        while (low < high)
        {
            ulong middle = low + ((high - low + 1) / 2);
            (low, high) = IdAt(new LogIndex(middle)).Term <= position.Term ? (middle, high) : (low, middle - 1);
        }

        return IdAt(new LogIndex(low));
    }

    private void EnsureRoom()
    {
        if (_head + _count < _entries.Length)
        {
            return;
        }

        if (_head > _count)
        {
            Array.Copy(_entries, _head, _entries, 0, _count);
            Array.Clear(_entries, _count, _head);
            _head = 0;
            return;
        }

        Resize(_entries.Length * 2);
    }

    /// <summary>Gives memory back after a burst.</summary>
    private void Shrink()
    {
        if (_entries.Length > SmallestCapacity * 16 && _count < _entries.Length / 8)
        {
            Resize(Math.Max(SmallestCapacity * 16, _count * 4));
        }
    }

    private void Resize(int capacity)
    {
        var entries = new Entry[capacity];
        Array.Copy(_entries, _head, entries, 0, _count);
        _entries = entries;
        _head = 0;
    }
}
