using Holdfast.Api;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on keys of any type and on all keys.</summary>
internal static class KeyRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("del", -2, CommandTraits.Write, MultiKeyCommands.Delete)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RM delete"),
            MaySplitKeys = true,
            Group = "generic",
            Since = "1.0.0",
            Summary = "Delete a key",
            Complexity = "O(N) where N is the number of keys that will be removed.",
            Tips = ["request_policy:multi_shard", "response_policy:agg_sum"],
        },
        new("exists", -2, CommandTraits.ReadOnly | CommandTraits.Fast, MultiKeyCommands.Exists)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RO"),
            MaySplitKeys = true,
            Group = "generic",
            Since = "1.0.0",
            Summary = "Determine if a key exists",
            Complexity = "O(N) where N is the number of keys to check.",
            Tips = ["request_policy:multi_shard", "response_policy:agg_sum"],
        },
        new("keys", 2, CommandTraits.ReadOnly, KeyCommands.Keys)
        {
            Arguments = "pattern:pattern",
            Group = "generic",
            Since = "1.0.0",
            Summary = "Find all keys matching the given pattern",
            Limits = "fails if the names of the matching keys exceed 256 MiB, or less on a small node: use SCAN",
            Complexity = "O(N) with N being the number of keys that begin with the pattern's literal prefix",
            Tips = ["request_policy:all_shards", "nondeterministic_output_order"],
            OverPartitions = true,
        },
        new("object", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "generic",
            Since = "2.2.3",
            Summary = "A container for object introspection commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new(Function.ObjectEncoding)
                {
                    Arguments = "key",
                    Keys = KeyPositions.Second("RO"),
                    Group = "generic",
                    Since = "2.2.3",
                    Summary = "Inspect the internal encoding of a Redis object",
                    Tips = ["nondeterministic_output"],
                },
                new("freq", 3, CommandTraits.ReadOnly, KeyCommands.AboutUses(UseMeasure.Frequency))
                {
                    Arguments = "key",
                    Keys = KeyPositions.Second("RO"),
                    Group = "generic",
                    Since = "4.0.0",
                    Summary = "Get the logarithmic access frequency counter of a Redis object",
                    Tips = ["nondeterministic_output"],
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "generic",
                    Since = "6.2.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                new("idletime", 3, CommandTraits.ReadOnly, KeyCommands.AboutUses(UseMeasure.IdleTime))
                {
                    Arguments = "key",
                    Keys = KeyPositions.Second("RO"),
                    Group = "generic",
                    Since = "2.2.3",
                    Summary = "Get the time since a Redis object was last accessed",
                    Tips = ["nondeterministic_output"],
                },
                new("refcount", 3, CommandTraits.ReadOnly, KeyCommands.RefCount)
                {
                    Arguments = "key",
                    Keys = KeyPositions.Second("RO"),
                    Group = "generic",
                    Since = "2.2.3",
                    Summary = "Get the number of references to the value of the key",
                    Tips = ["nondeterministic_output"],
                },
            ],
        },
        new("randomkey", 1, CommandTraits.ReadOnly, KeyCommands.RandomKey)
        {
            NeedsOfAll = KeyAccess.Read,
            Group = "generic",
            Since = "1.0.0",
            Summary = "Return a random key from the keyspace",
            Tips = ["request_policy:all_shards", "nondeterministic_output"],
            OverPartitions = true,
        },
        new("scan", -2, CommandTraits.ReadOnly, KeyCommands.Scan)
        {
            Arguments = "cursor:integer [MATCH pattern:pattern] [COUNT count:integer] [TYPE type]",
            Group = "generic",
            Since = "2.8.0",
            Summary = "Incrementally iterate over the keys",
            Complexity = "O(1) for every call. O(N) for a complete iteration, with N being the number of keys.",
            Tips = ["nondeterministic_output", "request_policy:special"],
            OverPartitions = true,
        },
        new("touch", -2, CommandTraits.ReadOnly | CommandTraits.Fast, MultiKeyCommands.Touch)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RO"),
            MaySplitKeys = true,
            Group = "generic",
            Since = "3.2.1",
            Summary = "Update the last access time of keys, and return how many of them exist",
            Complexity = "O(N) where N is the number of keys that will be touched.",
            Tips = ["request_policy:multi_shard", "response_policy:agg_sum"],
        },
        new("type", 2, CommandTraits.ReadOnly | CommandTraits.Fast, KeyCommands.Type)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO"),
            Group = "generic",
            Since = "1.0.0",
            Summary = "Get the type of the value stored at a key",
        },
        new("unlink", -2, CommandTraits.Write | CommandTraits.Fast, MultiKeyCommands.Delete)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RM delete"),
            MaySplitKeys = true,
            Group = "generic",
            Since = "4.0.0",
            Summary = "Delete one or more keys, like DEL",
            Complexity = "O(1) for each key removed regardless of its size.",
            Tips = ["request_policy:multi_shard", "response_policy:agg_sum"],
        },
        new("move", 3, CommandTraits.Write | CommandTraits.Fast, KeyCommands.Move)
        {
            Arguments = "key db:integer",
            Keys = KeyPositions.One("RW access update"),
            Group = "generic",
            Since = "1.0.0",
            Summary = "Move a key to another database",
            OverPartitions = true,
            IsPlainIf = static (_, in _) => true,
            InTransaction = TransactionRule.Queued,
        },
        new("swapdb", 3, CommandTraits.Write | CommandTraits.Fast, KeyCommands.SwapDatabases)
        {
            NeedsOfAll = KeyAccess.Write,
            Arguments = "index1:integer index2:integer",
            Group = "server",
            Since = "4.0.0",
            Summary = "Swaps two Redis databases",
            Limits = "works by renaming every key, so the two databases may hold at most 3,333 keys combined",
            Complexity = "O(N) where N is the number of keys in both databases.",
            OverPartitions = true,
            InTransaction = TransactionRule.Queued,
        },
        new("dbsize", 1, CommandTraits.ReadOnly | CommandTraits.Fast, KeyCommands.DbSize)
        {
            Group = "server",
            Since = "1.0.0",
            Summary = "Return the number of keys in the selected database",
            Complexity = "O(P) where P is the number of partitions",
            Tips = ["request_policy:all_shards", "response_policy:agg_sum"],
            OverPartitions = true,
        },
        new("flushall", -1, CommandTraits.Write, KeyCommands.FlushAll)
        {
            NeedsOfAll = KeyAccess.Write,
            Arguments = "[async(ASYNC|SYNC)]",
            Group = "server",
            Since = "1.0.0",
            Summary = "Remove all keys from all databases",
            Complexity = "O(P) where P is the number of partitions",
            Tips = ["request_policy:all_shards", "response_policy:all_succeeded"],
            OverPartitions = true,
        },
        new("flushdb", -1, CommandTraits.Write, KeyCommands.FlushDatabase)
        {
            NeedsOfAll = KeyAccess.Write,
            Arguments = "[async(ASYNC|SYNC)]",
            Group = "server",
            Since = "1.0.0",
            Summary = "Remove all keys from the current database",
            Complexity = "O(P) where P is the number of partitions",
            Tips = ["request_policy:all_shards", "response_policy:all_succeeded"],
            OverPartitions = true,
        },
    ];
}
