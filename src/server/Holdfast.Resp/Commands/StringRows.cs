using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on strings.</summary>
internal static class StringRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("append", 3, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Fast, StringCommands.Append)
        {
            Arguments = "key value",
            Keys = KeyPositions.One("RW insert"),
            Group = "string",
            Since = "2.0.0",
            Summary = "Append a value to a key",
            Complexity = "O(1). The amortized time complexity is O(1) assuming the appended value is small and the already present value is of any size.",
        },
        new("decr", 2, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Fast, StringCommands.Decr)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RW access update"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Decrement the integer value of a key by one",
        },
        new("decrby", 3, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Fast, StringCommands.DecrBy)
        {
            Arguments = "key decrement:integer",
            Keys = KeyPositions.One("RW access update"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Decrement the integer value of a key by the given number",
        },
        new(Function.DelEx, CommandTraits.Fast)
        {
            Arguments = "key [condition(IFEQ ifeq-value|IFNE ifne-value|IFDEQ ifdeq-digest|IFDNE ifdne-digest)]",
            Keys = KeyPositions.One("RW delete variable_flags"),
            Group = "string",
            Since = "8.4.0",
            Summary = "Delete a key, optionally depending on its value or digest",
        },
        new(Function.DelIfEq, CommandTraits.Fast)
        {
            Arguments = "key value",
            Keys = KeyPositions.One("RM delete"),
            Group = "string",
            Since = "9.0.0",
            Summary = "Delete a key if its value equals the given string",
        },
        new(Function.Digest, CommandTraits.Fast)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "string",
            Since = "8.4.0",
            Summary = "Get the XXH3 hash of a string value",
            Complexity = "O(N) where N is the length of the value.",
        },
        new("get", 2, CommandTraits.ReadOnly | CommandTraits.Fast, StringCommands.Get)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Get the value of a key",
        },
        new("getdel", 2, CommandTraits.Write | CommandTraits.Fast, StringCommands.GetDel)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RW access delete"),
            Group = "string",
            Since = "6.2.0",
            Summary = "Get the value of a key and delete the key",
        },
        new(Function.GetRange)
        {
            Arguments = "key start:integer end:integer",
            Keys = KeyPositions.One("RO access"),
            Group = "string",
            Since = "2.4.0",
            Summary = "Get a substring of the string stored at a key",
            Complexity = "O(N) where N is the length of the returned string. The complexity is ultimately determined by the returned length, but because creating a substring from an existing string is very cheap, it can be considered O(1) for small strings.",
        },
        new("getset", 3, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Fast, StringCommands.GetSet)
        {
            Arguments = "key value",
            Keys = KeyPositions.One("RW access update"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Set the string value of a key and return its old value",
        },
        new("incr", 2, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Fast, StringCommands.Incr)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RW access update"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Increment the integer value of a key by one",
        },
        new("incrby", 3, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Fast, StringCommands.IncrBy)
        {
            Arguments = "key increment:integer",
            Keys = KeyPositions.One("RW access update"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Increment the integer value of a key by the given amount",
        },
        new(Function.IncrByFloat, CommandTraits.Fast)
        {
            Arguments = "key increment:double",
            Keys = KeyPositions.One("RW access update"),
            Group = "string",
            Since = "2.6.0",
            Summary = "Increment the float value of a key by the given amount",
        },
        new(Function.IncrEx, CommandTraits.Fast)
        {
            Arguments = "key [increment(BYFLOAT float:double|BYINT integer:integer)] [SATURATE] [LBOUND lowerbound] [UBOUND "
                + "upperbound] [expiration(EX seconds:integer|PX milliseconds:integer|EXAT unix-time-seconds:unix-time|PXAT "
                + "unix-time-milliseconds:unix-time|PERSIST)] [ENX]",
            Keys = KeyPositions.One("RW access update"),
            Group = "string",
            Since = "8.8.0",
            Summary = "Increment the value of a key within bounds, and set its expiration",
        },
        new(Function.Lcs)
        {
            Arguments = "key1:key key2:key [LEN] [IDX] [MINMATCHLEN len:integer] [WITHMATCHLEN]",
            Keys = new KeyPositions(1, 2, 1, "RO access"),
            Group = "string",
            Since = "7.0.0",
            Summary = "Find longest common substring",
            Complexity = "O(N*M) where N and M are the lengths of s1 and s2, respectively",
        },
        new("mget", -2, CommandTraits.ReadOnly | CommandTraits.Fast, MultiKeyCommands.MGet)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RO access"),
            MaySplitKeys = true,
            Group = "string",
            Since = "1.0.0",
            Summary = "Get the values of all the given keys",
            Complexity = "O(N) where N is the number of keys to retrieve.",
            Tips = ["request_policy:multi_shard"],
        },
        new("set", -3, CommandTraits.Write | CommandTraits.DenyOom, StringCommands.Set)
        {
            Arguments = "key value [condition(NX|XX|IFEQ ifeq-value|IFNE ifne-value|IFDEQ ifdeq-digest|IFDNE ifdne-digest)] [GET] "
                + "[expiration(EX seconds:integer|PX milliseconds:integer|EXAT unix-time-seconds:unix-time|"
                + "PXAT unix-time-milliseconds:unix-time|KEEPTTL)]",
            Keys = KeyPositions.One("RW access update variable_flags"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Set the string value of a key",
            KeyNotes = "RW and ACCESS due to the optional `GET` argument",
        },
        new("psetex", 4, CommandTraits.Write | CommandTraits.DenyOom, StringCommands.PSetEx)
        {
            Arguments = "key milliseconds:integer value",
            Keys = KeyPositions.One("OW update"),
            Group = "string",
            Since = "2.6.0",
            Summary = "Set the value of a key and its time to live in milliseconds",
        },
        new("setex", 4, CommandTraits.Write | CommandTraits.DenyOom, StringCommands.SetEx)
        {
            Arguments = "key seconds:integer value",
            Keys = KeyPositions.One("OW update"),
            Group = "string",
            Since = "2.0.0",
            Summary = "Set the value and expiration of a key",
        },
        new("setnx", 3, CommandTraits.Write | CommandTraits.DenyOom | CommandTraits.Fast, StringCommands.SetNx)
        {
            Arguments = "key value",
            Keys = KeyPositions.One("OW insert"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Set the value of a key, only if the key does not exist",
        },
        new(Function.SetRange)
        {
            Arguments = "key offset:integer value",
            Keys = KeyPositions.One("RW update"),
            Group = "string",
            Since = "2.2.0",
            Summary = "Overwrite part of a string value, starting at the given offset",
            Complexity = "O(N) where N is the length of the resulting value.",
        },
        new("strlen", 2, CommandTraits.ReadOnly | CommandTraits.Fast, StringCommands.StrLen)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO"),
            Group = "string",
            Since = "2.2.0",
            Summary = "Get the length of the value stored in a key",
        },
        new(Function.GetRange, alias: "substr")
        {
            Arguments = "key start:integer end:integer",
            Keys = KeyPositions.One("RO access"),
            Group = "string",
            Since = "1.0.0",
            Summary = "Get a substring of the string stored at a key",
            Complexity = "O(N) where N is the length of the returned string.",
        },
    ];
}
