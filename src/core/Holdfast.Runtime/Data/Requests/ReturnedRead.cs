using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// A reply that hands a postponed read back to its client's session, which sends it again with the next layout (docs/adr/0085). It may
/// cross engines, but never leaves the node.
/// </summary>
internal static class ReturnedRead
{
    public static bool IsOne(in Reply reply) => reply is { Fault: FaultCode.Moved, Flags: ReplyFlags.More };

    /// <summary>The reply, whose payload is the request.</summary>
    public static Reply Of(NodeId self, in PendingRequest read)
    {
        Request request = read.Decode();
        if (request.Operation == Operation.ReadBatch && Request.TryRead(request.Value, out Request first, out _) == OperationStatus.Done)
        {
            // The client sent it as a batch.
            request.Operation = Operation.Batch;
            request.Key = first.Key;
        }

        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        return Replies.Moved(self, read.Id) with { Flags = ReplyFlags.More, Payload = encoded.WrittenSpan };
    }
}
