using Holdfast.Api;

namespace Holdfast.Resp;

// When the server ends a connection.
public sealed partial class RespSession
{
    private const int LongReplyBytes = 1024 * 1024;

    /// <inheritdoc/>
    void IClientSink.OnFailed(Exception failure)
    {
        _closing = true;
        _output.Fail(failure);
    }

    /// <summary>Ends the connection after the replies to the commands so far, as the client asked.</summary>
    internal void CloseAfterReplies() => _closing = true;

    /// <summary>As <see cref="CloseAfterReplies"/>, against the client's will. That is logged and counted.</summary>
    internal void Disconnect(DisconnectReason reason)
    {
        if (!_closing && !_isCall)
        {
            Server.Incidents.Disconnect(reason, Client.RemoteAddress);
        }

        _closing = true;
    }

    /// <summary>Disconnects the client, unless it has read something since its unread replies were last counted.</summary>
    internal void DisconnectIfStuck()
    {
        if (_disposed)
        {
            return;
        }

        ReadClock();
        _unread.Count(ExpectedReplyBytes, _nowMs);
        if (_unread.IsStuck(_nowMs))
        {
            CutOff(DisconnectReason.UnreadReplies);
        }
    }

    // A blocked client may wait for ever, and must not shrink the others' allowance meanwhile.
    private long ExpectedReplyBytes =>
        IsBlocked ? 0 : (long)_pending.Count * (_expectedReplyBytes == UnknownReplyBytes ? LongReplyBytes : _expectedReplyBytes);

    private void CountUnread()
    {
        if (!_isCall)
        {
            _unread.Count(ExpectedReplyBytes, _nowMs);
            Server.Clients.Relieve(Options, _nowMs);
        }
    }
}
