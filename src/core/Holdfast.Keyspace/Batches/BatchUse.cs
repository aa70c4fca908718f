namespace Holdfast.Keyspace;

/// <summary>What happens to a batch besides being executed.</summary>
internal enum BatchUse : byte
{
    /// <summary>Nothing.</summary>
    Plain,

    /// <summary>Its transaction has committed after a successful trial, so it can't fail.</summary>
    Prepared,

    /// <summary>Its results are kept for a retry.</summary>
    Kept,

    /// <summary>It is undone immediately: only its results are needed.</summary>
    Trial,

    /// <summary>All keys were deleted just before it. Its checks were made before that, and hold.</summary>
    Flushed,
}
