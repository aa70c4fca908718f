using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of the commands on the deadlines of hash fields, and of HGETDEL.</summary>
internal static class FieldExpiryRows
{
    private const string Fields = "FIELDS fields{numfields:integer field...}";
    private const string Conditions = "[condition(NX|XX|GT|LT)]";
    private const string Times =
        "EX seconds:integer|PX milliseconds:integer|EXAT unix-time-seconds:unix-time|PXAT unix-time-milliseconds:unix-time";

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        Expire(Function.HExpire, "seconds:integer", "Set the time to live of hash fields in seconds"),
        Expire(Function.HPExpire, "milliseconds:integer", "Set the time to live of hash fields in milliseconds"),
        Expire(Function.HExpireAt, "unix-time-seconds:unix-time", "Set the expiration of hash fields as a Unix timestamp"),
        Expire(Function.HPExpireAt, "unix-time-milliseconds:unix-time", "Set the expiration of hash fields in Unix milliseconds"),
        Row(Function.HTtl, Fields, "RO access", "7.4.0", "Get the time to live of hash fields in seconds"),
        Row(Function.HPTtl, Fields, "RO access", "7.4.0", "Get the time to live of hash fields in milliseconds"),
        Row(Function.HExpireTime, Fields, "RO access", "7.4.0", "Get the expiration of hash fields as a Unix timestamp"),
        Row(Function.HPExpireTime, Fields, "RO access", "7.4.0", "Get the expiration of hash fields in Unix milliseconds"),
        Row(Function.HPersist, Fields, "RW update", "7.4.0", "Remove the expiration from hash fields"),
        Row(
            Function.HGetEx,
            $"[expiration({Times}|PERSIST)] {Fields}",
            "RW access update",
            "8.0.0",
            "Get the values of hash fields and optionally set their expiration"),
        Row(
            Function.HSetEx,
            $"[key-condition(NX|XX)] [condition(FNX|FXX)] [expiration({Times}|KEEPTTL)] "
            + "FIELDS fields{numfields:integer data{field value}...}",
            "RW update",
            "8.0.0",
            "Set the values of hash fields and optionally their expiration"),
        Row(Function.HGetDel, Fields, "RW access delete", "8.0.0", "Get the values of hash fields and delete the fields"),
    ];

    private static CommandSpec Expire(Function function, string time, string summary) =>
        Row(function, $"{time} {Conditions} {Fields}", "RW update", "7.4.0", summary);

    private static CommandSpec Row(Function function, string arguments, string keyFlags, string since, string summary) =>
        new(function, CommandTraits.Fast)
        {
            Arguments = $"key {arguments}",
            Keys = KeyPositions.One(keyFlags),
            Group = "hash",
            Since = since,
            Summary = summary,
            Complexity = "O(N) where N is the number of specified fields",
        };
}
