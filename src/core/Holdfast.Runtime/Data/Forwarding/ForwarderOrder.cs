using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>
/// The numbers of a forwarding node's writes that a leader has accepted for one partition. A write is accepted only after the one that it
/// follows, or else it could overtake a write that was refused during an election. Writes from another term don't count: they may be lost.
/// </summary>
internal struct ForwarderOrder
{
    private ulong _session;
    private Term _term;
    private ulong _next;

    // The ranges below _next that were skipped, in ascending order. Their writes are answered, or a node of 0.4.0 still sends their pieces.
    private List<(ulong From, ulong To)>? _gaps;

    /// <summary>Whether the write that this one follows was accepted in this term, or answered before this one was sent.</summary>
    public readonly bool IsTurnOf(in Request write, Term term)
    {
        if (!write.IsInOrder)
        {
            return write.Follows is not (> 0 and var follows) || (_term == term && IsAccepted(follows));
        }

        SessionNumber number = write.Session;
        ulong previous = write.Follows ?? number.Sequence - 1;
        return previous < number.LowestOpen || (_session == number.Session && _term == term && IsAccepted(previous));
    }

    /// <summary>A write whose turn it is was proposed, or is answered at once.</summary>
    public void Took(in SessionNumber number, Term term)
    {
        if (_session != number.Session || _term != term)
        {
            (_session, _term, _next, _gaps) = (number.Session, term, 0, null);
        }

        if (_gaps is not null)
        {
            CloseGaps(number);
        }

        ulong firstSkipped = Math.Max(_next, number.LowestOpen);
        if (firstSkipped < number.Sequence)
        {
            (_gaps ??= []).Add((firstSkipped, number.Sequence));
        }

        _next = Math.Max(_next, number.Sequence + 1);
    }

    /// <summary>A write that was accepted is sent back, so those after it must wait for its retry.</summary>
    public void RewindTo(in SessionNumber number)
    {
        _next = _session == number.Session ? Math.Min(_next, number.Sequence) : _next;
        while (_gaps is [.., var last] && last.To >= _next)
        {
            _next = Math.Min(_next, last.From);
            _gaps.RemoveAt(_gaps.Count - 1);
        }
    }

    private readonly bool IsAccepted(ulong sequence) => sequence < _next && (_gaps is null || FindGap(_gaps, sequence) < 0);

    private static int FindGap(List<(ulong From, ulong To)> gaps, ulong sequence)
    {
        for (int i = gaps.Count - 1; i >= 0 && sequence < gaps[i].To; i--)
        {
            if (gaps[i].From <= sequence)
            {
                return i;
            }
        }

        return -1;
    }

    private void CloseGaps(in SessionNumber accepted)
    {
        List<(ulong From, ulong To)> gaps = _gaps!;
        if (FindGap(gaps, accepted.Sequence) is >= 0 and int index)
        {
            (ulong from, ulong to) = gaps[index];
            gaps.RemoveAt(index);
            if (accepted.Sequence + 1 < to)
            {
                gaps.Insert(index, (accepted.Sequence + 1, to));
            }

            if (from < accepted.Sequence)
            {
                gaps.Insert(index, (from, accepted.Sequence));
            }
        }

        int answered = 0;
        while (answered < gaps.Count && gaps[answered].To <= accepted.LowestOpen)
        {
            answered++;
        }

        gaps.RemoveRange(0, answered);
        _gaps = gaps.Count == 0 ? null : gaps;
    }
}
