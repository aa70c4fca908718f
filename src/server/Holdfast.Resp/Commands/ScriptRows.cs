namespace Holdfast.Resp.Commands;

/// <summary>The rows of scripts.</summary>
internal static class ScriptRows
{
    private const CommandTraits Running = CommandTraits.NoScript | CommandTraits.Stale | CommandTraits.SkipMonitor | CommandTraits.NoMandatoryKeys;

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        RowOf("eval", "script", "RW access update", "2.6.0", "Execute a Lua script server side", ScriptCommands.Eval) with
        {
            KeyNotes = "We cannot tell how the keys will be used so we assume the worst, RW and UPDATE",
        },
        RowOf("evalsha", "sha1", "RW access update", "2.6.0", "Execute a Lua script server side", ScriptCommands.EvalSha),
        RowOf("eval_ro", "script", "RO access", "7.0.0", "Execute a read-only Lua script server side", ScriptCommands.EvalReadOnly) with
        {
            Traits = CommandTraits.ReadOnly | Running,
            KeyNotes = "We cannot tell how the keys will be used so we assume the worst, RO and ACCESS",
        },
        RowOf("evalsha_ro", "sha1", "RO access", "7.0.0", "Execute a read-only Lua script server side", ScriptCommands.EvalShaReadOnly) with { Traits = CommandTraits.ReadOnly | Running },
        RowOf("fcall", "function", "RW access update", "7.0.0", "Invoke a function", ScriptCommands.Call) with
        {
            Complexity = "Depends on the function that is executed.",
            KeyNotes = "We cannot tell how the keys will be used so we assume the worst, RW and UPDATE",
        },
        RowOf("fcall_ro", "function", "RO access", "7.0.0", "Invoke a read-only function", ScriptCommands.CallReadOnly) with
        {
            Traits = CommandTraits.ReadOnly | Running,
            Complexity = "Depends on the function that is executed.",
            KeyNotes = "We cannot tell how the keys will be used so we assume the worst, RO and ACCESS",
        },
        new("script", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "scripting",
            Since = "2.6.0",
            Summary = "A container for Lua scripts management commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new("exists", -3, CommandTraits.NoScript, ScriptCommands.Exists)
                {
                    Arguments = "sha1...",
                    Group = "scripting",
                    Since = "2.6.0",
                    Summary = "Check existence of scripts in the script cache.",
                    Complexity = "O(N) with N being the number of scripts to check (so checking a single script is an O(1) operation).",
                    Tips = ["request_policy:all_shards", "response_policy:agg_logical_and"],
                },
                new("flush", -2, CommandTraits.NoScript, ScriptCommands.Flush)
                {
                    OnQueued = ScriptCommands.Flush,
                    Arguments = "[async(ASYNC|SYNC)]",
                    Group = "scripting",
                    Since = "2.6.0",
                    Summary = "Remove all the scripts from the script cache.",
                    Complexity = "O(N) with N being the number of scripts in cache",
                    Tips = ["request_policy:all_nodes", "response_policy:all_succeeded"],
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "scripting",
                    Since = "5.0.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                new("kill", 2, CommandTraits.NoScript | CommandTraits.AllowBusy, ScriptCommands.Kill)
                {
                    Group = "scripting",
                    Since = "2.6.0",
                    Summary = "Kill the script currently in execution.",
                    Tips = ["request_policy:all_shards", "response_policy:one_succeeded"],
                },
                new("load", 3, CommandTraits.NoScript | CommandTraits.Stale, ScriptCommands.Load)
                {
                    OnQueued = ScriptCommands.Load,
                    Arguments = "script",
                    Group = "scripting",
                    Since = "2.6.0",
                    Summary = "Load the specified Lua script into the script cache.",
                    Complexity = "O(N) with N being the length in bytes of the script body.",
                    Tips = ["request_policy:all_nodes", "response_policy:all_succeeded"],
                },
            ],
        },
    ];

    private static CommandSpec RowOf(string name, string source, string access, string since, string summary, CommandHandler handler) => new(name, -3, Running, handler)
    {
        Arguments = $"{source} numkeys:integer [key]... [arg]...",
        Keys = KeyPositions.Counted(2, access),
        AsksKeyByKey = true,
        RunsScript = true,
        RunsAt = RunsAt.EngineOfKey,
        InTransaction = Transactions.TransactionRule.Queued,
        Group = "scripting",
        Since = since,
        Summary = summary,
        Limits = "is limited in CPU time and memory, "
            + "and cannot call DBSIZE, RANDOMKEY, FLUSHDB, FLUSHALL or SWAPDB",
        Complexity = "Depends on the script that is executed.",
    };
}
