using Holdfast.Api;
using Holdfast.Net.Loop;
using Holdfast.Resp;

namespace Holdfast.Server.Connections;

/// <summary>Where clients are served: the loop of one engine, with what its connections share.</summary>
internal sealed record ClientLoop(EventLoop Loop, RespServer Resp)
{
    /// <summary>The way to that engine.</summary>
    public IRequestGate Gate => Resp.Gate;

    /// <summary>The connections that are on it.</summary>
    public ClientConnections Clients { get; } = new();
}
