using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Where the deletion of a range continues.</summary>
/// <remarks>Delete it once clients of 0.2.0 or earlier are no longer supported.</remarks>
internal static class ClearPosition
{
    /// <summary>
    /// The next key, cut to the length that older clients can send. That is safe if it stays within the range, and if this step has
    /// deleted something, since the next step may visit spared keys again.
    /// </summary>
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> next, scoped ReadOnlySpan<byte> start, bool hasDeleted) =>
        next.Length > Limits.MaxShortKeyBytes && start.Length <= Limits.MaxShortKeyBytes && hasDeleted
            ? next[..Limits.MaxShortKeyBytes]
            : next;
}
