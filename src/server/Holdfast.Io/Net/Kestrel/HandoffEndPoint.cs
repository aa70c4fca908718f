using System.Net;
using Holdfast.Net.Listening;

namespace Holdfast.Net.Kestrel;

/// <summary>An endpoint of Kestrel that gets its connections from a <see cref="Listening.PortListener"/> instead of a port.</summary>
public sealed class HandoffEndPoint : EndPoint
{
    private readonly string _name;

    private HandoffEndPoint(string name) => _name = name;

    /// <summary>HTTP/1.x connections.</summary>
    public static HandoffEndPoint Http1 { get; } = new("handoff-http1");

    /// <summary>HTTP/2 connections, over TLS or with prior knowledge.</summary>
    public static HandoffEndPoint Http2 { get; } = new("handoff-http2");

    /// <summary>The endpoint for connections that speak this.</summary>
    internal static HandoffEndPoint Of(Protocol protocol) => protocol == Protocol.Http1 ? Http1 : Http2;

    /// <inheritdoc/>
    public override string ToString() => _name;
}
