using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>
/// Requests that may be in flight together, because routing keeps them as ordered as their connection needs. With
/// <see cref="RequestOrder.Strict"/>, each partition is a lane. With the other orders, all partitions share one.
/// </summary>
internal readonly record struct Lane(int Number)
{
    /// <summary>For a request that routing orders with no other, so that it is sent alone: a batch across partitions.</summary>
    public static Lane None => new(-1);

    public static Lane Messages => new(-2);

    private static Lane Shared => new(-3);

    /// <summary>The lane of a request, which needn't be valid. Null if the request has no place in the order.</summary>
    public static Lane? Of(in Request request, RequestOrder order, IPipelineTarget target)
    {
        if (order == RequestOrder.None)
        {
            return null;
        }

        if (request.Operation == Operation.Publish)
        {
            return target.Bugs.PublishesEarly ? null : order == RequestOrder.Partition ? Shared : Messages;
        }

        OperationRow row = request.Operation.Row();
        if (row.IsAdmin || row.IsOfChannels || !ClientKey.IsOrdered(request))
        {
            return null;
        }

        return request.Operation == Operation.Cut || (request.Operation == Operation.Batch && SpansPartitions(request, target)) ? None
            : order == RequestOrder.Strict && row.HasKey && target.PartitionOf(request.Key) is { } partition ? new((int)partition.Value)
            : Shared;
    }

    /// <summary>Whether all keys of an operation, besides its first, are in a partition.</summary>
    public static bool HasOtherKeysIn(PartitionId? partition, in Request operation, IPipelineTarget target)
    {
        foreach (ReadOnlySpan<byte> key in new OtherKeys(operation))
        {
            if (target.PartitionOf(key) != partition)
            {
                return false;
            }
        }

        return true;
    }

    // A request may wait for room for its reply, so one that arrives before the node knows its partitions can still run.
    private static bool SpansPartitions(in Request batch, IPipelineTarget target)
    {
        PartitionId? home = target.PartitionOf(batch.Key);
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            if (!operation.Operation.HasKey() || target.PartitionOf(operation.Key) != home || !HasOtherKeysIn(home, operation, target))
            {
                return true;
            }
        }

        return home is null;
    }
}
