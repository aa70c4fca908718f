using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Groups;

/// <content>Estimates of the work of writes.</content>
internal sealed partial class PartitionMachine
{
    /// <summary>About how many bytes of values a write copies that its entry doesn't hold.</summary>
    public long EstimateCopying(in Request write) => write.Operation switch
    {
        Operation.Call when CallRunner.MayCopy(write.Value) =>
            State.Calls.EstimateCopying(write.Value, _slots.Of(write.Value, PartitionBy)),
        Operation.Copy => State.TryGet(SlotHash.Of(write.Key, PartitionBy), write.Key, out ValueView value) ? value.Value.Length : 0,
        Operation.Batch => EstimateCopyingOfAll(write.Value),
        Operation.Prepare or Operation.Decide => EstimateCopyingOfAll(StepRequest.BodyOf(write).Operations),
        _ => 0,
    };

    /// <summary>Whether a write may take long on the current keys. If not, <see cref="CommandLookahead.Plan"/> finds no work.</summary>
    public bool MayTakeLong(in Request write) => write.Operation switch
    {
        Operation.Call or Operation.Query =>
            !State.Estimates.IsShortWrite(write.Value) && State.Estimates.MayTakeLong(write.Value, _slots.Of(write.Value, PartitionBy)),
        Operation.Batch => MayAnyTakeLong(write.Value),
        Operation.Effects => MayAnyTakeLong(ScriptEffects.Read(write.Value).Operations),
        Operation.Prepare or Operation.Decide or Operation.Finish =>
            StepRequest.BodyOf(write) is var step && (MayAnyTakeLong(step.Operations) || State.Estimates.MayCommitTakeLong(step)),
        _ => false,
    };

    /// <summary>Whether the calls among some operations together take about a slice at most, on the current keys.</summary>
    public bool FitIntoSlice(ReadOnlySpan<byte> operations)
    {
        long steps = State.Estimates.SliceSteps;
        while (steps >= 0 && Request.TryRead(operations, out Request operation, out int consumed) == OperationStatus.Done)
        {
            operations = operations[consumed..];
            if (operation.Operation is Operation.Call or Operation.Query && CallEstimates.GrowsWithKeys(operation.Value))
            {
                steps -= State.Estimates.EstimateSteps(operation.Value, _slots.Of(operation.Value, PartitionBy), maxSteps: steps);
            }
        }

        return steps >= 0;
    }

    private bool MayAnyTakeLong(ReadOnlySpan<byte> rest)
    {
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            if (MayTakeLong(operation))
            {
                return true;
            }
        }

        return false;
    }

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
