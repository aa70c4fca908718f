using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Where the deletion of a range continues.</summary>
/// <remarks>The position is stored with the result for retries, so all replicas and replays must cut it alike.</remarks>
internal static class ClearPosition
{
    /// <summary>
    /// The next key, cut to the length that is reserved for it. That is safe if it stays within the range, and if this step has
    /// deleted something, since the next step may visit spared keys again.
    /// </summary>
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> next, scoped ReadOnlySpan<byte> start, bool hasDeleted) =>
        next.Length > Limits.MaxShortKeyBytes && start.Length <= Limits.MaxShortKeyBytes && hasDeleted
            ? next[..Limits.MaxShortKeyBytes]
            : next;
}
