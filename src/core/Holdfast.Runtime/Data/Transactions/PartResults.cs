namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// Bounds the results that requests across partitions hold while they wait for their other parts. The budget counts a reply only once it
/// is complete. One request at a time may exceed the bound, and the others drop their results and start again after it.
/// </summary>
internal static class PartResults
{
    /// <summary>Whether an engine may hold this much in all.</summary>
    public static bool Fit(EngineOptions options, long bytes) => bytes <= options.Budget.UnfinishedReplyBytes / options.Engines;

    /// <summary>Whether a part is kept in any case.</summary>
    public static bool IsSmall(EngineOptions options, int partBytes) => partBytes <= options.Budget.Replies.UncountedBytes;
}
