using System.Net;

namespace Holdfast.Net.Loop;

/// <summary>
/// Where the room reports what an operator should know; it logs nothing itself. Calls come from the loop's thread and must not
/// block or throw.
/// </summary>
public interface INetworkObserver
{
    /// <summary>
    /// An invariant broke, or the task or posted work threw: the loop has stopped and its state can't be trusted. The host ends
    /// the process.
    /// </summary>
    void OnFatal(Exception failure);

    /// <summary>A connection's handler threw; only that connection was closed.</summary>
    void OnHandlerFailed(IPEndPoint? remote, Exception failure);

    /// <summary>A connection was refused or cut by the listener.</summary>
    void OnRefused(IPEndPoint? remote, RefusalReason reason);

    /// <summary>The HTTP server cut a connection whose client was still there. Unlike the others, this comes from any thread.</summary>
    void OnHttpAborted(EndPoint? remote, string why)
    {
    }

    /// <summary>A handshake of TLS failed, or the other side's certificate isn't confirmed.</summary>
    void OnTlsFailed(IPEndPoint? remote, string why);

    /// <summary>Accepting failed (out of descriptors, for one). The listener keeps serving and tries again.</summary>
    void OnAcceptFailed(int errno);
}

/// <summary>Why a listener refused a connection.</summary>
public enum RefusalReason
{
    /// <summary>The client speaks TLS, and this port does not.</summary>
    TlsNotSupported,

    /// <summary>The client speaks clear text, and this port takes TLS alone.</summary>
    TlsRequired,

    /// <summary>There are as many connections as the listener's limit allows.</summary>
    TooManyConnections,

    /// <summary>The client did not say which protocol it speaks in time.</summary>
    Silent,

    /// <summary>The client speaks a protocol that this port does not serve.</summary>
    ProtocolNotServed,

    /// <summary>A peer or native client broke the framing: bad preamble, unknown version or lane, or a frame above the limit.</summary>
    MalformedFrame,

    /// <summary>The certificate of the client isn't confirmed.</summary>
    CertificateNotConfirmed,

    /// <summary>Another node or a proxy has no certificate with the name that the cluster's have.</summary>
    PeerCertificateUnknown,

    /// <summary>Another node or a proxy doesn't know this cluster's secret.</summary>
    SecretUnknown,

    /// <summary>Another node or a proxy has a secret to prove, and this one has none.</summary>
    SecretNotSet,

    /// <summary>The client's first request arrived after the HTTP server had stopped.</summary>
    Stopping,
}
