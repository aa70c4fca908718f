using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Groups;

/// <content>What writes copy.</content>
internal sealed partial class PartitionMachine
{
    /// <summary>About how many bytes of values a write copies that its entry doesn't hold.</summary>
    public long EstimateCopying(in Request write) => write.Operation switch
    {
        Operation.Call => State.Calls.EstimateCopying(write.Value, _slots.Of(write.Value, PartitionBy)),
        Operation.Copy => State.TryGet(SlotHash.Of(write.Key, PartitionBy), write.Key, out ValueView value) ? value.Value.Length : 0,
        Operation.Batch => EstimateCopyingOfAll(write.Value),
        Operation.Prepare or Operation.Decide => EstimateCopyingOfAll(StepRequest.BodyOf(write).Operations),
        _ => 0,
    };

    private long EstimateCopyingOfAll(ReadOnlySpan<byte> operations)
    {
        long bytes = 0;
        while (Request.TryRead(operations, out Request operation, out int consumed) == OperationStatus.Done)
        {
            operations = operations[consumed..];
            bytes += EstimateCopying(operation);
        }

        return bytes;
    }
}
