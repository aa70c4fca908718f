using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Resp.PubSub;

/// <summary>
/// Messages that wait until the earlier commands of their connection have taken effect, so that a subscriber who reads a key finds
/// what was written before the message. Later commands don't wait, which keeps a pipeline of writes and messages to one round.
/// </summary>
internal sealed class DeferredMessages
{
    private readonly Queue<(ulong RunStart, ArrayBufferWriter<byte> Request)> _waiting = new();
    private ulong _runStart;
    private ulong _next;

    /// <summary>Keeps a message unless all pending commands before it are messages too, which stay in order by themselves.</summary>
    /// <param name="number">The number of its command.</param>
    /// <param name="firstPending">The number of the oldest pending command.</param>
    /// <param name="request">The request that publishes it.</param>
    public bool TryDefer(ulong number, ulong firstPending, in Request request)
    {
        _runStart = number == _next ? _runStart : number;
        _next = number + 1;
        if (firstPending >= _runStart)
        {
            return false;
        }

        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        _waiting.Enqueue((_runStart, encoded));
        return true;
    }

    /// <summary>Writes the requests of the messages whose turn has come.</summary>
    public void Release(ulong firstPending, IBufferWriter<byte> requests)
    {
        while (_waiting.TryPeek(out (ulong RunStart, ArrayBufferWriter<byte>) next) && next.RunStart <= firstPending)
        {
            requests.Write(_waiting.Dequeue().Request.WrittenSpan);
        }
    }
}
