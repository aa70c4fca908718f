using System.Buffers;

namespace Holdfast.Api;

/// <summary>The part of a front end that serves <see cref="Operation.Broadcast"/>. Called on the first engine's thread.</summary>
public interface INodeService
{
    /// <summary>
    /// The argument of a <see cref="Operation.Broadcast"/> or <see cref="Operation.Listeners"/> that fails unless every node and proxy
    /// replies or is known to be down. Versions before 0.5.0 ignore it.
    /// </summary>
    const long RequiresAll = 1;

    /// <summary>Handles another node's request. It must not submit requests, and must ignore one that it doesn't know.</summary>
    void Handle(ReadOnlySpan<byte> request, IBufferWriter<byte> reply);

    /// <summary>Reports that broadcasts with a key may not have arrived here. It must not submit requests.</summary>
    /// <param name="key">Their <see cref="Request.Key"/>, or empty for all keys. An unknown key must be ignored.</param>
    void OnLost(ReadOnlySpan<byte> key)
    {
        // Broadcasts without a key are not tracked.
    }

    /// <summary>Reports that a proxy has gone silent, so its last broadcasts may be lost. It must not submit requests.</summary>
    void OnProxyGone()
    {
        // Most broadcasts have a sender that waits for the replies.
    }

    /// <summary>Called many times per second. It may submit requests.</summary>
    /// <param name="isIdle">Whether the node's data has not changed since the last call, so that only timeouts can be due.</param>
    void Tick(bool isIdle);
}
