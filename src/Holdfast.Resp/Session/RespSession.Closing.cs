using Holdfast.Api;

namespace Holdfast.Resp;

// How a connection ends.
public sealed partial class RespSession
{
    /// <summary>Whether the client has sent WATCH or MULTI, and has yet to end that transaction.</summary>
    public bool HasOpenTransaction => Transaction is { IsOpen: true } or { IsWatching: true };

    /// <summary>
    /// Closes the session because the node stops. A command in flight gets an error, since a client would repeat it after a silent close.
    /// A blocked command gets no reply: it has had no effect, and clients send it again.
    /// </summary>
    public void Stop()
    {
        if (!NeedsReader && !Context.IsDisposed)
        {
            Replies.FailPending("the node stopped before the command completed"u8);
            _transactions?.FinishReply("ERR the node stopped before the command started"u8);
        }

        Context.Disconnect(DisconnectReason.Shutdown);
        Dispose();
    }

    /// <summary>Closes the session. Pending replies are dropped; requests that were already sent may still take effect.</summary>
    public void Dispose()
    {
        if (Context.IsDisposed)
        {
            return;
        }

        Context.MarkDisposed();
        _unread.Clear();
        _requests.Clear();
        Server.Clients.Remove(Client);
        Server.Monitors.Remove(Client);
        Server.Pause.Remove(Client);
        Access.ReleaseConnection();
        using (_requests.Gate)
        {
            _transactions?.ReleaseSnapshot();
            Replies.Blocked?.Leave(this);
            Client.Transfer?.Stop(this);
            StopTracking();
            UnsubscribeAll();

            // The writes before these messages still take effect, so subscribers must not miss them.
            _requests.ReleaseDeferred(ulong.MaxValue);
            _requests.Flush();
        }

        Replies.Clear();
        _unread.TryHold(0);
        _requests.Clear();
    }

    /// <inheritdoc/>
    void IClientSink.OnFailed(Exception failure)
    {
        Context.CloseAfterReplies();
        _output.Fail(failure);
    }

    private void Abort(DisconnectReason reason)
    {
        Server.Monitors.Remove(Client);
        StopTracking();
        UnsubscribeAll();
        _requests.Flush();
        _pushes?.DropDelayed();
        Context.Disconnect(reason);
        _output.CutOff();
    }
}
