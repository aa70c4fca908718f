namespace Holdfast.Runtime.Peers;

/// <summary>Counts the messages received from a node's <see cref="OutgoingMessages"/>, to detect losses.</summary>
internal sealed class IncomingMessages
{
    private ulong _count;
    private long? _reportedSilenceMicros;

    /// <summary>The link in the last mark, which changes when the node restarts; 0 before the first.</summary>
    public ulong Link { get; private set; }

    /// <summary>The state in the last mark.</summary>
    public LinkState State { get; private set; }

    // A node before 0.5.0 sends no marks, so it can't announce a clean stop.
    private bool IsOpen => Link != 0 && State != LinkState.Closed;

    /// <summary>Whether a mark arrived late on an old connection. Its frame was already reported as lost.</summary>
    public bool IsOvertaken(in LinkMark mark) => mark.Link == Link && mark.Count < _count;

    /// <summary>Records a mark. If messages before it may be missing, returns the latest time at which they were lost.</summary>
    public long? Take(in LinkMark mark, long nowMicros)
    {
        bool isNew = mark.Link != Link;
        long? lostMicros = isNew && IsOpen ? nowMicros
            : mark.Count > (isNew ? 0 : _count) ? LossNotice.LatestMicros(mark.AgeMs, nowMicros)
            : null;
        (Link, _count, State) = (mark.Link, mark.Count, mark.State);
        return lostMicros;
    }

    /// <summary>Counts a message or notice that follows a mark.</summary>
    public void Count() => _count++;

    /// <summary>Whether messages may have been lost since the node became silent. True only once for each start time.</summary>
    public bool TakeSilence(long sinceMicros)
    {
        bool isNew = IsOpen && _reportedSilenceMicros != sinceMicros;
        _reportedSilenceMicros = sinceMicros;
        return isNew;
    }
}
