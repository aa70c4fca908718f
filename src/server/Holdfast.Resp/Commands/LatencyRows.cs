namespace Holdfast.Resp.Commands;

/// <summary>The row of LATENCY.</summary>
internal static class LatencyRows
{
    private const CommandTraits Watching = CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale;

    private static readonly string[] OfEachNode = ["nondeterministic_output", "request_policy:all_nodes", "response_policy:special"];

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("latency", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "server",
            Since = "2.8.13",
            Summary = "A container for latency diagnostics commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new("doctor", 2, Watching, LatencyCommands.Doctor)
                {
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Return a human readable latency analysis report.",
                    Tips = OfEachNode,
                },
                new("graph", 3, Watching, LatencyCommands.Graph)
                {
                    Arguments = "event",
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Return a latency graph for the event.",
                    Tips = OfEachNode,
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Show helpful text about the different subcommands.",
                },
                new("histogram", -2, Watching, LatencyCommands.Histogram)
                {
                    Arguments = "[command...]",
                    Group = "server",
                    Since = "7.0.0",
                    Summary = "Return the cumulative latency distribution of the given commands, or of all commands.",
                    Complexity = "O(N) where N is the number of commands with latency information being retrieved.",
                    Tips = OfEachNode,
                },
                new("history", 3, Watching, LatencyCommands.History)
                {
                    Arguments = "event",
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Return timestamp-latency samples for the event.",
                    Tips = OfEachNode,
                },
                new("latest", 2, Watching, LatencyCommands.Latest)
                {
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Return the latest latency samples for all events.",
                    Tips = OfEachNode,
                },
                new("reset", -2, Watching, LatencyCommands.Reset)
                {
                    Arguments = "[event...]",
                    Group = "server",
                    Since = "2.8.13",
                    Summary = "Reset latency data for one or more events.",
                    Tips = ["request_policy:all_nodes", "response_policy:all_succeeded"],
                },
            ],
        },
    ];
}
