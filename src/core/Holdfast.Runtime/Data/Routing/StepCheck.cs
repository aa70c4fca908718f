using System.Buffers;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Whether a step of a transaction over several partitions is one that a partition can carry out.</summary>
internal static class StepCheck
{
    /// <summary>Why the step is refused; null when it is not.</summary>
    public static Fault? Refuse(in Request step, SlotLayout ranges, PartitionBy partitionBy, int maxValueBytes)
    {
        if (step.Partition.Value >= ranges.Partitions || !TransactionBody.TryRead(step.Value, out TransactionBody body))
        {
            return RequestCheck.Fault(FaultCode.BadRequest, "the two-phase commit request is malformed, or its partition does not exist");
        }

        if (!body.Members.IsEmpty && RoundMember.CountOperations(body.Members) != Count(body.Operations))
        {
            return RequestCheck.Fault(FaultCode.BadRequest, "the commit request is malformed: its operation counts don't add up");
        }

        if (body.Operations.IsEmpty)
        {
            return null;
        }

        bool isPrepare = step.Operation == Operation.Prepare && body.Members.IsEmpty;
        return BatchCheck.RefuseOperations(
                StepRequest.BatchOf(step), step.Partition, ranges, partitionBy, maxValueBytes, out bool isSpread, isPrepare)
            ?? (isSpread ? RequestCheck.RefuseOtherKeys(ranges) : null);
    }

    private static int Count(ReadOnlySpan<byte> operations)
    {
        int count = 0;
        for (; Request.TryRead(operations, out _, out int consumed) == OperationStatus.Done; operations = operations[consumed..])
        {
            count++;
        }

        return count;
    }
}
