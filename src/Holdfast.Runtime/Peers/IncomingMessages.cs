namespace Holdfast.Runtime.Peers;

/// <summary>What has arrived of a node's <see cref="OutgoingMessages"/>.</summary>
internal sealed class IncomingMessages
{
    private ulong _link;
    private ulong _count;
    private long? _reportedSilenceMicros;

    /// <summary>The state in the last mark.</summary>
    public LinkState State { get; private set; }

    // A node before 0.5.0 sends no marks, and can't say that it stops.
    private bool IsOpen => _link != 0 && State != LinkState.Closed;

    /// <summary>Whether a mark came late over an earlier connection. Its frame was reported as lost.</summary>
    public bool IsOvertaken(in LinkMark mark) => mark.Link == _link && mark.Count < _count;

    /// <summary>Takes a mark. If messages may be missing before it, returns the latest time of their loss.</summary>
    public long? Take(in LinkMark mark, long nowMicros)
    {
        bool isNew = mark.Link != _link;
        long? lostMicros = isNew && IsOpen ? nowMicros
            : mark.Count > (isNew ? 0 : _count) ? LossNotice.LatestMicros(mark.AgeMs, nowMicros)
            : null;
        (_link, _count, State) = (mark.Link, mark.Count, mark.State);
        return lostMicros;
    }

    /// <summary>Counts a message or notice that follows a mark.</summary>
    public void Count() => _count++;

    /// <summary>Whether a silence that began at this time may hide messages, and was not reported yet.</summary>
    public bool TakeSilence(long sinceMicros)
    {
        bool isNew = IsOpen && _reportedSilenceMicros != sinceMicros;
        _reportedSilenceMicros = sinceMicros;
        return isNew;
    }
}
