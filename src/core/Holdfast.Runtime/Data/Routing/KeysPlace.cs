using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Which partition the keys of an operation are in.</summary>
internal static class KeysPlace
{
    /// <summary>The partition of all keys of a valid operation; null when they are in several, or it is about all keys.</summary>
    public static PartitionId? Of(in Request operation, SlotLayout ranges, PartitionBy partitionBy)
    {
        if (!operation.Operation.HasKey())
        {
            return null;
        }

        if (operation is { Operation: Operation.Effects, Binding: not Binding.None })
        {
            return operation.Partition;
        }

        if (ranges.OnlyOwner is { } only)
        {
            return only;
        }

        PartitionId first = Of(operation.Key, ranges, partitionBy);
        if (operation.Operation is not (Operation.Call or Operation.Query))
        {
            return operation.Row().Keys == KeyUse.Two && Of(operation.Value, ranges, partitionBy) != first ? null : first;
        }

        var call = CallBody.Read(operation.Value);
        ArgumentReader keys = call.Arguments;
        _ = keys.Next();
        for (int i = 1; i < call.KeyCount; i++)
        {
            if (Of(keys.Next(), ranges, partitionBy) != first)
            {
                return null;
            }
        }

        return first;
    }

    private static PartitionId Of(ReadOnlySpan<byte> key, SlotLayout ranges, PartitionBy partitionBy) => ranges.PartitionOf(SlotHash.Of(key, partitionBy));
}
