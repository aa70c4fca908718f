using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of the libraries of functions.</summary>
internal static class LibraryRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("function", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "scripting",
            Since = "7.0.0",
            Summary = "A container for function commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                Change("delete", 3, CommandTraits.None, LibraryCommands.Delete,
                    "Delete a function library by name", "library-name", "O(1)"),
                Sub("dump", 2, CommandTraits.NoScript, LibraryCommands.Dump, "Dump all functions into a serialized binary payload") with
                {
                    Complexity = "O(N) where N is the number of functions",
                },
                Change("flush", -2, CommandTraits.None, LibraryCommands.Flush, "Delete all function libraries",
                    "[async(ASYNC|SYNC)]", "O(N) where N is the number of functions deleted"),
                Sub("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help, "Show helpful text about the different subcommands"),
                Sub("kill", 2, CommandTraits.NoScript | CommandTraits.AllowBusy, ScriptCommands.Kill, "Kill the function currently in execution.") with
                {
                    Tips = ["request_policy:all_shards", "response_policy:one_succeeded"],
                },
                Sub("list", -2, CommandTraits.NoScript, LibraryCommands.List, "List information about all the functions", "[LIBRARYNAME library-name-pattern] [WITHCODE]") with
                {
                    Complexity = "O(N) where N is the number of functions",
                    Tips = ["nondeterministic_output_order"],
                },
                Change(
                    "load", -3, CommandTraits.DenyOom, LibraryCommands.Load,
                    "Load a function library from its source code", "[REPLACE] function-code",
                    "O(1), not counting compilation time"),
                Change(
                    "restore", -3, CommandTraits.DenyOom, LibraryCommands.Restore,
                    "Restore function libraries from a payload created by FUNCTION DUMP", "serialized-value [policy(FLUSH|APPEND|REPLACE)]",
                    "O(N) where N is the number of functions on the payload"),
                Sub("stats", 2, CommandTraits.NoScript | CommandTraits.AllowBusy, LibraryCommands.Stats, "Return information about the function currently running (name, description, duration)") with
                {
                    Tips = ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
                },
            ],
        },
    ];

    /// <summary>Functions are everybody's, and whoever calls one lends it the rights to all that it does.</summary>
    private static CommandSpec Change(string name, int arity, CommandTraits traits, CommandHandler handler, string summary, string arguments, string complexity) =>
        Sub(name, arity, traits | CommandTraits.NoScript | CommandTraits.Write, handler, summary, arguments) with
        {
            Complexity = complexity,
            NeedsOfAll = KeyAccess.Write,
            OverPartitions = true,
            OnQueued = handler,
            Tips = ["request_policy:all_shards", "response_policy:all_succeeded"],
        };

    private static CommandSpec Sub(string name, int arity, CommandTraits traits, CommandHandler handler, string summary, string arguments = "") => new(name, arity, traits, handler)
    {
        Arguments = arguments,
        InTransaction = Transactions.TransactionRule.Afterwards,
        Group = "scripting",
        Since = "7.0.0",
        Summary = summary,
    };
}
