using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on counts of different elements.</summary>
internal static class HyperLogLogRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.PfAdd, CommandTraits.Fast)
        {
            Arguments = "key [element]...",
            Keys = KeyPositions.One("RW insert"),
            Group = "hyperloglog",
            Since = "2.8.9",
            Summary = "Adds the specified elements to the specified HyperLogLog",
            Complexity = "O(1) to add every element.",
        },
        new(Function.PfCount)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RW access"),
            Group = "hyperloglog",
            Since = "2.8.9",
            Summary = "Return the approximate number of distinct elements in one or more HyperLogLogs",
            Complexity = "O(1) for a single key. O(N) for N keys, with a much larger constant factor.",
            KeyNotes = "RW because it may change the internal representation of the key, and propagate to replicas",
        },
        new(Function.PfMerge)
        {
            Arguments = "destkey:key sourcekey:key...",
            Keys = KeyPositions.All("RW access insert") with { OtherAccess = "RO access" },
            Group = "hyperloglog",
            Since = "2.8.9",
            Summary = "Merge N different HyperLogLogs into a single one",
            Complexity = "O(N) to merge N HyperLogLogs, but with high constant times.",
        },
    ];
}
