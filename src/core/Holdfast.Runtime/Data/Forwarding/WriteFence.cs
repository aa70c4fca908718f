using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>
/// A batch that always fails its check, sent under the number of a write whose retry was refused (docs/adr/0009). It returns the write's
/// stored result if there is one. Otherwise it takes the number, so that no earlier attempt can be applied later.
/// </summary>
internal static class WriteFence
{
    private const int MaxBytes = 256;

    /// <summary>The fence for a write.</summary>
    /// <param name="operation">The write's operation.</param>
    /// <param name="number">The write's number.</param>
    /// <param name="key">Any key of the partition.</param>
    public static Request For(Operation operation, SessionNumber number, byte[] key)
    {
        BatchBuilder batch = new();
        batch.Add(new Request { Operation = Operation.Check, Flags = RequestFlags.IfRevision, Revision = CopyConditions.Unmet, Key = key });
        if (operation == Operation.Script)
        {
            // A prepared commit stores its receipt only when it finishes. Naming that receipt makes the fence wait for its lock.
            ArrayBufferWriter<byte> receipts = new(), effects = new();
            new ScriptReceipt { Number = number }.Write(receipts);
            new ScriptEffects { Receipts = receipts.WrittenSpan }.Write(effects);
            batch.Add(new Request { Operation = Operation.Effects, Key = key, Value = effects.WrittenSpan });
        }

        return batch.ToRequest(key) with { Session = number, IsInOrder = true };
    }

    /// <summary>Whether a write is a fence.</summary>
    public static bool Is(in Request write) => write is { Operation: Operation.Batch, IsInOrder: true, Value.Length: <= MaxBytes }
        && Request.TryRead(write.Value, out Request first, out _) == OperationStatus.Done
        && first.Operation == Operation.Check && first.Revision == CopyConditions.Unmet;
}
