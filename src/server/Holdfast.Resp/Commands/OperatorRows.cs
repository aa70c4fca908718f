using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands that consoles, health checks and backup scripts use.</summary>
internal static class OperatorRows
{
    private const CommandTraits Admin = CommandTraits.Admin | CommandTraits.NoScript;
    private const CommandTraits AnyTime = CommandTraits.Loading | CommandTraits.Stale;
    private const CommandTraits Saves = Admin | CommandTraits.NoAsyncLoading;
    private const string NoFile = "writes an RDB file only if the data directory has one";

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("bgrewriteaof", 1, Saves, OperatorCommands.RewriteLog)
        {
            Group = "server",
            Since = "1.0.0",
            Summary = "Do nothing, because logs are compacted automatically",
        },
        new("bgsave", -1, Saves, OperatorCommands.BackgroundSave)
        {
            ComesAfterReplies = true,
            Arguments = "[SCHEDULE]",
            Group = "server",
            Since = "1.0.0",
            Summary = "Confirm that all acknowledged writes are on disk",
            Limits = NoFile,
        },
        new("debug", -2, Admin | AnyTime, OperatorCommands.Debug)
        {
            Arguments = "ERROR message",
            Group = "server",
            Since = "1.0.0",
            Summary = "Reply with an error, to test how a client handles it",
            Limits = "only DEBUG ERROR",
        },
        new("lastsave", 1, AnyTime | CommandTraits.Fast, OperatorCommands.LastSave)
        {
            Group = "server",
            Since = "1.0.0",
            Summary = "Get the Unix time up to which all acknowledged writes are on disk",
            Tips = ["nondeterministic_output"],
        },
        new("lolwut", -1, CommandTraits.ReadOnly | CommandTraits.Fast, OperatorCommands.Lolwut)
        {
            Arguments = "[VERSION version:integer]",
            Group = "server",
            Since = "5.0.0",
            Summary = "Show the version",
        },
        new("module", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "server",
            Since = "4.0.0",
            Summary = "A container for module commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new("help", 2, AnyTime, CommandCommands.Help)
                {
                    Group = "server",
                    Since = "5.0.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                new("list", 2, Admin, OperatorCommands.ListModules)
                {
                    Group = "server",
                    Since = "4.0.0",
                    Summary = "List the modules of Redis whose commands are built in",
                    Tips = ["nondeterministic_output_order"],
                },
            ],
        },
        new("monitor", 1, Admin | AnyTime, ClientCommands.Monitor)
        {
            RunsAt = RunsAt.FirstEngine,
            ComesAfterReplies = true,
            NeedsOfAll = KeyAccess.Read,
            Group = "server",
            Since = "1.0.0",
            Summary = "Stream the Redis commands that the cluster receives",
        },
        new("role", 1, CommandTraits.NoScript | AnyTime | CommandTraits.Fast, OperatorCommands.Role)
        {
            Group = "server",
            Since = "2.8.12",
            Summary = "Get the replication role, which is master on every node",
        },
        new("save", 1, Saves | CommandTraits.NoMulti, OperatorCommands.Save)
        {
            ComesAfterReplies = true,
            Group = "server",
            Since = "1.0.0",
            Summary = "Confirm that all acknowledged writes are on disk",
            Limits = NoFile,
        },
        new("shutdown", -1, Admin | AnyTime | CommandTraits.NoMulti | CommandTraits.AllowBusy, OperatorCommands.Shutdown)
        {
            ComesAfterReplies = true,
            Arguments = "[NOSAVE|SAVE] [NOW] [FORCE] [ABORT]",
            Group = "server",
            Since = "1.0.0",
            Summary = "Stop the process that receives the command",
        },
    ];

    /// <summary>The subcommands of MEMORY that are about the whole node.</summary>
    public static IReadOnlyList<CommandSpec> Memory { get; } =
    [
        Report("doctor", OperatorCommands.MemoryDoctor, "Report memory problems"),
        Report("malloc-stats", OperatorCommands.AllocatorStatistics, "Show the memory of the process by allocator"),
        new("purge", 2, CommandTraits.None, OperatorCommands.PurgeMemory)
        {
            Group = "server",
            Since = "4.0.0",
            Summary = "Do nothing, because free memory is reused or released automatically",
            Tips = ["request_policy:all_shards", "response_policy:all_succeeded"],
        },
        Report("stats", OperatorCommands.MemoryStatistics, "Show memory usage details"),
    ];

    private static CommandSpec Report(string name, CommandHandler handler, string summary) => new(name, 2, CommandTraits.None, handler)
    {
        Group = "server",
        Since = "4.0.0",
        Summary = summary,
        Tips = ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
    };
}
