namespace Holdfast.Resp.PubSub;

/// <summary>Applies Redis's limits to the messages that wait for one subscriber. The node's budget limits all subscribers together.</summary>
internal sealed class Backlog(RespOptions options)
{
    private const long HighMs = 60_000;

    private long? _highSinceMs;

    /// <summary>Whether the client must be disconnected, with this many bytes that wait for it.</summary>
    public bool IsTooMuch(long bytes, long nowMs)
    {
        long maxBytes = options.MaxWaitingMessageBytes;
        _highSinceMs = bytes > maxBytes / 4 ? _highSinceMs ?? nowMs : null;
        return bytes > maxBytes || nowMs - _highSinceMs >= HighMs;
    }

    /// <summary>Nothing waits any more.</summary>
    public void Clear() => _highSinceMs = null;
}
