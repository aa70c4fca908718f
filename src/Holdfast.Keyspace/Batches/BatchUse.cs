namespace Holdfast.Keyspace;

/// <summary>What happens to a batch besides being executed.</summary>
internal enum BatchUse : byte
{
    /// <summary>Nothing. A merged round is run this way only after its trial has succeeded.</summary>
    Plain,

    /// <summary>Its results are kept for a retry.</summary>
    Kept,

    /// <summary>It is undone immediately: only its results are needed.</summary>
    Trial,

    /// <summary>All keys were deleted just before it. Its checks were made before that, and hold.</summary>
    Flushed,
}
