namespace Holdfast.Keyspace;

/// <summary>A range of indexes, as Redis reads it: both ends count from the end when they are negative, and are included.</summary>
internal readonly record struct IndexRange(long First, long Count)
{
    /// <summary>The part of it that there is.</summary>
    public static IndexRange Of(long start, long end, long count)
    {
        start = Math.Max(start < 0 ? start + count : start, 0);
        end = Math.Min(end < 0 ? end + count : end, count - 1);
        return start <= end ? new IndexRange(start, end - start + 1) : default;
    }
}
