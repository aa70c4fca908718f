using System.Buffers;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Whether a batch is whole and within its bounds.</summary>
internal static class BatchCheck
{
    /// <summary>Why the batch is refused; null when it is not. Also tells whether it needs a coordinator, as across partitions.</summary>
    public static Fault? Refuse(in Request batch, SlotLayout ranges, PartitionBy partitionBy, int maxValueBytes, out bool isSpread)
    {
        isSpread = false;
        int bytes = batch.Value.Length + batch.Messages.Length;
        if (bytes > Limits.MaxBatchBytes)
        {
            return RequestCheck.Fault(FaultCode.ValueTooLarge, string.Create(
                CultureInfo.InvariantCulture, $"the batch has {bytes} bytes; at most {Limits.MaxBatchBytes} are allowed"));
        }

        if ((batch.Key.IsEmpty && !BeginsWithAll(batch)) || batch.Expiry.Kind != ExpiryKind.Never)
        {
            return RequestCheck.Fault(FaultCode.BadRequest,
                "a batch must name a key, and expiry times must be set on its operations, not on the batch itself");
        }

        PartitionId home = batch.Binding == Binding.None ? ranges.PartitionOf(SlotHash.Of(batch.Key, partitionBy)) : batch.Partition;
        Fault? fault = RefuseOperations(batch, home, ranges, partitionBy, maxValueBytes, out isSpread);
        if (batch.Binding is Binding.AllKeys or Binding.Partition)
        {
            // As a transaction, it could be overtaken by the requests that follow it.
            fault ??= isSpread && batch.Binding == Binding.AllKeys ? RequestCheck.RefuseOtherKeys(ranges) : null;
            isSpread = false;
        }

        // A pack can be within one partition too. Only a coordinator keeps its writes apart, and limits their work.
        isSpread = isSpread || (PipelinePack.IsPack(batch) && !OnlyReads(batch));
        return fault;
    }

    /// <summary>Why a <see cref="Operation.ReadBatch"/> is refused; null when it is not.</summary>
    public static Fault? RefuseRead(in Request batch, SlotLayout ranges, PartitionBy partitionBy, int maxValueBytes) =>
        RefuseOperations(batch, batch.Partition, ranges, partitionBy, maxValueBytes, out bool isSpread)
        ?? (!OnlyReads(batch)
            ? RequestCheck.Fault(FaultCode.BadRequest, "a read batch must contain only reads")
            : isSpread ? RequestCheck.RefuseOtherKeys(ranges)
            : null);

    /// <summary>Whether a batch has neither a write nor a message. The batch needn't be valid.</summary>
    public static bool OnlyReads(in Request batch)
    {
        ReadOnlySpan<byte> rest = batch.Value;
        while (Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done && !operation.Operation.IsWrite())
        {
            rest = rest[consumed..];
        }

        return rest.IsEmpty && batch.Messages.IsEmpty;
    }

    /// <summary>Whether the first operation is about all keys: then the batch may have no key of its own.</summary>
    private static bool BeginsWithAll(in Request batch) =>
        Request.TryRead(batch.Value, out Request first, out _) == OperationStatus.Done && !first.Operation.HasKey();

    /// <summary>The same, of the operations alone. In a prepare, a listing is about one partition's share.</summary>
    public static Fault? RefuseOperations(
        in Request batch, PartitionId home, SlotLayout ranges, PartitionBy partitionBy, int maxValueBytes, out bool isSpread,
        bool isPrepare = false)
    {
        isSpread = false;
        bool isSequential = (batch.Flags & RequestFlags.Sequential) != RequestFlags.None;
        bool afterChecks = false;
        int count = 0;
        long listingBytes = 0;
        ReadOnlySpan<byte> rest = batch.Value;
        for (; !rest.IsEmpty; count++)
        {
            if (Request.TryRead(rest, out Request operation, out int consumed) != OperationStatus.Done)
            {
                return RequestCheck.Fault(FaultCode.BadRequest, "the operations in the batch are malformed");
            }

            Fault? refusal = operation.Operation == Operation.Effects && !isSequential
                ? RefuseEffects(operation, ranges, partitionBy, maxValueBytes)
                : RefuseOperation(operation, maxValueBytes);
            if (refusal is { } fault)
            {
                return fault;
            }

            bool isListing = operation.Operation == Operation.Listing;
            isSpread = isSpread || (isListing ? !isPrepare : KeysPlace.Of(operation, ranges, partitionBy) != home);

            // Each partition gets a copy of a listing.
            if (isListing && !isPrepare && (listingBytes += (long)consumed * ranges.Partitions) > Limits.MaxBatchBytes)
            {
                return RequestCheck.Fault(FaultCode.ValueTooLarge, LimitErrors.ChangesTooLarge);
            }

            bool isCheck = operation.Row().IsCheck;
            if (isSequential && afterChecks && isCheck)
            {
                return RequestCheck.Fault(FaultCode.BadRequest, "in a sequential batch, checks must come before all other operations");
            }

            afterChecks |= !isCheck && operation.Operation != Operation.Cut;
            rest = rest[consumed..];
        }

        return count is 0 or > Limits.MaxBatchOperations
            ? RequestCheck.Fault(FaultCode.BadRequest, string.Create(
                CultureInfo.InvariantCulture, $"a batch must have 1 to {Limits.MaxBatchOperations} operations"))
            : null;
    }

    /// <summary>Whether a batch that was checked holds the effects of scripts, which only nodes may send.</summary>
    public static bool HasEffects(in Request batch)
    {
        ReadOnlySpan<byte> rest = batch.Value;
        while (Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done)
        {
            if (operation.Operation == Operation.Effects)
            {
                return true;
            }

            rest = rest[consumed..];
        }

        return false;
    }

    private static Fault? RefuseEffects(in Request request, SlotLayout ranges, PartitionBy partitionBy, int maxValueBytes)
    {
        bool isValid = ScriptEffects.TryRead(request.Value, out ScriptEffects effects);
        PartitionId? partition = KeysPlace.Of(request, ranges, partitionBy);
        if (partition?.Value >= ranges.Partitions)
        {
            return RequestCheck.Fault(FaultCode.Moved, "there is no such partition on this node yet");
        }

        ReadOnlySpan<byte> rest = effects.Operations;
        for (; isValid && Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            if (RefuseOperation(operation, maxValueBytes) is { } fault)
            {
                return fault;
            }

            isValid = operation.Operation
                is Operation.Check or Operation.Put or Operation.Delete or Operation.Expire or Operation.Call or Operation.Copy;
            if (isValid && KeysPlace.Of(operation, ranges, partitionBy) != partition && RequestCheck.RefuseOtherKeys(ranges) is { } moved)
            {
                return moved;
            }
        }

        return isValid && rest.IsEmpty ? null : RequestCheck.Fault(FaultCode.BadRequest, "the script changes in a batch are malformed");
    }

    private static Fault? RefuseOperation(in Request operation, int maxValueBytes)
    {
        OperationRow row = operation.Row();
        if (!row.IsOfBatch || operation.Operation == Operation.Effects || !operation.Session.IsNone || !operation.Token.IsEmpty)
        {
            return RequestCheck.Fault(FaultCode.BadRequest,
                "each operation in a batch must act on a key, and can't have its own session or idempotency key");
        }

        return RequestCheck.RefuseOperation(operation, row, maxValueBytes);
    }
}
