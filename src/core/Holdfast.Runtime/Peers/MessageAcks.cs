namespace Holdfast.Runtime.Peers;

/// <summary>
/// Tracks when a peer last made progress with the pub/sub messages that it was sent. Publishers wait for a slow peer, but not for one that
/// makes no progress. A hung peer thus costs one timeout, and not one for each message.
/// </summary>
internal sealed class MessageAcks
{
    /// <summary>After such a pause in publishing, a missing acknowledgment is taken to be lost, and not late.</summary>
    private const long PauseMicros = 2_500_000;

    /// <summary>A shorter queue holds little more than one turn's output, and says nothing about the peer.</summary>
    private const long LongQueueBytes = 256 << 10;

    private ulong _sentId;
    private long _sentMicros;
    private long _queuedBytes;

    // One message at a time is timed.
    private (ulong Id, long SentMicros)? _timed;
    private long _lastLagMicros;

    /// <summary>The highest acknowledged id. The earlier messages have arrived or are lost.</summary>
    public ulong AcknowledgedId { get; private set; }

    /// <summary>When the peer last made progress, or had nothing to acknowledge.</summary>
    public long ProgressMicros { get; private set; }

    /// <summary>How long the peer takes to acknowledge a message, as of the last one that was sent.</summary>
    public long LagMicros(long nowMicros) => Math.Max(_lastLagMicros, nowMicros - (_timed?.SentMicros ?? nowMicros));

    /// <summary>Whether an acknowledgment is outstanding.</summary>
    public bool IsBehind(long nowMicros) => AcknowledgedId != _sentId && nowMicros - _sentMicros <= PauseMicros;

    /// <summary>Records a message that was sent. Ids rise.</summary>
    public void OnSent(ulong id, long nowMicros)
    {
        if (!IsBehind(nowMicros))
        {
            (ProgressMicros, _timed, _lastLagMicros) = (nowMicros, null, 0);
        }

        _timed ??= (id, nowMicros);
        (_sentId, _sentMicros) = (id, nowMicros);
    }

    /// <summary>Records an acknowledgment, unless it is for an earlier run of this process.</summary>
    public void OnAcknowledged(ulong id, long nowMicros)
    {
        if (id > _sentId)
        {
            return;
        }

        (AcknowledgedId, ProgressMicros) = (Math.Max(AcknowledgedId, id), nowMicros);
        if (_timed is { } timed && id >= timed.Id)
        {
            (_timed, _lastLagMicros) = (null, nowMicros - timed.SentMicros);
        }
    }

    /// <summary>Takes a sample of <see cref="Peer.UnsentBulkBytes"/>. Returns whether a long queue has shrunk, which is progress.</summary>
    public bool SampleQueue(long queuedBytes, long nowMicros)
    {
        bool hasShrunk = _queuedBytes is >= LongQueueBytes and < long.MaxValue && queuedBytes < _queuedBytes;
        (_queuedBytes, ProgressMicros) = (queuedBytes, hasShrunk ? nowMicros : ProgressMicros);
        return hasShrunk;
    }
}
