namespace Holdfast.Storage;

/// <summary>Where a record stands in a log.</summary>
/// <param name="Segment">The number of its segment.</param>
/// <param name="Offset">Where its header begins there.</param>
/// <param name="Bytes">Its length, with the header.</param>
public readonly record struct RecordPlace(ulong Segment, int Offset, int Bytes)
{
    /// <summary>The order in which records were appended.</summary>
    public static IComparer<RecordPlace> LogOrder { get; } =
        Comparer<RecordPlace>.Create(static (one, other) => (one.Segment, one.Offset).CompareTo((other.Segment, other.Offset)));
}
