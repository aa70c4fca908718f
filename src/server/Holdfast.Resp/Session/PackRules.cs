using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp;

/// <summary>Decides which requests can be part of a <see cref="PipelinePack"/>.</summary>
internal static class PackRules
{
    /// <summary>Whether a request has the same effect in a pack. A query can't run in slices there, so its work must be bounded.</summary>
    public static bool CanPack(in Request request) => (request.Flags & RequestFlags.Stale) == RequestFlags.None && request.Operation switch
    {
        Operation.Get or Operation.Put or Operation.Append or Operation.Delete or Operation.Increment or Operation.Expire
            or Operation.Deadline => true,
        Operation.Measure => request.Argument == 0,
        Operation.Call => request.Row() is { IsOfBatch: true, IsCheck: false },
        Operation.Batch => CanPackBatch(request),
        Operation.Query => CallBody.FunctionOf(request.Value) is Function.GetBit or Function.HGet or Function.HMGet or Function.HLen
            or Function.HExists or Function.LLen or Function.SCard or Function.SIsMember or Function.SMIsMember or Function.ZCard
            or Function.ZScore or Function.ZMScore or Function.ZRank or Function.ZRevRank or Function.XLen
            or Function.MGet or Function.Exists or Function.Touch,
        _ => false,
    };

    /// <summary>Whether a batch is a RENAME or COPY: one operation, whose failure is the failure of the batch.</summary>
    public static bool IsKeyMove(in Request batch, out Operation operation)
    {
        _ = Request.TryRead(batch.Value, out Request first, out int used);
        operation = first.Operation;
        return (batch.Flags & RequestFlags.Sequential) == RequestFlags.None && used == batch.Value.Length
            && operation is Operation.Rename or Operation.Copy;
    }

    /// <summary>Whether one operation of a batch has keys in several partitions, so that its writes depend on remote reads.</summary>
    public static bool NeedsPlan(in Request batch, IRouteMap routes)
    {
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            foreach (ReadOnlySpan<byte> key in new OtherKeys(operation))
            {
                if (PartitionOf(key, routes) != PartitionOf(operation.Key, routes))
                {
                    return true;
                }
            }
        }

        return false;
    }

    // Nothing may fail the batch as a whole, since its operations become part of a sequential one.
    private static bool CanPackBatch(in Request batch)
    {
        bool isSequential = (batch.Flags & RequestFlags.Sequential) != RequestFlags.None;
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            bool fits = isSequential
                ? operation.Row() is { HasKey: true, IsCheck: false }
                : CannotFail(operation);
            if (!fits)
            {
                return IsKeyMove(batch, out _);
            }
        }

        return true;
    }

    private static bool CannotFail(in Request operation) => operation.Operation switch
    {
        Operation.Put or Operation.Delete => operation.Flags == RequestFlags.None && !SpaceName.IsReserved(operation.Key),
        Operation.Query => CallBody.FunctionOf(operation.Value) is Function.MGet or Function.Exists or Function.Touch,
        _ => false,
    };

    private static PartitionId PartitionOf(ReadOnlySpan<byte> key, IRouteMap routes) => routes.PartitionOf(routes.SlotOf(key));
}
