using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on the connection.</summary>
internal static class ConnectionRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("auth", -2, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast | CommandTraits.NoAuth | CommandTraits.AllowBusy, ConnectionCommands.Auth)
        {
            Arguments = "[username] password",
            Group = "connection",
            Since = "1.0.0",
            Summary = "Authenticate to the server",
            Complexity = "O(N) where N is the number of passwords defined for the user",
        },
        new("client", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "connection",
            Since = "2.4.0",
            Summary = "A container for client connection commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new("caching", 3, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, TrackingCommands.Caching)
                {
                    InTransaction = TransactionRule.Queued,
                    Arguments = "mode(YES|NO)",
                    Group = "connection",
                    Since = "6.0.0",
                    Summary = "Tell the server whether to track the keys of the next command",
                },
                new("getname", 2, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.GetName)
                {
                    Group = "connection",
                    Since = "2.6.9",
                    Summary = "Get the current connection name",
                },
                new("getredir", 2, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, TrackingCommands.GetRedirection)
                {
                    Group = "connection",
                    Since = "6.0.0",
                    Summary = "Get the ID of the client that receives the invalidations of this connection, if any",
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "connection",
                    Since = "5.0.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                new("id", 2, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.Id)
                {
                    Group = "connection",
                    Since = "5.0.0",
                    Summary = "Returns the client ID for the current connection",
                },
                new("info", 2, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.Info)
                {
                    Group = "connection",
                    Since = "6.2.0",
                    Summary = "Returns information about the current client connection.",
                    Tips = ["nondeterministic_output"],
                },
                new("kill", -3, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.Kill)
                {
                    RunsAt = RunsAt.FirstEngine,
                    Arguments = "filter(ip:port:string|new-format([ID client-id:integer]|[TYPE normal_master_slave_pubsub(NORMAL|MASTER|SLAVE|REPLICA|PUBSUB)]|[USER username]|[ADDR ip:port:string]|[LADDR ip:port:string]|[SKIPME yes/no]|[MAXAGE maxage:integer])...)",
                    Group = "connection",
                    Since = "2.4.0",
                    Summary = "Kill the connection of a client",
                    Complexity = "O(N) where N is the number of client connections",
                },
                new("list", -2, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.List)
                {
                    RunsAt = RunsAt.FirstEngine,
                    Arguments = "[TYPE normal_master_replica_pubsub(NORMAL|MASTER|REPLICA|PUBSUB)] [ID id{client-id:integer...}]",
                    Group = "connection",
                    Since = "2.4.0",
                    Summary = "Get the list of client connections",
                    Complexity = "O(N) where N is the number of client connections",
                    Tips = ["nondeterministic_output"],
                },
                new("missed", 3, CommandTraits.NoScript, TrackingCommands.Missed)
                {
                    Arguments = "position",
                    Group = "connection",
                    Since = "7.0.0",
                    Summary = "Get the tracked keys that changed since a position returned by CLIENT POSITION (Holdfast only)",
                    Complexity = "O(N) where N is the number of changes since the position",
                },
                new("no-evict", 3, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale,
                    ClientCommands.NoEvict)
                {
                    Arguments = "enabled(ON|OFF)",
                    Group = "connection",
                    Since = "7.0.0",
                    Summary = "Set client eviction mode for the current connection",
                },
                new("no-touch", 3, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.NoTouch)
                {
                    Arguments = "enabled(ON|OFF)",
                    Group = "connection",
                    Since = "7.2.0",
                    Summary = "Control whether the commands of this client update the last access time of keys",
                    Limits = "has no effect: every read counts as an access for eviction",
                },
                new("pause", -3, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.Pause)
                {
                    RunsAt = RunsAt.FirstEngine,
                    Arguments = "timeout:integer [mode(WRITE|ALL)]",
                    Group = "connection",
                    Since = "2.9.50",
                    Summary = "Stop processing commands from clients for some time",
                    Limits = "pauses only Redis connections, and keys still expire",
                },
                new("position", 2, CommandTraits.NoScript, TrackingCommands.Position)
                {
                    Group = "connection",
                    Since = "7.0.0",
                    Summary = "Get a position for CLIENT MISSED that marks the invalidations sent so far (Holdfast only)",
                    Complexity = "O(N) where N is the number of partitions",
                },
                new("reply", 3, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.ReplyMode)
                {
                    Arguments = "on_off_skip(ON|OFF|SKIP)",
                    Group = "connection",
                    Since = "3.2.0",
                    Summary = "Instruct the server whether to reply to commands",
                },
                new("setinfo", 4, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.SetInfo)
                {
                    Arguments = "attr(LIB-NAME libname|LIB-VER libver)",
                    Group = "connection",
                    Since = "7.2.0",
                    Summary = "Set information specific to the client or connection",
                },
                new("setname", 3, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.SetName)
                {
                    Arguments = "connection-name",
                    Group = "connection",
                    Since = "2.6.9",
                    Summary = "Set the current connection name",
                },
                new("tracking", -3, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, TrackingCommands.Tracking)
                {
                    RunsAt = RunsAt.FirstEngine,
                    Arguments = "status(ON|OFF) [REDIRECT client-id:integer] [PREFIX prefix]... [BCAST] [OPTIN] [OPTOUT] [NOLOOP]",
                    Group = "connection",
                    Since = "6.0.0",
                    Summary = "Enable or disable server assisted client side caching support",
                    Limits = "an invalidation may arrive a few milliseconds after the reply to the write; "
                        + "the target of REDIRECT must be a connection of the same user to the same node",
                    Complexity = "O(1). Some options may introduce additional complexity.",
                },
                new("trackinginfo", 2, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, TrackingCommands.Info)
                {
                    Group = "connection",
                    Since = "6.2.0",
                    Summary = "Return information about server assisted client side caching for the current connection",
                },
                new("unblock", -3, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.Unblock)
                {
                    RunsAt = RunsAt.FirstEngine,
                    Arguments = "client-id:integer [timeout_error(TIMEOUT|ERROR)]",
                    Group = "connection",
                    Since = "5.0.0",
                    Summary = "Unblock another client that is waiting in a blocking command",
                    Complexity = "O(log N) where N is the number of client connections",
                },
                new("unpause", 2, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale, ClientCommands.Unpause)
                {
                    RunsAt = RunsAt.FirstEngine,
                    Group = "connection",
                    Since = "6.2.0",
                    Summary = "Resume processing of clients that were paused",
                    Complexity = "O(N) Where N is the number of paused clients",
                },
            ],
        },
        new("echo", 2, CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast, ConnectionCommands.Echo)
        {
            Arguments = "message",
            InTransaction = TransactionRule.Queued,
            Group = "connection",
            Since = "1.0.0",
            Summary = "Echo the given string",
        },
        new("hello", -1, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast | CommandTraits.NoAuth | CommandTraits.AllowBusy, ConnectionCommands.Hello)
        {
            Arguments = "[arguments{protover:integer [AUTH username_password{username password}] [SETNAME clientname]}]",
            Group = "connection",
            Since = "6.0.0",
            Summary = "Handshake with Redis",
        },
        new("ping", -1, CommandTraits.Fast, ConnectionCommands.Ping)
        {
            Arguments = "[message]",
            IsForListeners = true,
            InTransaction = TransactionRule.Queued,
            Group = "connection",
            Since = "1.0.0",
            Summary = "Ping the server",
            Tips = ["request_policy:all_shards", "response_policy:all_succeeded"],
        },
        new("quit", -1, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast | CommandTraits.NoAuth | CommandTraits.AllowBusy, ConnectionCommands.Quit)
        {
            IsForListeners = true,
            InTransaction = TransactionRule.AtOnce,
            Group = "connection",
            Since = "1.0.0",
            Summary = "Close the connection",
        },
        new("reset", 1, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast | CommandTraits.NoAuth | CommandTraits.AllowBusy, ConnectionCommands.Reset)
        {
            IsForListeners = true,
            InTransaction = TransactionRule.AtOnce,
            Group = "connection",
            Since = "6.2.0",
            Summary = "Reset the connection",
        },
        new("select", 2, CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast, ConnectionCommands.Select)
        {
            Arguments = "index:integer",
            InTransaction = TransactionRule.Queued,
            Group = "connection",
            Since = "1.0.0",
            Summary = "Change the selected database for the current connection",
        },
    ];
}
