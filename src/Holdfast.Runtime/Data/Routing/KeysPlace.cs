using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Which partition the keys of an operation are in.</summary>
internal static class KeysPlace
{
    /// <summary>The partition of all its keys; null when they are in several, or it is about all that there are.</summary>
    public static PartitionId? Of(in Request operation, SlotRanges ranges, PartitionBy partitionBy)
    {
        if (!operation.Operation.HasKey())
        {
            return null;
        }

        PartitionId first = Of(operation.Key, ranges, partitionBy);
        foreach (ReadOnlySpan<byte> key in new OtherKeys(operation))
        {
            if (Of(key, ranges, partitionBy) != first)
            {
                return null;
            }
        }

        return first;
    }

    private static PartitionId Of(ReadOnlySpan<byte> key, SlotRanges ranges, PartitionBy partitionBy) => ranges.PartitionOf(SlotHash.Of(key, partitionBy));
}
