using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on the members of sorted sets.</summary>
internal static class SortedSetRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.ZAdd, CommandTraits.Fast)
        {
            Arguments = "key [condition(NX|XX)] [comparison(GT|LT)] [CH] [INCR] score_member{score:double member}...",
            Keys = KeyPositions.One("RW update"),
            Group = "sorted-set",
            Since = "1.2.0",
            Summary = "Add one or more members to a sorted set, or update the scores of existing members",
            Complexity = "O(log(N)) for each item added, where N is the number of elements in the sorted set.",
        },
        new(Function.ZIncrBy, CommandTraits.Fast)
        {
            Arguments = "key increment:integer member",
            Keys = KeyPositions.One("RW access update"),
            Group = "sorted-set",
            Since = "1.2.0",
            Summary = "Increment the score of a member in a sorted set",
            Complexity = "O(log(N)) where N is the number of elements in the sorted set.",
        },
        new(Function.ZRem, CommandTraits.Fast)
        {
            Arguments = "key member...",
            Keys = KeyPositions.One("RW delete"),
            Group = "sorted-set",
            Since = "1.2.0",
            Summary = "Remove one or more members from a sorted set",
            Complexity = "O(M*log(N)) with N being the number of elements in the sorted set and M the number of elements to be removed.",
        },
        new(Function.ZCard, CommandTraits.Fast)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO"),
            Group = "sorted-set",
            Since = "1.2.0",
            Summary = "Get the number of members in a sorted set",
        },
        new(Function.ZScore, CommandTraits.Fast)
        {
            Arguments = "key member",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "1.2.0",
            Summary = "Get the score associated with the given member in a sorted set",
        },
        new(Function.ZMScore, CommandTraits.Fast)
        {
            Arguments = "key member...",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "6.2.0",
            Summary = "Get the scores of the given members of a sorted set",
            Complexity = "O(N) where N is the number of members being requested.",
        },
        new("zrank", -3, CommandTraits.ReadOnly | CommandTraits.Fast, RankCommands.Of(Function.ZRank, Function.ZRankWithScore))
        {
            Arguments = "key member [WITHSCORE]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "2.0.0",
            Summary = "Determine the index of a member in a sorted set",
            Complexity = "O(log(N))",
        },
        new("zrevrank", -3, CommandTraits.ReadOnly | CommandTraits.Fast, RankCommands.Of(Function.ZRevRank, Function.ZRevRankWithScore))
        {
            Arguments = "key member [WITHSCORE]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "2.0.0",
            Summary = "Determine the index of a member in a sorted set, with scores ordered from high to low",
            Complexity = "O(log(N))",
        },
        new(Function.ZPopMin, CommandTraits.Fast)
        {
            Arguments = "key [count:integer]",
            Keys = KeyPositions.One("RW access delete"),
            Group = "sorted-set",
            Since = "5.0.0",
            Summary = "Remove and return members with the lowest scores in a sorted set",
            Complexity = "O(log(N)*M) with N being the number of elements in the sorted set, and M being the number of elements popped.",
        },
        new(Function.ZPopMax, CommandTraits.Fast)
        {
            Arguments = "key [count:integer]",
            Keys = KeyPositions.One("RW access delete"),
            Group = "sorted-set",
            Since = "5.0.0",
            Summary = "Remove and return members with the highest scores in a sorted set",
            Complexity = "O(log(N)*M) with N being the number of elements in the sorted set, and M being the number of elements popped.",
        },
        new(Function.ZMPop, handler: FunctionCommands.OfTaking(Function.ZMPop))
        {
            Arguments = "numkeys:integer key... where(MIN|MAX) [COUNT count:integer]",
            Keys = KeyPositions.Counted(1, "RW access delete"),
            Group = "sorted-set",
            Since = "7.0.0",
            Summary = "Remove and return members of a sorted set with their scores",
            Complexity = "O(K) + O(M*log(N)) where K is the number of provided keys, N being the number of elements in the sorted set, and M being the number of elements popped.",
        },
        new(Function.ZRandMember)
        {
            Arguments = "key [options{count:integer [WITHSCORES]}]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "6.2.0",
            Summary = "Get one or multiple random elements from a sorted set",
            Complexity = "O(N) where N is the number of elements returned",
            Tips = ["nondeterministic_output"],
        },
        new(Function.ZScan)
        {
            Arguments = "key cursor:integer [MATCH pattern:pattern] [COUNT count:integer] [NOSCORES]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "2.8.0",
            Summary = "Incrementally iterate over the members of a sorted set and their scores",
            Complexity = "O(1) for every call. O(N) for a complete iteration, where N is the number of elements in the collection.",
            Tips = ["nondeterministic_output"],
        },
    ];
}
