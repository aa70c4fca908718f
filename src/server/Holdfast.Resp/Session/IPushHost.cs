using Holdfast.Api;

namespace Holdfast.Resp;

/// <summary>What pub/sub and tracking need from their session. Both act on events that arrive outside of any command.</summary>
internal interface IPushHost
{
    /// <summary>Closes the connection immediately, ends its subscriptions and tracking, and drops its unsent output.</summary>
    void Abort(DisconnectReason reason);

    /// <summary>Completes a pending command that sent no requests, and writes the replies that are ready.</summary>
    void Complete(ulong number);
}
