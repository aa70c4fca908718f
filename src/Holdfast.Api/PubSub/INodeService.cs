using System.Buffers;

namespace Holdfast.Api;

/// <summary>The part of a front end that serves <see cref="Operation.Broadcast"/>. Called on the first engine's thread.</summary>
public interface INodeService
{
    /// <summary>Handles another node's request. It must not submit requests, and must ignore one that it doesn't know.</summary>
    void Handle(ReadOnlySpan<byte> request, IBufferWriter<byte> reply);

    /// <summary>Called many times per second. It may submit requests.</summary>
    /// <param name="isIdle">Whether the node's data has not changed since the last call, so that only timeouts can be due.</param>
    void Tick(bool isIdle);
}
