using Holdfast.Api;

namespace Holdfast.Resp.Tracking;

/// <summary>Delivers one client's invalidations: on its own connection, or on the one that it named with REDIRECT.</summary>
internal sealed class InvalidationSender(SessionContext context, SessionAccess access, PushWriter pushes, IPushHost host)
{
    /// <summary>The session with this client id, if it can receive the invalidations of <paramref name="sender"/>.</summary>
    /// <remarks>Both must have the same user: no client may write into another user's connection.</remarks>
    public static RespSession? FindReceiver(SessionContext sender, long id) =>
        sender.Server.Clients.Find(id) is { Session: { Context: { IsCall: false, IsOpen: true } } session } client
        && client.UserName == sender.Client.UserName ? session : null;

    /// <summary>Disconnects the client and returns false if its login has ended. The client then drops its cache.</summary>
    public bool CheckAccess()
    {
        if (access.IsCurrent || access.TryRefresh())
        {
            return true;
        }

        host.Abort(DisconnectReason.AccessRevoked);
        return false;
    }

    /// <summary>Sends an invalidation on the client's own connection. RESP2 has no way to do that.</summary>
    /// <param name="names">The keys; null for all keys.</param>
    public void Send(byte[][]? names)
    {
        if (context.Client.Resp3)
        {
            pushes.WriteInvalidation(names, notifyOutput: false);
        }
    }

    /// <summary>Sends an invalidation on another connection, which may be on another engine; false if that connection is gone.</summary>
    public bool TryRedirect(long id, byte[][]? names)
    {
        if (FindReceiver(context, id) is not { } receiver)
        {
            return false;
        }

        if (receiver.Context.IsServedBy(context.Server))
        {
            Deliver(receiver, names);
        }
        else
        {
            receiver.Context.Output.Post(() => Deliver(receiver, names));
        }

        return true;
    }

    /// <summary>Notifies the client that the connection which received its invalidations is gone.</summary>
    public void SendBrokenRedirect(long id)
    {
        if (context.Client.Resp3)
        {
            pushes.WriteBrokenRedirect(id);
        }
    }

    // Runs on the receiver's thread.
    private static void Deliver(RespSession receiver, byte[][]? names)
    {
        if (!receiver.Context.IsDisposed && (receiver.Client.Resp3 || receiver.IsSubscribed))
        {
            receiver.Pushes.WriteInvalidation(names, notifyOutput: true);
        }
    }
}
