using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on hashes.</summary>
internal static class HashRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.HSet, CommandTraits.Fast)
        {
            Arguments = "key field_value{field value}...",
            Keys = KeyPositions.One("RW update"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Set the string value of a hash field",
            Complexity = "O(1) for each field/value pair added, so O(N) to add N field/value pairs when the command is called with multiple field/value pairs.",
        },
        new(Function.HMSet, CommandTraits.Fast)
        {
            Arguments = "key field_value{field value}...",
            Keys = KeyPositions.One("RW update"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Set multiple hash fields to multiple values",
            Complexity = "O(N) where N is the number of fields being set.",
        },
        new(Function.HSetNx, CommandTraits.Fast)
        {
            Arguments = "key field value",
            Keys = KeyPositions.One("RW insert"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Set the value of a hash field, only if the field does not exist",
        },
        new(Function.HGet, CommandTraits.Fast)
        {
            Arguments = "key field",
            Keys = KeyPositions.One("RO access"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Get the value of a hash field",
        },
        new(Function.HMGet, CommandTraits.Fast)
        {
            Arguments = "key field...",
            Keys = KeyPositions.One("RO access"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Get the values of all the given hash fields",
            Complexity = "O(N) where N is the number of fields being requested.",
        },
        new(Function.HGetAll)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Get all the fields and values in a hash",
            Complexity = "O(N) where N is the size of the hash.",
            Tips = ["nondeterministic_output_order"],
        },
        new(Function.HKeys)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Get all the fields in a hash",
            Complexity = "O(N) where N is the size of the hash.",
            Tips = ["nondeterministic_output_order"],
        },
        new(Function.HVals)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Get all the values in a hash",
            Complexity = "O(N) where N is the size of the hash.",
            Tips = ["nondeterministic_output_order"],
        },
        new(Function.HLen, CommandTraits.Fast)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Get the number of fields in a hash",
        },
        new(Function.HExists, CommandTraits.Fast)
        {
            Arguments = "key field",
            Keys = KeyPositions.One("RO"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Determine if a hash field exists",
        },
        new(Function.HStrLen, CommandTraits.Fast)
        {
            Arguments = "key field",
            Keys = KeyPositions.One("RO"),
            Group = "hash",
            Since = "3.2.0",
            Summary = "Get the length of the value of a hash field",
        },
        new(Function.HDel, CommandTraits.Fast)
        {
            Arguments = "key field...",
            Keys = KeyPositions.One("RW delete"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Delete one or more hash fields",
            Complexity = "O(N) where N is the number of fields to be removed.",
        },
        new(Function.HIncrBy, CommandTraits.Fast)
        {
            Arguments = "key field increment:integer",
            Keys = KeyPositions.One("RW access update"),
            Group = "hash",
            Since = "2.0.0",
            Summary = "Increment the integer value of a hash field by the given number",
        },
        new(Function.HIncrByFloat, CommandTraits.Fast)
        {
            Arguments = "key field increment:double",
            Keys = KeyPositions.One("RW access update"),
            Group = "hash",
            Since = "2.6.0",
            Summary = "Increment the float value of a hash field by the given amount",
        },
        new(Function.HRandField)
        {
            Arguments = "key [options{count:integer [WITHVALUES]}]",
            Keys = KeyPositions.One("RO access"),
            Group = "hash",
            Since = "6.2.0",
            Summary = "Get one or multiple random fields from a hash",
            Complexity = "O(N) where N is the number of fields returned",
            Tips = ["nondeterministic_output"],
        },
        new(Function.HScan)
        {
            Arguments = "key cursor:integer [MATCH pattern:pattern] [COUNT count:integer] [NOVALUES]",
            Keys = KeyPositions.One("RO access"),
            Group = "hash",
            Since = "2.8.0",
            Summary = "Incrementally iterate hash fields and associated values",
            Complexity = "O(1) for every call. O(N) for a complete iteration, where N is the number of elements in the collection.",
            Tips = ["nondeterministic_output"],
        },
    ];
}
