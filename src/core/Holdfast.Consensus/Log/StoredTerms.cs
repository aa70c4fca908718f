using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>
/// The terms of the committed entries that have left memory but are still on disk. With them, a leader finds where a follower's log matches
/// without reading, and checks that what it reads are its own entries.
/// </summary>
public sealed class StoredTerms(EntryId start)
{
    // The entry before the first stored one, and then the first entry of each later term.
    private readonly List<EntryId> _starts = [start];

    /// <summary>The entry before the first stored one.</summary>
    public EntryId Base => _starts[0];

    /// <summary>The last entry that has left memory.</summary>
    public EntryId Last { get; private set; } = start;

    /// <summary>Adds consecutive entries that follow <see cref="Last"/>.</summary>
    public void Add(ReadOnlySpan<Entry> entries)
    {
        Invariant.Require(entries[0].Id.Index == Last.Index.Next, "entries leave memory in order");
        for (int i = 0; _starts[^1].Term != entries[^1].Id.Term; i++)
        {
            if (entries[i].Id.Term != _starts[^1].Term)
            {
                _starts.Add(entries[i].Id);
            }
        }

        Last = entries[^1].Id;
    }

    /// <summary>The term of an entry from <see cref="Base"/> to <see cref="Last"/>.</summary>
    internal bool TryTerm(LogIndex index, out Term term)
    {
        bool isKnown = index >= Base.Index && index <= Last.Index;
        term = isKnown ? _starts[FindTermOf(index)].Term : Term.Zero;
        return isKnown;
    }

    /// <summary>Like <see cref="RaftLog.LastNotAbove"/>.</summary>
    internal EntryId LastNotAbove(EntryId position)
    {
        LogIndex index = LogIndex.Min(position.Index, Last.Index);
        for (int i = FindTermOf(index); i >= 0; i--)
        {
            if (_starts[i].Term <= position.Term)
            {
                return new EntryId(_starts[i].Term, index);
            }

            index = i > 0 ? _starts[i].Index.Previous : index;
        }

        return default;
    }

    /// <summary>Forgets the entries up to <paramref name="upTo"/>.</summary>
    internal void Forget(LogIndex upTo)
    {
        upTo = LogIndex.Min(upTo, Last.Index);
        if (upTo > Base.Index)
        {
            _starts.RemoveRange(0, FindTermOf(upTo));
            _starts[0] = _starts[0] with { Index = upTo };
        }
    }

    private int FindTermOf(LogIndex index)
    {
        int i = _starts.Count - 1;
        while (i >= 0 && _starts[i].Index > index)
        {
            i--;
        }

        return i;
    }
}
