using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>How far a deletion by prefix is in one partition, as a value of <see cref="PartitionProgress{T}"/>.</summary>
/// <param name="Next">The key at which the next step starts; null if the partition is done.</param>
/// <param name="Bound">The revision that the first step returned. Keys with a later one stay.</param>
public sealed record ClearPosition(byte[]? Next, Revision Bound)
{
    /// <summary>The position that covers the remaining keys of both; null if one of them has not started.</summary>
    public static ClearPosition? Earlier(ClearPosition? one, ClearPosition? other)
    {
        if (one is null || other is null)
        {
            return null;
        }

        // A moved key keeps its revision, which can be above the target's bound.
        bool isFirst = other.Next is null || (one.Next is not null && one.Next.AsSpan().SequenceCompareTo(other.Next) < 0);
        return new ClearPosition(isFirst ? one.Next : other.Next, one.Bound > other.Bound ? one.Bound : other.Bound);
    }
}
