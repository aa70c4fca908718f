using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>The result of one operation of a batch, as an encoded <see cref="BatchItem"/>.</summary>
internal sealed class StepResult(ReadOnlyMemory<byte> encoded)
{
    public ReadOnlySpan<byte> Encoded => encoded.Span;

    public BatchItem Item
    {
        get
        {
            ReadOnlySpan<byte> rest = encoded.Span;
            _ = BatchItem.TryRead(ref rest, out BatchItem item);
            return item;
        }
    }

    public bool Failed => Item.Fault != FaultCode.None;

    /// <summary>Whether the key existed before the operation.</summary>
    public bool Found => (Item.Flags & BatchItemFlags.Found) != BatchItemFlags.None;

    public bool Changed => (Item.Flags & BatchItemFlags.Changed) != BatchItemFlags.None;

    /// <summary>The first node of the function's result; a null node if the function failed.</summary>
    public ResultNode Value => !Failed && new ResultReader(Item.Payload).TryRead(out ResultNode node) ? node : default;

    /// <summary>Takes the first of several encoded items.</summary>
    public static StepResult Take(ref ReadOnlyMemory<byte> items)
    {
        ReadOnlySpan<byte> rest = items.Span;
        bool isRead = BatchItem.TryRead(ref rest, out _);
        Invariant.Require(isRead, "a batch has a result for each operation");
        var result = new StepResult(items[..^rest.Length]);
        items = items[^rest.Length..];
        return result;
    }

    /// <summary>Converts the reply to a query.</summary>
    public static StepResult Of(in Reply reply)
    {
        var encoded = new ArrayBufferWriter<byte>(BatchItem.HeaderBytes + reply.Payload.Length);
        BatchItemFlags flags = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None ? BatchItemFlags.Found : BatchItemFlags.None;
        new BatchItem { Fault = reply.Fault, Flags = flags, Payload = reply.Payload }.Write(encoded);
        return new StepResult(encoded.WrittenMemory);
    }
}
