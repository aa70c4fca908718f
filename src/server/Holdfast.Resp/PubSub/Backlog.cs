namespace Holdfast.Resp.PubSub;

/// <summary>Applies Redis's limits to the messages that wait for one subscriber. The node's budget limits all subscribers together.</summary>
internal sealed class Backlog(RespOptions options)
{
    private const long HighMs = 60_000;

    private long? _highSinceMs;

    /// <summary>Whether the client must be disconnected, with this many bytes that wait for it.</summary>
    public bool IsTooMuch(long bytes, IRespClock clock)
    {
        long maxBytes = options.MaxWaitingMessageBytes;
        if (bytes <= maxBytes / 4)
        {
            Clear();
            return false;
        }

        long nowMs = clock.MonotonicMs;
        _highSinceMs ??= nowMs;
        return bytes > maxBytes || nowMs - _highSinceMs >= HighMs;
    }

    /// <summary>Nothing waits any more.</summary>
    public void Clear() => _highSinceMs = null;
}
