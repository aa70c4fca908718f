using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on ranges of sorted sets, and on several of them.</summary>
internal static class SortedSetRangeRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.ZRange)
        {
            Arguments = "key start stop [sortby(BYSCORE|BYLEX)] [REV] [LIMIT offset_count{offset:integer count:integer}] [WITHSCORES]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "1.2.0",
            Summary = "Return a range of members in a sorted set",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements returned.",
        },
        new(Function.ZRevRange)
        {
            Arguments = "key start:integer stop:integer [WITHSCORES]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "1.2.0",
            Summary = "Return a range of members in a sorted set, by index, with scores ordered from high to low",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements returned.",
        },
        new(Function.ZRangeByScore)
        {
            Arguments = "key min:double max:double [WITHSCORES] [LIMIT offset_count{offset:integer count:integer}]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "1.0.5",
            Summary = "Return a range of members in a sorted set, by score",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements being returned. If M is constant (e.g. always asking for the first 10 elements with LIMIT), you can consider it O(log(N)).",
        },
        new(Function.ZRevRangeByScore)
        {
            Arguments = "key max:double min:double [WITHSCORES] [LIMIT offset_count{offset:integer count:integer}]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "2.2.0",
            Summary = "Return a range of members in a sorted set, by score, with scores ordered from high to low",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements being returned. If M is constant (e.g. always asking for the first 10 elements with LIMIT), you can consider it O(log(N)).",
        },
        new(Function.ZRangeByLex)
        {
            Arguments = "key min max [LIMIT offset_count{offset:integer count:integer}]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "2.8.9",
            Summary = "Return a range of members in a sorted set, by lexicographical range",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements being returned. If M is constant (e.g. always asking for the first 10 elements with LIMIT), you can consider it O(log(N)).",
        },
        new(Function.ZRevRangeByLex)
        {
            Arguments = "key max min [LIMIT offset_count{offset:integer count:integer}]",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "2.8.9",
            Summary = "Return a range of members in a sorted set, by lexicographical range, in descending order",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements being returned. If M is constant (e.g. always asking for the first 10 elements with LIMIT), you can consider it O(log(N)).",
        },
        new(Function.ZRangeStore)
        {
            Arguments = "dst:key src:key min max [sortby(BYSCORE|BYLEX)] [REV] [LIMIT offset_count{offset:integer count:integer}]",
            Keys = KeyPositions.Two("OW update", "RO access"),
            Group = "sorted-set",
            Since = "6.2.0",
            Summary = "Store a range of members from a sorted set in another key",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements stored into the destination key.",
        },
        new(Function.ZCount, CommandTraits.Fast)
        {
            Arguments = "key min:double max:double",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "2.0.0",
            Summary = "Count the members in a sorted set with scores within the given values",
            Complexity = "O(log(N)) with N being the number of elements in the sorted set.",
        },
        new(Function.ZLexCount, CommandTraits.Fast)
        {
            Arguments = "key min max",
            Keys = KeyPositions.One("RO access"),
            Group = "sorted-set",
            Since = "2.8.9",
            Summary = "Count the members of a sorted set within a lexicographical range",
            Complexity = "O(log(N)) with N being the number of elements in the sorted set.",
        },
        new(Function.ZRemRangeByRank)
        {
            Arguments = "key start:integer stop:integer",
            Keys = KeyPositions.One("RW delete"),
            Group = "sorted-set",
            Since = "2.0.0",
            Summary = "Remove all members in a sorted set within the given indexes",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements removed by the operation.",
        },
        new(Function.ZRemRangeByScore)
        {
            Arguments = "key min:double max:double",
            Keys = KeyPositions.One("RW delete"),
            Group = "sorted-set",
            Since = "1.2.0",
            Summary = "Remove all members in a sorted set within the given scores",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements removed by the operation.",
        },
        new(Function.ZRemRangeByLex)
        {
            Arguments = "key min max",
            Keys = KeyPositions.One("RW delete"),
            Group = "sorted-set",
            Since = "2.8.9",
            Summary = "Remove all members of a sorted set within a lexicographical range",
            Complexity = "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements removed by the operation.",
        },
        new(Function.ZUnion)
        {
            Arguments = "numkeys:integer key... [WEIGHTS weight:integer]... [AGGREGATE aggregate(SUM|MIN|MAX|COUNT)] [WITHSCORES]",
            Keys = KeyPositions.Counted(1, "RO access"),
            KeyCountErrors = KeyCountErrors.SortedSets,
            Group = "sorted-set",
            Since = "6.2.0",
            Summary = "Return the union of multiple sorted sets",
            Complexity = "O(N)+O(M*log(M)) with N being the sum of the sizes of the input sorted sets, and M being the number of elements in the resulting sorted set.",
        },
        new(Function.ZInter)
        {
            Arguments = "numkeys:integer key... [WEIGHTS weight:integer]... [AGGREGATE aggregate(SUM|MIN|MAX|COUNT)] [WITHSCORES]",
            Keys = KeyPositions.Counted(1, "RO access"),
            KeyCountErrors = KeyCountErrors.SortedSets,
            Group = "sorted-set",
            Since = "6.2.0",
            Summary = "Intersect multiple sorted sets",
            Complexity = "O(N*K)+O(M*log(M)) worst case with N being the smallest input sorted set, K being the number of input sorted sets and M being the number of elements in the resulting sorted set.",
        },
        new(Function.ZDiff)
        {
            Arguments = "numkeys:integer key... [WITHSCORES]",
            Keys = KeyPositions.Counted(1, "RO access"),
            KeyCountErrors = KeyCountErrors.SortedSets,
            Group = "sorted-set",
            Since = "6.2.0",
            Summary = "Subtract multiple sorted sets",
            Complexity = "O(L + (N-K)log(N)) worst case where L is the total number of elements in all the sets, N is the size of the first set, and K is the size of the result set.",
        },
        new(Function.ZUnionStore)
        {
            Arguments = "destination:key numkeys:integer key... [WEIGHTS weight:integer]... [AGGREGATE aggregate(SUM|MIN|MAX|COUNT)]",
            Keys = KeyPositions.One("OW update") with { CountAt = 2, OtherAccess = "RO access" },
            KeyCountErrors = KeyCountErrors.SortedSets,
            Group = "sorted-set",
            Since = "2.0.0",
            Summary = "Store the union of multiple sorted sets in a key",
            Complexity = "O(N)+O(M log(M)) with N being the sum of the sizes of the input sorted sets, and M being the number of elements in the resulting sorted set.",
        },
        new(Function.ZInterStore)
        {
            Arguments = "destination:key numkeys:integer key... [WEIGHTS weight:integer]... [AGGREGATE aggregate(SUM|MIN|MAX|COUNT)]",
            Keys = KeyPositions.One("OW update") with { CountAt = 2, OtherAccess = "RO access" },
            KeyCountErrors = KeyCountErrors.SortedSets,
            Group = "sorted-set",
            Since = "2.0.0",
            Summary = "Intersect multiple sorted sets and store the resulting sorted set in a new key",
            Complexity = "O(N*K)+O(M*log(M)) worst case with N being the smallest input sorted set, K being the number of input sorted sets and M being the number of elements in the resulting sorted set.",
        },
        new(Function.ZDiffStore)
        {
            Arguments = "destination:key numkeys:integer key...",
            Keys = KeyPositions.One("OW update") with { CountAt = 2, OtherAccess = "RO access" },
            KeyCountErrors = KeyCountErrors.SortedSets,
            Group = "sorted-set",
            Since = "6.2.0",
            Summary = "Subtract multiple sorted sets and store the resulting sorted set in a new key",
            Complexity = "O(L + (N-K)log(N)) worst case where L is the total number of elements in all the sets, N is the size of the first set, and K is the size of the result set.",
        },
        new(Function.ZInterCard)
        {
            Arguments = "numkeys:integer key... [LIMIT limit:integer]",
            Keys = KeyPositions.Counted(1, "RO access"),
            KeyCountErrors = KeyCountErrors.SortedSets,
            Group = "sorted-set",
            Since = "7.0.0",
            Summary = "Intersect multiple sorted sets and return the cardinality of the result",
            Complexity = "O(N*K) worst case with N being the smallest input sorted set, K being the number of input sorted sets.",
        },
    ];
}
