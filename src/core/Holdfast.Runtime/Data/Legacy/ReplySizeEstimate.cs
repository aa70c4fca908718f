using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Legacy;

/// <summary>Below <see cref="FeatureLevels.AtomicLimits"/>, applying a batch doesn't check its reply's size, so the leader does.</summary>
/// <remarks>Delete it once clusters below level 18 can no longer be upgraded.</remarks>
internal static class ReplySizeEstimate
{
    /// <summary>The reply to a batch that was applied although its values had become too long since the leader's check.</summary>
    public static Reply AppliedReplyTooLong => new()
    {
        Fault = FaultCode.ValueTooLarge,
        Outcome = Outcome.Done,
        Flags = ReplyFlags.AsWhole,
        Payload = LimitErrors.AppliedReplyTooLong.Span,
    };

    /// <summary>Turns <see cref="AppliedReplyTooLong"/> into the refusal that a read-only batch gets, because it applies nothing.</summary>
    public static void RewriteForRead(ref Reply reply)
    {
        if (reply is { Fault: FaultCode.ValueTooLarge, Outcome: Outcome.Done })
        {
            reply.Outcome = Outcome.NotApplied;
            reply.Payload = Encoding.UTF8.GetBytes(LimitErrors.ReplyTooLong);
        }
    }

    /// <summary>Whether the current values that a batch or a step returns exceed one reply.</summary>
    public static bool IsTooLarge(PartitionMachine machine, in Request write) =>
        machine.State.FeatureLevel < FeatureLevels.AtomicLimits && write.Operation switch
        {
            Operation.Batch => IsTooLarge(machine, write.Value),
            Operation.Prepare or Operation.Decide => IsTooLarge(machine, StepRequest.BodyOf(write).Operations),
            _ => false,
        };

    private static bool IsTooLarge(PartitionMachine machine, ReadOnlySpan<byte> operations) =>
        CountBytes(machine, operations, written: null) > Limits.MaxSmallReplyBytes
        && CountBytes(machine, operations, written: []) > Limits.MaxSmallReplyBytes;

    // Given a set to collect them in, it leaves out the values of keys that the batch has written before.
    private static long CountBytes(PartitionMachine machine, ReadOnlySpan<byte> rest, HashSet<string>? written)
    {
        long bytes = 0;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            bytes += BatchItem.HeaderBytes;
            OperationRow row = operation.Row();
            if ((row.ShowsValues || (operation.Flags & RequestFlags.ReturnOld) != RequestFlags.None)
                && machine.State.TryGet(SlotHash.Of(operation.Key, machine.PartitionBy), operation.Key, out ValueView value)
                && written?.Contains(Encoding.Latin1.GetString(operation.Key)) != true)
            {
                bytes += value.Value.Length;
            }

            if (written is not null && row.IsWrite)
            {
                written.Add(Encoding.Latin1.GetString(operation.Key));
            }
        }

        return bytes;
    }
}
