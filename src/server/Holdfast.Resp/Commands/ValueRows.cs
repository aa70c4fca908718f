namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on values as a whole.</summary>
internal static class ValueRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("dump", 2, CommandTraits.ReadOnly, ValueCommands.Dump)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "generic",
            Since = "2.6.0",
            Summary = "Return a serialized version of the value stored at the specified key",
            Complexity = "O(1) to access the key and additional O(N*M) to serialize it, where N is the number of Redis objects composing the value and M their average size. For small string values the time complexity is thus O(1)+O(1*M) where M is small, so simply O(1).",
            Tips = ["nondeterministic_output"],
        },
        new("restore", -4, CommandTraits.Write | CommandTraits.DenyOom, ValueCommands.Restore)
        {
            Arguments = "key ttl:integer serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds:integer] [FREQ frequency:integer]",
            Keys = KeyPositions.One("OW update"),
            Group = "generic",
            Since = "2.6.0",
            Summary = "Create a key using the provided serialized value, previously obtained using DUMP",
            Complexity = "O(1) to create the new key and additional O(N*M) to reconstruct the serialized value, where N is the number of Redis objects composing the value and M their average size. For small string values the time complexity is thus O(1)+O(1*M) where M is small, so simply O(1). However for sorted set values the complexity is O(N*M*log(N)) because inserting values into sorted sets is O(log(N)).",
        },
        new("sort", -2, CommandTraits.Write | CommandTraits.DenyOom, SortCommands.Sort)
        {
            Arguments = "key [BY pattern:pattern] [LIMIT offset_count{offset:integer count:integer}] [GET pattern:pattern]... [order(ASC|DESC)] [ALPHA] [STORE destination:key]",
            Keys = KeyPositions.One("RO access") with { OtherAccess = "OW update", Options = OptionKeys.OfSort },
            Group = "generic",
            Since = "1.0.0",
            Summary = "Sort the elements in a list, set or sorted set",
            Limits = "with patterns, it has the limits of a script",
            Complexity = "O(N+M*log(M)) where N is the number of elements in the list or set to sort, and M the number of returned elements. When the elements are not sorted, complexity is O(N).",
            ComesAfterReplies = true,
            IsPlainIf = SortCommands.IsOneCall,
        },
        new("sort_ro", -2, CommandTraits.ReadOnly, SortCommands.SortReadOnly)
        {
            Arguments = "key [BY pattern:pattern] [LIMIT offset_count{offset:integer count:integer}] [GET pattern:pattern]... [order(ASC|DESC)] [ALPHA]",
            Keys = KeyPositions.One("RO access") with { Options = OptionKeys.OfReadOnlySort },
            Group = "generic",
            Since = "7.0.0",
            Summary = "Sort the elements in a list, set or sorted set. Read-only variant of SORT",
            Limits = "with patterns, it has the limits of a script",
            Complexity = "O(N+M*log(M)) where N is the number of elements in the list or set to sort, and M the number of returned elements. When the elements are not sorted, complexity is O(N).",
            ComesAfterReplies = true,
            IsPlainIf = SortCommands.IsOneCall,
        },
    ];
}
