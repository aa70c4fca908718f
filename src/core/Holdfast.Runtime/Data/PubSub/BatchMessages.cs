using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>The format of <see cref="Request.Messages"/>, and of the items that report their receivers in the reply.</summary>
internal static class BatchMessages
{
    /// <summary>Whether the bytes are a sequence of <see cref="Operation.Publish"/> requests.</summary>
    public static bool AreValid(ReadOnlySpan<byte> messages)
    {
        while (Request.TryRead(messages, out Request message, out int used) == OperationStatus.Done
            && message.Operation == Operation.Publish)
        {
            messages = messages[used..];
        }

        return messages.IsEmpty;
    }

    /// <summary>The size of the items for these messages.</summary>
    public static int ReceiverBytes(ReadOnlySpan<byte> messages)
    {
        int bytes = 0;
        for (; Request.TryRead(messages, out _, out int used) == OperationStatus.Done; messages = messages[used..])
        {
            bytes += BatchItem.HeaderBytes;
        }

        return bytes;
    }

    /// <summary>The items for messages that this attempt has not published, because an earlier one committed.</summary>
    public static byte[] UnknownReceivers(ReadOnlySpan<byte> messages) => Encode(new long[ReceiverBytes(messages) / BatchItem.HeaderBytes]);

    /// <summary>The items for these numbers of receivers.</summary>
    public static byte[] Encode(long[] receivers)
    {
        var items = new ArrayBufferWriter<byte>(receivers.Length * BatchItem.HeaderBytes);
        foreach (long count in receivers)
        {
            new BatchItem { Number = count }.Write(items);
        }

        return items.WrittenSpan.ToArray();
    }

    /// <summary>Appends the items to a successful reply.</summary>
    public static Reply WithReceivers(Reply reply, scoped ReadOnlySpan<byte> receivers)
    {
        if (reply.Payload.Length + receivers.Length > Limits.MaxReplyBytes)
        {
            (reply.Fault, reply.Flags) = (FaultCode.ValueTooLarge, ReplyFlags.AsWhole);
            reply.Payload = LimitErrors.AppliedReplyTooLong.Span;
            return reply;
        }

        byte[] payload = [.. reply.Payload, .. receivers];
        reply.Payload = payload;
        return reply;
    }
}
