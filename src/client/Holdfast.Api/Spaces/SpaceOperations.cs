namespace Holdfast.Api;

/// <summary>An operation of a transaction on a space. Each gives the <see cref="SpaceResult"/> of the same name.</summary>
public abstract record SpaceOperation;

/// <summary>What a range is sorted by. The numbers are in the log.</summary>
public enum SpaceSortField : byte
{
    /// <summary>The key.</summary>
    Key = 0,

    /// <summary>The number of puts since the key was created.</summary>
    Version = 1,

    /// <summary>The revision that created the key.</summary>
    CreateRevision = 2,

    /// <summary>The revision of the last put.</summary>
    ModRevision = 3,

    /// <summary>The value.</summary>
    Value = 4,
}

/// <summary>The revisions from one to another, both included. Zero means no bound.</summary>
public readonly record struct RevisionBounds(long Min, long Max)
{
    /// <summary>Whether a revision is within the bounds.</summary>
    public bool Contains(long revision) => (Min == 0 || revision >= Min) && (Max == 0 || revision <= Max);
}

/// <summary>Reads keys. They are filtered, then sorted, then skipped and limited. Ties are in ascending key order.</summary>
public sealed record SpaceRange(SpaceKeys Keys) : SpaceOperation
{
    /// <summary>The revision to read at; zero or less means the current one.</summary>
    public long Revision { get; init; }

    /// <summary>The most keys to return; zero or less means all.</summary>
    public long Limit { get; init; }

    /// <summary>How many keys to leave out first. It continues a range that is not sorted by key.</summary>
    public long Skip { get; init; }

    /// <summary>
    /// If positive, the result ends after the key that brings it to this size, and <see cref="SpaceRangeResult.More"/> is set.
    /// </summary>
    public int PageBytes { get; init; }

    /// <summary>The sort field.</summary>
    public SpaceSortField SortBy { get; init; }

    /// <summary>Whether the highest comes first.</summary>
    public bool IsDescending { get; init; }

    /// <summary>Whether to omit values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether to return only the count.</summary>
    public bool CountOnly { get; init; }

    /// <summary>The filter on the revision of the last put.</summary>
    public RevisionBounds Modified { get; init; }

    /// <summary>The filter on the revision that created the key.</summary>
    public RevisionBounds Created { get; init; }
}

/// <summary>Sets a key.</summary>
public sealed record SpacePut(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value) : SpaceOperation
{
    /// <summary>The lease to attach the key to; zero for none.</summary>
    public long Lease { get; init; }

    /// <summary>Whether to return the replaced version.</summary>
    public bool ReturnsPrevious { get; init; }

    /// <summary>Whether the key, which must exist, keeps its value.</summary>
    public bool KeepsValue { get; init; }

    /// <summary>Whether the key, which must exist, keeps its lease.</summary>
    public bool KeepsLease { get; init; }

    /// <summary>Whether a missing lease is reported before a missing key, as etcd does for a put outside a transaction.</summary>
    public bool ChecksLeaseFirst { get; init; }
}

/// <summary>Deletes keys.</summary>
public sealed record SpaceDelete(SpaceKeys Keys) : SpaceOperation
{
    /// <summary>Whether to return the deleted versions.</summary>
    public bool ReturnsPrevious { get; init; }
}

/// <summary>Runs one of two lists of operations, depending on whether all compares hold.</summary>
public sealed record SpaceTxn(
    IReadOnlyList<SpaceCompare> Compares, IReadOnlyList<SpaceOperation> Success, IReadOnlyList<SpaceOperation> Failure) : SpaceOperation
{
    /// <summary>The transaction for an operation that a client sends on its own.</summary>
    public static SpaceTxn Of(SpaceOperation operation) =>
        new([], [operation is SpacePut { KeepsValue: true } put ? put with { ChecksLeaseFirst = true } : operation], []);

    /// <summary>Whether either branch, or a nested transaction, has an operation of a kind.</summary>
    public bool Has<TOperation>()
        where TOperation : SpaceOperation => Has<TOperation>(Success) || Has<TOperation>(Failure);

    private static bool Has<TOperation>(IReadOnlyList<SpaceOperation> branch)
        where TOperation : SpaceOperation
    {
        for (int i = 0; i < branch.Count; i++)
        {
            if (branch[i] is TOperation || (branch[i] is SpaceTxn nested && nested.Has<TOperation>()))
            {
                return true;
            }
        }

        return false;
    }
}

/// <summary>The field that a compare reads. The numbers are in the log.</summary>
public enum SpaceCompareField : byte
{
    /// <summary>The number of puts since the key was created.</summary>
    Version = 0,

    /// <summary>The revision that created the key.</summary>
    CreateRevision = 1,

    /// <summary>The revision of the last put.</summary>
    ModRevision = 2,

    /// <summary>The value.</summary>
    Value = 3,

    /// <summary>The lease.</summary>
    Lease = 4,
}

/// <summary>How a key's field must relate to the operand. The numbers are in the log.</summary>
public enum SpaceRelation : byte
{
    /// <summary>It is equal.</summary>
    Equal = 0,

    /// <summary>It is greater.</summary>
    Greater = 1,

    /// <summary>It is less.</summary>
    Less = 2,

    /// <summary>It is not equal.</summary>
    NotEqual = 3,
}

/// <summary>A condition that each of some keys must meet. Without any key, numbers count as zero and a compare of values fails.</summary>
public sealed record SpaceCompare(SpaceKeys Keys, SpaceCompareField Field, SpaceRelation Relation)
{
    /// <summary>The operand for all fields but the value.</summary>
    public long Number { get; init; }

    /// <summary>The operand for the value.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }
}
