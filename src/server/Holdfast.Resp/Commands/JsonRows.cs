using Holdfast.Api;
using Holdfast.Json;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on JSON documents.</summary>
internal static class JsonRows
{
    public const string Group = "json";

    private const string Since = "8.0.0";

    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        Row(Function.JsonGet, "key [INDENT indent] [NEWLINE newline] [SPACE space] [path...]", "Get the JSON values at some paths"),
        Row(Function.JsonMGet, "key... path", "Get the JSON values at a path from several keys") with
        {
            Keys = KeyPositions.AllButLast("RO access"),
        },
        Row(Function.JsonSet, "key path value [condition(NX|XX)]", "Set the JSON values at a path"),
        Row(Function.JsonMSet, "triplet{key path value}...", "Set JSON values in several keys atomically") with
        {
            Keys = new KeyPositions(1, -1, 3, "RW access update"),
        },
        Row(Function.JsonMerge, "key path value", "Merge a patch into the JSON values at a path"),
        Row(Function.JsonDel, "key [path]", "Delete the JSON values at a path"),
        Row(Function.JsonDel, "key [path]", "Delete the JSON values at a path", alias: "json.forget"),
        Row(Function.JsonClear, "key [path]", "Empty the arrays and objects at a path, and set the numbers to 0"),
        Row(Function.JsonType, "key [path]", "Get the types of the JSON values at a path"),
        Row(Function.JsonNumIncrBy, "key path value:double", "Add to the numbers at a path"),
        Row(Function.JsonNumMultBy, "key path value:double", "Multiply the numbers at a path"),
        Row(Function.JsonNumPowBy, "key path value:double", "Raise the numbers at a path to a power"),
        Row(Function.JsonToggle, "key path", "Negate the booleans at a path"),
        Row(Function.JsonStrAppend, "key [path] value", "Append to the strings at a path"),
        Row(Function.JsonStrLen, "key [path]", "Get the lengths of the strings at a path"),
        Row(Function.JsonArrAppend, "key path value...", "Append values to the arrays at a path"),
        Row(Function.JsonArrInsert, "key path index:integer value...", "Insert values into the arrays at a path"),
        Row(Function.JsonArrIndex, "key path value [start:integer] [stop:integer]", "Find a value in the arrays at a path"),
        Row(Function.JsonArrLen, "key [path]", "Get the lengths of the arrays at a path"),
        Row(Function.JsonArrPop, "key [path] [index:integer]", "Remove and return an element of each array at a path"),
        Row(Function.JsonArrTrim, "key path start:integer stop:integer", "Keep only a range of the arrays at a path"),
        Row(Function.JsonObjKeys, "key [path]", "Get the member names of the objects at a path"),
        Row(Function.JsonObjLen, "key [path]", "Count the members of the objects at a path"),
        Row(Function.JsonResp, "key [path]", "Get the JSON values at a path as nested arrays"),
        new("json.debug", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = Group,
            Since = Since,
            Summary = "A container for JSON debugging commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = Group,
                    Since = Since,
                    Summary = "Show helpful text about the different subcommands",
                },
                Row(Function.JsonMemory, "key [path]", "Get the sizes of the JSON values at a path") with
                {
                    Keys = KeyPositions.Second("RO access"),
                },
            ],
        },
    ];

    // Every write needs read access too, because a filter in its path reveals values.
    private static CommandSpec Row(Function function, string arguments, string summary, string? alias = null) =>
        new(function, alias: alias, handler: HandlerOf(function))
        {
            Arguments = arguments,
            Keys = KeyPositions.One(
                function is Function.JsonDel or Function.JsonClear or Function.JsonArrPop or Function.JsonArrTrim ? "RW access delete"
                : function.Row().IsWrite ? "RW access update"
                : "RO access"),
            Group = Group,
            Since = Since,
            Summary = summary,
            Limits = LimitsOf(function),
            Complexity = "O(N) where N is the size of the values that the path visits",
        };

    private static string LimitsOf(Function function) => function switch
    {
        Function.JsonGet => "has no FORMAT option",
        Function.JsonSet or Function.JsonMerge or Function.JsonArrPop => "has no FORMAT option, and its path can't use =~",
        Function.JsonNumIncrBy or Function.JsonNumMultBy or Function.JsonNumPowBy => "fails on integer overflow, and its path can't use =~",
        _ => function.Row().IsWrite ? "its path can't use =~" : "",
    };

    private static CommandHandler HandlerOf(Function function) =>
        JsonCommand.All.Single(command => command.Function == function).DependsOnProtocol
            ? FunctionCommands.OfProtocol(function, JsonCall.Resp3Marker.ToArray())
            : FunctionCommands.Of(function);
}
