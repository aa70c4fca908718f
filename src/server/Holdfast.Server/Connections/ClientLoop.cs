using Holdfast.Api;
using Holdfast.Net.Loop;
using Holdfast.Resp;

namespace Holdfast.Server.Connections;

/// <summary>Where clients are served: the loop of one engine, with what its connections share.</summary>
internal sealed record ClientLoop(EventLoop Loop, RespServer Resp, ClientConnections Clients)
{
    /// <summary>The way to that engine.</summary>
    public IRequestGate Gate => Resp.Gate;

    /// <summary>Records that a connection closed, if the loop forced it to. Handlers record the disconnects that they decide on.</summary>
    public void RecordClose(LoopConnection connection, CloseReason reason)
    {
        DisconnectReason? forced = reason switch
        {
            CloseReason.InputLimit => DisconnectReason.InputLimit,
            CloseReason.StalledInput => DisconnectReason.StalledRequest,
            CloseReason.OutputLimit => DisconnectReason.UnreadReplies,
            CloseReason.HandlerFailed => DisconnectReason.InternalError,
            _ => null,
        };
        if (forced is { } known)
        {
            Resp.Incidents.Disconnect(known, connection.RemoteEndPoint?.ToString());
        }
    }
}
