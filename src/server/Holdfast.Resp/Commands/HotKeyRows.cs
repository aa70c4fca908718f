using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The row of HOTKEYS.</summary>
internal static class HotKeyRows
{
    private const CommandTraits Admin = CommandTraits.Admin | CommandTraits.NoScript;
    private const string Since = "8.6.0";

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("hotkeys", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "server",
            Since = Since,
            Summary = "A container for commands that find the busiest keys",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new("get", 2, Admin, HotKeyCommands.Get)
                {
                    ComesAfterReplies = true,
                    NeedsOfAll = KeyAccess.Read,
                    Group = "server",
                    Since = Since,
                    Summary = "Get the busiest keys, by command time or bytes, from the current or last measurement",
                    Tips = ["nondeterministic_output", "request_policy:special", "response_policy:special"],
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "server",
                    Since = Since,
                    Summary = "Show helpful text about the different subcommands",
                },
                new("reset", 2, Admin, HotKeyCommands.Reset)
                {
                    Group = "server",
                    Since = Since,
                    Summary = "Drop the results of the last measurement",
                    Tips = ["request_policy:special"],
                },
                new("start", -2, Admin, HotKeyCommands.Start)
                {
                    Arguments = "METRICS metrics:integer [CPU] [NET] [COUNT k:integer] [DURATION seconds:integer] [SAMPLE ratio:integer]",
                    Group = "server",
                    Since = Since,
                    Summary = "Start measuring command time and bytes transferred for each key",
                    Tips = ["request_policy:special"],
                },
                new("stop", 2, Admin, HotKeyCommands.Stop)
                {
                    ComesAfterReplies = true,
                    Group = "server",
                    Since = Since,
                    Summary = "Stop the measurement and keep its results",
                    Tips = ["request_policy:special"],
                },
            ],
        },
    ];
}
