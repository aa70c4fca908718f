namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands that wait for elements.</summary>
internal static class BlockingRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("blpop", -3, CommandTraits.Write | CommandTraits.Blocking, BlockingCommands.BLPop)
        {
            Arguments = "key... timeout:double",
            Keys = KeyPositions.AllButLast("RW access delete"),
            Group = "list",
            Since = "2.0.0",
            Summary = "Remove and get the first element in a list, or block until one is available",
            Complexity = "O(N) where N is the number of provided keys.",
        },
        new("brpop", -3, CommandTraits.Write | CommandTraits.Blocking, BlockingCommands.BRPop)
        {
            Arguments = "key... timeout:double",
            Keys = KeyPositions.AllButLast("RW access delete"),
            Group = "list",
            Since = "2.0.0",
            Summary = "Remove and get the last element in a list, or block until one is available",
            Complexity = "O(N) where N is the number of provided keys.",
        },
        new("blmove", 6, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Blocking, BlockingCommands.BLMove)
        {
            Arguments = "source:key destination:key wherefrom(LEFT|RIGHT) whereto(LEFT|RIGHT) timeout:double",
            Keys = KeyPositions.Two("RW access delete", "RW insert"),
            Group = "list",
            Since = "6.2.0",
            Summary = "Pop an element from a list, push it to another list and return it; or block until one is available",
        },
        new("brpoplpush", 4, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Blocking, BlockingCommands.BRPopLPush)
        {
            Arguments = "source:key destination:key timeout:double",
            Keys = KeyPositions.Two("RW access delete", "RW insert"),
            Group = "list",
            Since = "2.2.0",
            Summary = "Pop an element from a list, push it to another list and return it; or block until one is available",
        },
        new("blmpop", -5, CommandTraits.Write | CommandTraits.Blocking, BlockingCommands.BLMPop)
        {
            Arguments = "timeout:double numkeys:integer key... where(LEFT|RIGHT) [COUNT count:integer]",
            Keys = KeyPositions.Counted(2, "RW access delete"),
            Group = "list",
            Since = "7.0.0",
            Summary = "Pop elements from a list, or block until an element is available",
            Complexity = "O(N+M) where N is the number of provided keys and M is the number of elements returned.",
        },
        new("bzpopmin", -3, CommandTraits.Write | CommandTraits.Blocking | CommandTraits.Fast, BlockingCommands.BZPopMin)
        {
            Arguments = "key... timeout:double",
            Keys = KeyPositions.AllButLast("RW access delete"),
            Group = "sorted-set",
            Since = "5.0.0",
            Summary = "Remove and return the member with the lowest score from one or more sorted sets, or block until one is available",
            Complexity = "O(log(N)) with N being the number of elements in the sorted set.",
        },
        new("bzpopmax", -3, CommandTraits.Write | CommandTraits.Blocking | CommandTraits.Fast, BlockingCommands.BZPopMax)
        {
            Arguments = "key... timeout:double",
            Keys = KeyPositions.AllButLast("RW access delete"),
            Group = "sorted-set",
            Since = "5.0.0",
            Summary = "Remove and return the member with the highest score from one or more sorted sets, or block until one is available",
            Complexity = "O(log(N)) with N being the number of elements in the sorted set.",
        },
        new("bzmpop", -5, CommandTraits.Write | CommandTraits.Blocking, BlockingCommands.BZMPop)
        {
            Arguments = "timeout:double numkeys:integer key... where(MIN|MAX) [COUNT count:integer]",
            Keys = KeyPositions.Counted(2, "RW access delete"),
            Group = "sorted-set",
            Since = "7.0.0",
            Summary = "Remove and return members of a sorted set with their scores, or block until a member is available",
            Complexity = "O(K) + O(M*log(N)) where K is the number of provided keys, N being the number of elements in the sorted set, and M being the number of elements popped.",
        },
    ];
}
