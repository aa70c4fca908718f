namespace Holdfast.Resp.Commands;

/// <summary>The row of SENTINEL. Discovery is part of connecting, so every role may use it.</summary>
internal static class SentinelRows
{
    private const string Name = "master-name";

    private static readonly string[] Unsupported =
    [
        "config", "debug", "failover", "flushconfig", "info-cache", "is-master-down-by-addr", "is-primary-down-by-addr", "monitor",
        "pending-scripts", "remove", "reset", "set", "simulate-failure",
    ];

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("sentinel", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "sentinel",
            Since = "2.8.4",
            Summary = "A container for Redis Sentinel commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                Sub("ckquorum", 3, SentinelCommands.CheckQuorum, "Check that a majority of the nodes is reachable", Name),
                Sub("get-master-addr-by-name", 3, SentinelCommands.MasterAddress, "Return the host and port of the master", Name),
                Sub("get-primary-addr-by-name", 3, SentinelCommands.MasterAddress, "Valkey's name for GET-MASTER-ADDR-BY-NAME", Name),
                Sub("help", 2, CommandCommands.Help, "Show helpful text about the different subcommands"),
                Sub("master", 3, SentinelCommands.Master, "Return the state of the master", Name),
                Sub("masters", 2, SentinelCommands.Masters, "Return the state of the master, once for each configured master name"),
                Sub("myid", 2, SentinelCommands.MyId, "Return the ID of this sentinel"),
                Sub("primaries", 2, SentinelCommands.Masters, "Valkey's name for MASTERS"),
                Sub("primary", 3, SentinelCommands.Master, "Valkey's name for MASTER", Name),
                Sub("replicas", 3, SentinelCommands.Replicas, "List the nodes other than the master", Name),
                Sub("sentinels", 3, SentinelCommands.Sentinels, "List the other sentinels", Name),
                Sub("slaves", 3, SentinelCommands.Replicas, "List the nodes other than the master", Name),
                .. Unsupported.Select(name => Sub(name, -2, SentinelCommands.Unsupported, "Not supported") with
                {
                    Limits = "is refused: Holdfast fails over by itself",
                }),
            ],
        },
    ];

    private static CommandSpec Sub(string name, int arity, CommandHandler handler, string summary, string arguments = "") =>
        new(name, arity, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, handler)
        {
            Arguments = arguments,
            Group = "sentinel",
            Since = "2.8.4",
            Summary = summary,
        };
}
