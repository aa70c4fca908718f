using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>The kind of <see cref="PipelinePack"/> that a request can be part of.</summary>
internal enum Packing : byte
{
    Never,
    Plain,

    /// <summary>A read after CLIENT NO-TOUCH ON, which only a whole pack can say.</summary>
    NoTouch,

    /// <summary>A read that never counts as a use, such as TYPE, so it fits both kinds above.</summary>
    Neutral,

    /// <summary>A read of a key's idle time or frequency. It is neutral, as far as <see cref="PackedUses"/> allows.</summary>
    UseRead,

    /// <summary>One of its operations has keys in several partitions, so that its writes depend on remote reads.</summary>
    Computed,

    /// <summary>A message, which the commit of the plain requests around it publishes (docs/adr/0075).</summary>
    Message,
}

/// <summary>
/// Which requests have the same effect in a pack, and how they get their replies. Their cost doesn't matter here: a partition refuses a
/// pack that would take too long (docs/adr/0057).
/// </summary>
internal static class PackRules
{
    public static Packing Classify(in Request request, Route route, IPipelineTarget target)
    {
        // The calls of a divided write must fail together. A batch with stream reads can make a pack within one partition.
        Lane lane = route.Lane;
        bool isSeparable = lane == Lane.Split && CallSplitter.IsSeparable(request);
        if ((lane == Lane.Split ? request.Operation == Operation.Batch || (isSeparable && request.Operation.IsWrite()) : !lane.IsOrdered)
            || (lane == Lane.None && route.Binding == Binding.AllKeys && target.FeatureLevel < FeatureLevels.PackedMessages))
        {
            return Packing.Never;
        }

        if (lane == Lane.Messages)
        {
            return target.FeatureLevel >= FeatureLevels.PackedMessages ? Packing.Message : Packing.Never;
        }

        if (UseReads.IsOne(request))
        {
            return target.FeatureLevel >= FeatureLevels.PackedChecksAndUses ? Packing.UseRead : Packing.Never;
        }

        bool canPack = request.Operation switch
        {
            Operation.Get or Operation.Put or Operation.Append or Operation.Delete or Operation.Increment or Operation.Expire
                or Operation.Deadline => true,
            Operation.Measure => request.Argument is (long)UseMeasure.None or (long)UseMeasure.Touch,
            Operation.Call or Operation.Query => request.Row() is { IsOfBatch: true, IsCheck: false },
            Operation.Batch => request.Messages.IsEmpty
                && CanPackBatch(request, mayCheck: target.FeatureLevel >= FeatureLevels.PackedChecksAndUses),
            _ => false,
        };
        bool isComputed = canPack && (lane == Lane.Split ? !isSeparable : lane == Lane.None && HasDataFlow(request, target));
        return !canPack ? Packing.Never
            : IsNeutral(request) && !isComputed ? Packing.Neutral
            : (request.Flags & UseMeasures.NoTouch) != RequestFlags.None ? (isComputed ? Packing.Never : Packing.NoTouch)
            : isComputed ? Packing.Computed
            : Packing.Plain;
    }

    /// <summary>Whether a request is an EXEC after WATCH. It can only begin a pack, because a batch runs its checks first.</summary>
    public static bool HasChecks(in Request request) => request.Operation == Operation.Batch
        && Request.TryRead(request.Value, out Request first, out _) == OperationStatus.Done && first.Operation == Operation.Check;

    /// <summary>Takes a request's results from those of its pack, as the reply that it would get by itself.</summary>
    /// <param name="request">The next request of the pack.</param>
    /// <param name="items">The remaining results of the pack's operations.</param>
    /// <param name="receivers">The remaining results of its messages.</param>
    public static Reply TakeReply(scoped in Request request, scoped ref ReadOnlySpan<byte> items, scoped ref ReadOnlySpan<byte> receivers)
    {
        if (request.Operation == Operation.Publish)
        {
            return new Reply { Outcome = Outcome.Done, Number = TakeItem(ref receivers).Number };
        }

        if (request.Operation != Operation.Batch)
        {
            Reply reply = ItemReply.Of(TakeItem(ref items), request.Operation);

            // MGET takes a key of another type for absent.
            reply.Flags = reply.Fault == FaultCode.WrongType ? ReplyFlags.None : reply.Flags;
            return reply;
        }

        if (IsKeyMove(request, out Operation move))
        {
            return ItemReply.Of(TakeItem(ref items), move);
        }

        ReadOnlySpan<byte> start = items;
        ReadOnlySpan<byte> rest = request.Value;
        for (; Request.TryRead(rest, out _, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            TakeItem(ref items);
        }

        return new Reply { Number = -1, Payload = start[..^items.Length] };
    }

    /// <summary>Takes the result of the next operation.</summary>
    public static BatchItem TakeItem(scoped ref ReadOnlySpan<byte> items)
    {
        Invariant.Require(BatchItem.TryRead(ref items, out BatchItem item), "a pack that was applied has an item for each operation");
        return item;
    }

    private static bool IsNeutral(in Request request) => request.Operation switch
    {
        Operation.Deadline => true,
        Operation.Measure => request.Argument == (long)UseMeasure.None,
        Operation.Query => !KeyUses.IsUse(CallBody.FunctionOf(request.Value)),
        _ => false,
    };

    // Whether a batch is a RENAME or COPY: one operation, whose failure is the failure of the batch.
    private static bool IsKeyMove(in Request batch, out Operation operation)
    {
        _ = Request.TryRead(batch.Value, out Request first, out int used);
        operation = first.Operation;
        return (batch.Flags & RequestFlags.Sequential) == RequestFlags.None && used == batch.Value.Length
            && operation is Operation.Rename or Operation.Copy;
    }

    private static bool HasDataFlow(in Request batch, IPipelineTarget target)
    {
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            if (new OtherKeys(operation).MoveNext() && Route.SpansPartitions(operation, target))
            {
                return true;
            }
        }

        return false;
    }

    // Only its checks may fail the batch as a whole, since its operations become part of a sequential one.
    private static bool CanPackBatch(in Request batch, bool mayCheck)
    {
        bool isSequential = (batch.Flags & RequestFlags.Sequential) != RequestFlags.None;
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            mayCheck &= operation.Operation == Operation.Check;
            bool fits = isSequential
                ? mayCheck || operation.Row() is { HasKey: true, IsCheck: false }
                : CannotFail(operation);
            if (!fits)
            {
                return IsKeyMove(batch, out _);
            }
        }

        return true;
    }

    private static bool CannotFail(in Request operation) => operation.Operation is Operation.Put or Operation.Delete
        && operation.Flags == RequestFlags.None && !SpaceName.IsReserved(operation.Key);
}
