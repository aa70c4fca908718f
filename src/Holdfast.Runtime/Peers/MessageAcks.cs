namespace Holdfast.Runtime.Peers;

/// <summary>
/// Tracks whether a peer acknowledges pub/sub messages in time. Publishers stop waiting for a peer that is late, until it has caught up.
/// A hung peer thus costs one timeout, and not one for each message.
/// </summary>
internal sealed class MessageAcks
{
    /// <summary>After such a pause in publishing, a missing acknowledgment is taken to be lost, and not late.</summary>
    private const long PauseMicros = 2_500_000;

    // One message at a time is timed. The id is zero if none is.
    private ulong _timedId;
    private long _dueMicros;
    private ulong _lastId;
    private long _lastMicros;

    /// <summary>Whether the peer has missed a timeout, and has not caught up since.</summary>
    public bool IsLate { get; private set; }

    /// <summary>Records a message that was sent. Ids rise.</summary>
    public void OnSent(ulong id, long nowMicros, long dueMicros)
    {
        if (nowMicros - _lastMicros > PauseMicros)
        {
            (_timedId, IsLate) = (0, false);
        }

        if (_timedId == 0)
        {
            (_timedId, _dueMicros) = (id, dueMicros);
        }

        IsLate |= nowMicros >= _dueMicros;
        (_lastId, _lastMicros) = (id, nowMicros);
    }

    /// <summary>Records an acknowledgment. It also stands for the earlier messages, which have arrived or are lost.</summary>
    public void OnAcknowledged(ulong id, long nowMicros)
    {
        if (id >= _lastId || (_timedId != 0 && id >= _timedId))
        {
            (_timedId, IsLate) = (0, id < _lastId && nowMicros >= _dueMicros);
        }
    }
}
