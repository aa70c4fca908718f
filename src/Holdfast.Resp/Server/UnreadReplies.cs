namespace Holdfast.Resp.Server;

/// <summary>
/// Bounds the memory of replies that clients have not read. A client's next commands wait while it has more unread than all clients of the
/// node together leave free; replies that are still to come count for that. Only bytes that really wait can get a client disconnected.
/// </summary>
/// <param name="options">The bounds.</param>
/// <param name="clients">Has the sums of all clients.</param>
/// <param name="output">The client's connection.</param>
internal sealed class UnreadReplies(RespOptions options, ClientList clients, IRespOutput output)
{
    /// <summary>What any connection may have in flight. It isn't counted.</summary>
    private const long FreeBytes = 64 * 1024;

    /// <summary>How long a client may read nothing of a reply before it is disconnected when memory is short.</summary>
    private const long StuckMs = 5_000;

    private long _reserved;
    private long _unsent;
    private long _sent;
    private long _progressMs;

    /// <summary>How many bytes waited for the client when they were last counted. Any thread.</summary>
    public long UnsentBytes => Volatile.Read(ref _unsent);

    /// <summary>How many bytes may be unread when a further command is taken.</summary>
    public long Allowance => Math.Min(options.MaxUnsentBytes, Math.Max(FreeBytes, options.MaxUnsentBytesOfAll - clients.Reserved.Bytes));

    /// <summary>Counts what waits in the connection now, and reserves room for the replies that are expected.</summary>
    public void Count(long expectedBytes, long nowMs)
    {
        long unsent = output.UnsentBytes;
        if (unsent > FreeBytes)
        {
            long sent = output.WrittenBytes - unsent;
            if (_unsent == 0 || unsent < _unsent || sent > _sent)
            {
                Volatile.Write(ref _progressMs, nowMs);
            }

            _sent = sent;
        }

        Set(unsent > FreeBytes ? unsent : 0, unsent + expectedBytes > FreeBytes ? unsent + expectedBytes : 0);
    }

    /// <summary>Nothing waits for the client any more.</summary>
    public void Clear() => Set(0, 0);

    /// <summary>Whether the client had stopped reading, as of the last count. Any thread.</summary>
    public bool IsStuck(long nowMs) => UnsentBytes > 0 && nowMs - Volatile.Read(ref _progressMs) >= StuckMs;

    private void Set(long unsent, long reserved)
    {
        if (unsent != _unsent)
        {
            clients.Unsent.Add(unsent - _unsent);
            Volatile.Write(ref _unsent, unsent);
        }

        if (reserved != _reserved)
        {
            clients.Reserved.Add(reserved - _reserved);
            _reserved = reserved;
        }
    }
}
