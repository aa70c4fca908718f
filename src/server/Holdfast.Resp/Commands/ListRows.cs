using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on lists.</summary>
internal static class ListRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.LPush, CommandTraits.Fast)
        {
            Arguments = "key element...",
            Keys = KeyPositions.One("RW insert"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Prepend one or multiple elements to a list",
            Complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with multiple arguments.",
        },
        new(Function.RPush, CommandTraits.Fast)
        {
            Arguments = "key element...",
            Keys = KeyPositions.One("RW insert"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Append one or multiple elements to a list",
            Complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with multiple arguments.",
        },
        new(Function.LPushX, CommandTraits.Fast)
        {
            Arguments = "key element...",
            Keys = KeyPositions.One("RW insert"),
            Group = "list",
            Since = "2.2.0",
            Summary = "Prepend an element to a list, only if the list exists",
            Complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with multiple arguments.",
        },
        new(Function.RPushX, CommandTraits.Fast)
        {
            Arguments = "key element...",
            Keys = KeyPositions.One("RW insert"),
            Group = "list",
            Since = "2.2.0",
            Summary = "Append an element to a list, only if the list exists",
            Complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with multiple arguments.",
        },
        new(Function.LPop, CommandTraits.Fast)
        {
            Arguments = "key [count:integer]",
            Keys = KeyPositions.One("RW access delete"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Remove and get the first elements in a list",
            Complexity = "O(N) where N is the number of elements returned",
        },
        new(Function.RPop, CommandTraits.Fast)
        {
            Arguments = "key [count:integer]",
            Keys = KeyPositions.One("RW access delete"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Remove and get the last elements in a list",
            Complexity = "O(N) where N is the number of elements returned",
        },
        new(Function.LLen, CommandTraits.Fast)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Get the length of a list",
        },
        new(Function.LIndex)
        {
            Arguments = "key index:integer",
            Keys = KeyPositions.One("RO access"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Get an element from a list by its index",
            Complexity = "O(N) where N is the number of elements to traverse to get to the element at index. This makes asking for the first or the last element of the list O(1).",
        },
        new(Function.LSet)
        {
            Arguments = "key index:integer element",
            Keys = KeyPositions.One("RW update"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Set the value of an element in a list by its index",
            Complexity = "O(N) where N is the length of the list. Setting either the first or the last element of the list is O(1).",
        },
        new(Function.LInsert)
        {
            Arguments = "key where(BEFORE|AFTER) pivot element",
            Keys = KeyPositions.One("RW insert"),
            Group = "list",
            Since = "2.2.0",
            Summary = "Insert an element before or after another element in a list",
            Complexity = "O(N) where N is the number of elements to traverse before seeing the value pivot. This means that inserting somewhere on the left end on the list (head) can be considered O(1) and inserting somewhere on the right end (tail) is O(N).",
        },
        new(Function.LRange)
        {
            Arguments = "key start:integer stop:integer",
            Keys = KeyPositions.One("RO access"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Get a range of elements from a list",
            Complexity = "O(S+N) where N is the number of elements in the range, and S is the distance of the start offset from the head "
                + "(in a small list) or from the nearest end (in a large list).",
        },
        new(Function.LTrim)
        {
            Arguments = "key start:integer stop:integer",
            Keys = KeyPositions.One("RW delete"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Trim a list to the specified range",
            Complexity = "O(N) where N is the number of elements to be removed by the operation.",
        },
        new(Function.LRem)
        {
            Arguments = "key count:integer element",
            Keys = KeyPositions.One("RW delete"),
            Group = "list",
            Since = "1.0.0",
            Summary = "Remove elements from a list",
            Complexity = "O(N+M) where N is the length of the list and M is the number of elements removed.",
        },
        new(Function.LPos)
        {
            Arguments = "key element [RANK rank:integer] [COUNT num-matches:integer] [MAXLEN len:integer]",
            Keys = KeyPositions.One("RO access"),
            Group = "list",
            Since = "6.0.6",
            Summary = "Return the indexes of matching elements in a list",
            Complexity = "O(N) where N is the number of elements in the list, for the average case. When searching for elements near the head or the tail of the list, or when the MAXLEN option is provided, the command may run in constant time.",
        },
        new(Function.LMove)
        {
            Arguments = "source:key destination:key wherefrom(LEFT|RIGHT) whereto(LEFT|RIGHT)",
            Keys = KeyPositions.Two("RW access delete", "RW insert"),
            Group = "list",
            Since = "6.2.0",
            Summary = "Pop an element from a list, push it to another list and return it",
        },
        new("rpoplpush", 3, CommandTraits.Write | CommandTraits.DenyOom, ListCommands.RPopLPush)
        {
            Arguments = "source:key destination:key",
            Keys = KeyPositions.Two("RW access delete", "RW insert"),
            Group = "list",
            Since = "1.2.0",
            Summary = "Remove the last element in a list, prepend it to another list and return it",
        },
        new(Function.LMPop, handler: FunctionCommands.OfTaking(Function.LMPop))
        {
            Arguments = "numkeys:integer key... where(LEFT|RIGHT) [COUNT count:integer]",
            Keys = KeyPositions.Counted(1, "RW access delete"),
            Group = "list",
            Since = "7.0.0",
            Summary = "Pop elements from a list",
            Complexity = "O(N+M) where N is the number of provided keys and M is the number of elements returned.",
        },
    ];
}
