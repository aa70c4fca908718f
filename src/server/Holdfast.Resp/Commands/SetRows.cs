using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on sets.</summary>
internal static class SetRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.SAdd, CommandTraits.Fast)
        {
            Arguments = "key member...",
            Keys = KeyPositions.One("RW insert"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Add one or more members to a set",
            Complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with multiple arguments.",
        },
        new(Function.SRem, CommandTraits.Fast)
        {
            Arguments = "key member...",
            Keys = KeyPositions.One("RW delete"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Remove one or more members from a set",
            Complexity = "O(N) where N is the number of members to be removed.",
        },
        new(Function.SCard, CommandTraits.Fast)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Get the number of members in a set",
        },
        new(Function.SIsMember, CommandTraits.Fast)
        {
            Arguments = "key member",
            Keys = KeyPositions.One("RO"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Determine if a given value is a member of a set",
        },
        new(Function.SMIsMember, CommandTraits.Fast)
        {
            Arguments = "key member...",
            Keys = KeyPositions.One("RO access"),
            Group = "set",
            Since = "6.2.0",
            Summary = "Determine for each given value whether it is a member of a set",
            Complexity = "O(N) where N is the number of elements being checked for membership",
        },
        new(Function.SMembers)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Get all the members in a set",
            Complexity = "O(N) where N is the set cardinality.",
            Tips = ["nondeterministic_output_order"],
        },
        new(Function.SMove, CommandTraits.Fast)
        {
            Arguments = "source:key destination:key member",
            Keys = KeyPositions.Two("RW access delete", "RW insert"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Move a member from one set to another",
        },
        new(Function.SPop, CommandTraits.Fast)
        {
            Arguments = "key [count:integer]",
            Keys = KeyPositions.One("RW access delete"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Remove and return one or multiple random members from a set",
            Complexity = "Without the count argument O(1), otherwise O(N) where N is the value of the passed count.",
            Tips = ["nondeterministic_output"],
        },
        new(Function.SRandMember)
        {
            Arguments = "key [count:integer]",
            Keys = KeyPositions.One("RO access"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Get one or multiple random members from a set",
            Complexity = "Without the count argument O(1), otherwise O(N) where N is the absolute value of the passed count.",
            Tips = ["nondeterministic_output"],
        },
        new(Function.SScan)
        {
            Arguments = "key cursor:integer [MATCH pattern:pattern] [COUNT count:integer]",
            Keys = KeyPositions.One("RO access"),
            Group = "set",
            Since = "2.8.0",
            Summary = "Incrementally iterate Set elements",
            Complexity = "O(1) for every call. O(N) for a complete iteration, where N is the number of elements in the collection.",
            Tips = ["nondeterministic_output"],
        },
        new(Function.SInter)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RO access"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Intersect multiple sets",
            Complexity = "O(N*M) worst case where N is the cardinality of the smallest set and M is the number of sets.",
            Tips = ["nondeterministic_output_order"],
        },
        new(Function.SInterCard)
        {
            Arguments = "numkeys:integer key... [LIMIT limit:integer]",
            Keys = KeyPositions.Counted(1, "RO access"),
            KeyCountErrors = KeyCountErrors.Sets,
            Group = "set",
            Since = "7.0.0",
            Summary = "Intersect multiple sets and return the cardinality of the result",
            Complexity = "O(N*M) worst case where N is the cardinality of the smallest set and M is the number of sets.",
        },
        new(Function.SInterStore)
        {
            Arguments = "destination:key key...",
            Keys = KeyPositions.All("RW update") with { OtherAccess = "RO access" },
            Group = "set",
            Since = "1.0.0",
            Summary = "Intersect multiple sets and store the resulting set in a key",
            Complexity = "O(N*M) worst case where N is the cardinality of the smallest set and M is the number of sets.",
        },
        new(Function.SUnion)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RO access"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Add multiple sets",
            Complexity = "O(N) where N is the total number of elements in all given sets.",
            Tips = ["nondeterministic_output_order"],
        },
        new(Function.SUnionStore)
        {
            Arguments = "destination:key key...",
            Keys = KeyPositions.All("OW update") with { OtherAccess = "RO access" },
            Group = "set",
            Since = "1.0.0",
            Summary = "Store the union of multiple sets in a key",
            Complexity = "O(N) where N is the total number of elements in all given sets.",
        },
        new(Function.SDiff)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RO access"),
            Group = "set",
            Since = "1.0.0",
            Summary = "Subtract multiple sets",
            Complexity = "O(N) where N is the total number of elements in all given sets.",
            Tips = ["nondeterministic_output_order"],
        },
        new(Function.SDiffStore)
        {
            Arguments = "destination:key key...",
            Keys = KeyPositions.All("OW update") with { OtherAccess = "RO access" },
            Group = "set",
            Since = "1.0.0",
            Summary = "Subtract multiple sets and store the resulting set in a key",
            Complexity = "O(N) where N is the total number of elements in all given sets.",
        },
    ];
}
