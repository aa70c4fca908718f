using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>
/// Requests that may be in flight together, because routing keeps them as ordered as their connection needs. With
/// <see cref="RequestOrder.Strict"/>, each partition is a lane. With the other orders, all partitions share one.
/// </summary>
internal readonly record struct Lane(int Number)
{
    /// <summary>
    /// For a request that is sent alone or in a pack: a batch across partitions, which routing orders with no other request, or a batch
    /// with stream reads, whose retry must keep its place.
    /// </summary>
    public static Lane None => new(-1);

    public static Lane Messages => new(-2);

    public static Lane Shared => new(-3);

    /// <summary>For a request on keys that has no place in the order. A move still waits for its reply.</summary>
    public static Lane Unordered => new(-4);

    /// <summary>For a request that nothing waits for: a long poll, or one that uses no keys.</summary>
    public static Lane Exempt => new(-5);

    /// <summary>For a request that needs slots of the move in progress, and is held until the move ends.</summary>
    public static Lane Moving => new(-6);

    /// <summary>For a call on keys in several partitions, or a batch with one that the <see cref="CallSplitter"/> divides.</summary>
    public static Lane Split => new(-7);

    /// <summary>Whether its requests can be part of a pack.</summary>
    public bool IsOrdered => Number > Unordered.Number;

    public static Lane Of(PartitionId partition) => new((int)partition.Value);
}
