using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>What one group still needs of the log: the segment of its latest hard state, and where its entries stand.</summary>
internal sealed class GroupUse(GroupId group)
{
    private readonly List<EntryRun> _entries = [];
    private Segment? _state;
    private LogIndex _released;
    private bool _stateWaits;
    private bool _forgotten;

    // Whether the last run ends with the group's latest record of entries. Otherwise it would grow over records that were replaced.
    private bool _isLastRunOpen;

    public GroupId Group { get; } = group;

    /// <summary>The hard state was appended, and is to be written.</summary>
    public void StateAppended() => _stateWaits = true;

    /// <summary>The hard state was written to a segment; the one before is not needed any more.</summary>
    public void StateWritten(Segment segment)
    {
        if (_forgotten)
        {
            return;
        }

        segment.Pins++;
        Unpin(_state);
        _state = segment;
        _stateWaits = false;
    }

    /// <summary>A record of entries was written. They replace those from its first one on.</summary>
    public void EntriesWritten(in EntryRun record)
    {
        if (_forgotten)
        {
            return;
        }

        bool continues = _isLastRunOpen && _entries.Count > 0 && _entries[^1].Last.Next == record.First;
        RemoveFrom(record.First);
        _isLastRunOpen = record.Last >= record.First && record.Last > _released;
        if (!_isLastRunOpen)
        {
            return;
        }

        if (continues && _entries[^1] is var run && run.Segment == record.Segment && record.End - run.Start <= EntryRun.MaxBytes)
        {
            _entries[^1] = run with { Last = record.Last, End = record.End, PayloadBytes = run.PayloadBytes + record.PayloadBytes };
            return;
        }

        record.Segment.Pins++;
        _entries.Add(record);
    }

    /// <summary>Entries up to and including <paramref name="upTo"/> are not needed any more.</summary>
    public void Release(LogIndex upTo)
    {
        _released = LogIndex.Max(_released, upTo);
        int count = 0;
        for (; count < _entries.Count && _entries[count].Last <= _released; count++)
        {
            Unpin(_entries[count].Segment);
        }

        _entries.RemoveRange(0, count);
    }

    /// <summary>The runs that end at or after an entry, in order. Valid until the next change.</summary>
    public ReadOnlySpan<EntryRun> RunsFrom(LogIndex index)
    {
        (int low, int high) = (0, _entries.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = _entries[middle].Last < index ? (middle + 1, high) : (low, middle);
        }

        return CollectionsMarshal.AsSpan(_entries)[low..];
    }

    /// <summary>Nothing of the group is needed any more, not even what is appended but not yet written.</summary>
    public void Forget()
    {
        _forgotten = true;
        Unpin(_state);
        _state = null;
        RemoveFrom(LogIndex.Zero);
    }

    /// <summary>How this group keeps segments from the log's oldest one through a later one; null when it does not.</summary>
    public LogPin? PinThrough(Segment segment)
    {
        int ranges = 0;
        while (ranges < _entries.Count && _entries[ranges].Segment.Sequence <= segment.Sequence)
        {
            ranges++;
        }

        bool byState = !_stateWaits && _state is not null && _state.Sequence <= segment.Sequence;
        return byState || ranges > 0
            ? new LogPin(Group, byState, ranges > 0, ranges > 0 ? _entries[ranges - 1].Last : LogIndex.Zero)
            : null;
    }

    private void RemoveFrom(LogIndex first)
    {
        while (_entries.Count > 0 && _entries[^1].Last >= first)
        {
            EntryRun range = _entries[^1];
            if (range.First < first)
            {
                _entries[^1] = range with { Last = first.Previous };
                return;
            }

            Unpin(range.Segment);
            _entries.RemoveAt(_entries.Count - 1);
        }
    }

    private static void Unpin(Segment? segment)
    {
        if (segment is not null)
        {
            segment.Pins--;
            Invariant.Require(segment.Pins >= 0, "a segment is let go of as often as it was kept");
        }
    }
}
