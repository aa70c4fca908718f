using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands that change several keys as one.</summary>
internal static class BatchRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("copy", -3, CommandTraits.Write | CommandTraits.DenyOom, BatchCommands.Copy)
        {
            Arguments = "source:key destination:key [DB destination-db:integer] [REPLACE]",
            HasTargetDatabase = true,
            Keys = KeyPositions.Two("RO access", "OW update"),
            Group = "generic",
            Since = "6.2.0",
            Summary = "Copy a key",
            Complexity = "O(N) worst case for collections, where N is the number of nested items. O(1) for string values.",
        },
        new("mset", -3, CommandTraits.Write | CommandTraits.DenyOom, BatchCommands.MSet)
        {
            Arguments = "key_value{key value}...",
            Keys = KeyPositions.Pairs("OW update"),
            Group = "string",
            Since = "1.0.1",
            Summary = "Set multiple keys to multiple values",
            Limits = "takes at most 500 MiB",
            Complexity = "O(N) where N is the number of keys to set.",
            Tips = ["request_policy:multi_shard", "response_policy:all_succeeded"],
        },
        new(Function.MSetEx)
        {
            Arguments = "numkeys:integer key_value{key value}... [condition(NX|XX)] [expiration(EX seconds:integer|PX "
                + "milliseconds:integer|EXAT unix-time-seconds:unix-time|PXAT unix-time-milliseconds:unix-time|KEEPTTL)]",
            Keys = KeyPositions.Counted(1, "OW update") with { Step = 2 },
            Group = "string",
            Since = "8.4.0",
            Summary = "Set multiple keys with a shared expiration, optionally only if all or none of them exist",
            KeyCountErrors = KeyCountErrors.Pairs,
            Complexity = "O(N) where N is the number of keys to set.",
            Tips = ["request_policy:multi_shard", "response_policy:all_succeeded"],
        },
        new(Function.MSetNx, handler: BatchCommands.MSetNx)
        {
            Arguments = "key_value{key value}...",
            Keys = KeyPositions.Pairs("OW insert"),
            Group = "string",
            Since = "1.0.1",
            Summary = "Set multiple keys to multiple values, only if none of the keys exist",
            Limits = "takes at most 500 MiB",
            Complexity = "O(N) where N is the number of keys to set.",
            Tips = ["request_policy:multi_shard", "response_policy:agg_min"],
        },
        new("rename", 3, CommandTraits.Write, BatchCommands.Rename)
        {
            Arguments = "key newkey:key",
            Keys = KeyPositions.Two("RW access delete", "OW update"),
            Group = "generic",
            Since = "1.0.0",
            Summary = "Rename a key",
        },
        new("renamenx", 3, CommandTraits.Write | CommandTraits.Fast, BatchCommands.RenameNx)
        {
            Arguments = "key newkey:key",
            Keys = KeyPositions.Two("RW access delete", "OW insert"),
            Group = "generic",
            Since = "1.0.0",
            Summary = "Rename a key, only if the new key does not exist",
        },
    ];
}
