using Holdfast.Api;
using Holdfast.Resp.Cluster;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on the server.</summary>
internal static class ServerRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("command", -1, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.All)
        {
            Group = "server",
            Since = "2.8.13",
            Summary = "Get array of Redis command details",
            Complexity = "O(N) where N is the total number of Redis commands",
            Tips = ["nondeterministic_output_order"],
            Subcommands =
            [
                new("count", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Count)
                {
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Get total number of Redis commands",
                },
                new("docs", -2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Docs)
                {
                    Arguments = "[command-name...]",
                    Group = "server",
                    Since = "7.0.0",
                    Summary = "Get the documentation of the given commands",
                    Complexity = "O(N) where N is the number of commands to look up",
                    Tips = ["nondeterministic_output_order"],
                },
                new("getkeys", -4, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.GetKeys)
                {
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Extract the key names from a complete command",
                    Complexity = "O(N) where N is the number of arguments to the command",
                },
                new("getkeysandflags", -4, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.GetKeysAndFlags)
                {
                    Group = "server",
                    Since = "7.0.0",
                    Summary = "Extract the key names and their access flags from a complete command",
                    Complexity = "O(N) where N is the number of arguments to the command",
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "server",
                    Since = "5.0.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                new("info", -2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Info)
                {
                    Arguments = "[command-name...]",
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Get the details of the given commands, or of all commands if none is given.",
                    Complexity = "O(N) where N is the number of commands to look up",
                    Tips = ["nondeterministic_output_order"],
                },
                new("list", -2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.List)
                {
                    Arguments = "[FILTERBY filterby(MODULE module-name|ACLCAT category|PATTERN pattern:pattern)]",
                    Group = "server",
                    Since = "7.0.0",
                    Summary = "Get an array of Redis command names",
                    Complexity = "O(N) where N is the total number of Redis commands",
                    Tips = ["nondeterministic_output_order"],
                },
            ],
        },
        new("config", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "server",
            Since = "2.0.0",
            Summary = "A container for server configuration commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new("get", -3, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ServerCommands.ConfigGet)
                {
                    Arguments = "parameter{parameter}...",
                    InTransaction = TransactionRule.Afterwards,
                    Group = "server",
                    Since = "2.0.0",
                    Summary = "Get the values of configuration parameters",
                    Complexity = "O(N) when N is the number of configuration parameters provided",
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "server",
                    Since = "5.0.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                new("rewrite", 2, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ServerCommands.ConfigRewrite)
                {
                    Group = "server",
                    Since = "2.8.0",
                    Summary = "Save the settings that CONFIG SET has changed",
                    RunsAt = RunsAt.FirstEngine,
                },
                new("set", -4, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ServerCommands.ConfigSet)
                {
                    RunsAt = RunsAt.FirstEngine,
                    Arguments = "parameter_value{parameter value}...",
                    InTransaction = TransactionRule.Afterwards,
                    Group = "server",
                    Since = "2.0.0",
                    Summary = "Set configuration parameters to the given values",
                    Limits = "supports only a few parameters, such as maxmemory and notify-keyspace-events",
                    Complexity = "O(N) when N is the number of configuration parameters provided",
                    Tips = ["request_policy:all_nodes", "response_policy:all_succeeded"],
                },
                new("resetstat", 2, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ServerCommands.ConfigResetStat)
                {
                    RunsAt = RunsAt.FirstEngine,
                    InTransaction = TransactionRule.Afterwards,
                    Group = "server",
                    Since = "2.0.0",
                    Summary = "Reset the stats returned by INFO",
                },
            ],
        },
        new("info", -1, CommandTraits.Loading | CommandTraits.Stale, ServerCommands.Info)
        {
            Arguments = "[section...]",
            InTransaction = TransactionRule.Late,
            Group = "server",
            Since = "1.0.0",
            Summary = "Get information and statistics about the server",
            Tips = ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
        },
        new("memory", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "server",
            Since = "4.0.0",
            Summary = "A container for memory diagnostics commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                .. OperatorRows.Memory,
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "server",
                    Since = "4.0.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                new(Function.MemoryUsage)
                {
                    Arguments = "key [SAMPLES count:integer]",
                    Keys = KeyPositions.Second("RO"),
                    Group = "server",
                    Since = "4.0.0",
                    Summary = "Estimate the memory usage of a key",
                },
            ],
        },
        new("slowlog", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "server",
            Since = "2.2.12",
            Summary = "A container for slow log commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new("get", -2, CommandTraits.Admin | CommandTraits.Loading | CommandTraits.Stale, SlowLogCommands.Get)
                {
                    Arguments = "[count:integer]",
                    Group = "server",
                    Since = "2.2.12",
                    Summary = "Get the slow log's entries",
                    Complexity = "O(N) where N is the number of entries returned",
                    Tips = ["request_policy:all_nodes", "nondeterministic_output"],
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "server",
                    Since = "6.2.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                new("len", 2, CommandTraits.Admin | CommandTraits.Loading | CommandTraits.Stale, SlowLogCommands.Len)
                {
                    Group = "server",
                    Since = "2.2.12",
                    Summary = "Get the slow log's length",
                    Tips = ["request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output"],
                },
                new("reset", 2, CommandTraits.Admin | CommandTraits.Loading | CommandTraits.Stale, SlowLogCommands.Reset)
                {
                    Group = "server",
                    Since = "2.2.12",
                    Summary = "Clear all entries from the slow log",
                    Complexity = "O(N) where N is the number of entries in the slowlog",
                    Tips = ["request_policy:all_nodes", "response_policy:all_succeeded"],
                },
            ],
        },
        new("time", 1, CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast, ConnectionCommands.Time)
        {
            InTransaction = TransactionRule.Late,
            Group = "server",
            Since = "2.6.0",
            Summary = "Return the current server time",
            Tips = ["nondeterministic_output"],
        },
        new("wait", 3, CommandTraits.Blocking, ServerCommands.Wait)
        {
            Arguments = "numreplicas:integer timeout:integer",
            Group = "generic",
            Since = "3.0.0",
            Summary = "Wait until all earlier writes of this connection are replicated",
            IsPlainIf = static (session, in command) => ReplicaWait.RepliesAtOnce(session, command[1]),
            Tips = ["request_policy:all_shards", "response_policy:agg_min"],
            InTransaction = TransactionRule.Queued,
        },
        new("waitaof", 4, CommandTraits.None, ServerCommands.WaitAof)
        {
            Arguments = "numlocal:integer numreplicas:integer timeout:integer",
            Group = "generic",
            Since = "7.2.0",
            Summary = "Wait until all earlier writes of this connection are on disk",
            IsPlainIf = static (session, in command) => ReplicaWait.RepliesAtOnce(session, command[2]),
            Tips = ["request_policy:all_shards", "response_policy:agg_min"],
            InTransaction = TransactionRule.Queued,
        },
    ];
}
