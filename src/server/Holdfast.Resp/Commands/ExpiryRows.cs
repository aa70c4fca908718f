namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on when keys expire.</summary>
internal static class ExpiryRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("expire", -3, CommandTraits.Write | CommandTraits.Fast, ExpiryCommands.Expire)
        {
            Arguments = "key seconds:integer [condition(NX|XX|GT|LT)]",
            Keys = KeyPositions.One("RW update"),
            Group = "generic",
            Since = "1.0.0",
            Summary = "Set a key's time to live in seconds",
        },
        new("expireat", -3, CommandTraits.Write | CommandTraits.Fast, ExpiryCommands.ExpireAt)
        {
            Arguments = "key unix-time-seconds:unix-time [condition(NX|XX|GT|LT)]",
            Keys = KeyPositions.One("RW update"),
            Group = "generic",
            Since = "1.2.0",
            Summary = "Set the expiration for a key as a UNIX timestamp",
        },
        new("expiretime", 2, CommandTraits.ReadOnly | CommandTraits.Fast, ExpiryCommands.ExpireTime)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "generic",
            Since = "7.0.0",
            Summary = "Get the expiration Unix timestamp for a key",
        },
        new("persist", 2, CommandTraits.Write | CommandTraits.Fast, ExpiryCommands.Persist)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RW update"),
            Group = "generic",
            Since = "2.2.0",
            Summary = "Remove the expiration from a key",
        },
        new("pexpire", -3, CommandTraits.Write | CommandTraits.Fast, ExpiryCommands.PExpire)
        {
            Arguments = "key milliseconds:integer [condition(NX|XX|GT|LT)]",
            Keys = KeyPositions.One("RW update"),
            Group = "generic",
            Since = "2.6.0",
            Summary = "Set a key's time to live in milliseconds",
        },
        new("pexpireat", -3, CommandTraits.Write | CommandTraits.Fast, ExpiryCommands.PExpireAt)
        {
            Arguments = "key unix-time-milliseconds:unix-time [condition(NX|XX|GT|LT)]",
            Keys = KeyPositions.One("RW update"),
            Group = "generic",
            Since = "2.6.0",
            Summary = "Set the expiration for a key as a UNIX timestamp specified in milliseconds",
        },
        new("pexpiretime", 2, CommandTraits.ReadOnly | CommandTraits.Fast, ExpiryCommands.PExpireTime)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Group = "generic",
            Since = "7.0.0",
            Summary = "Get the expiration Unix timestamp for a key in milliseconds",
        },
        new("pttl", 2, CommandTraits.ReadOnly | CommandTraits.Fast, ExpiryCommands.PTtl)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Tips = ["nondeterministic_output"],
            Group = "generic",
            Since = "2.6.0",
            Summary = "Get the time to live for a key in milliseconds",
        },
        new("ttl", 2, CommandTraits.ReadOnly | CommandTraits.Fast, ExpiryCommands.Ttl)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO access"),
            Tips = ["nondeterministic_output"],
            Group = "generic",
            Since = "1.0.0",
            Summary = "Get the time to live for a key in seconds",
        },
        new("getex", -2, CommandTraits.Write | CommandTraits.Fast, ExpiryCommands.GetEx)
        {
            Arguments = "key [expiration(EX seconds:integer|PX milliseconds:integer|EXAT unix-time-seconds:unix-time|PXAT unix-time-milliseconds:unix-time|PERSIST)]",
            Keys = KeyPositions.One("RW access update"),
            Group = "string",
            Since = "6.2.0",
            Summary = "Get the value of a key and optionally set its expiration",
            KeyNotes = "RW and UPDATE because it changes the TTL",
        },
    ];
}
