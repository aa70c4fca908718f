using Holdfast.Primitives;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Commands;

/// <summary>Describes commands over HTTP.</summary>
internal static class CommandDocs
{
    private const string Encoding =
        "An argument that is not UTF-8 can be sent as `{\"base64\":\"AP8=\"}`. "
        + "If any string in `result` is not valid UTF-8, all strings in `result` are base64-encoded, and the field `encoding` is `base64`.";

    private static readonly Shape OfCommand = Shape.Streamed("Command", """
        {"type":"array","minItems":1,"description":"The command name and arguments","items":{"oneOf":[
          {"type":["string","number","boolean"]},
          {"type":"object","required":["base64"],"additionalProperties":false,"properties":{
            "base64":{"type":"string","contentEncoding":"base64"}}}]}}
        """);

    private static readonly Shape OfCommands = Shape.Streamed("Commands", """{"type":"array","items":{"$ref":"#/components/schemas/Command"}}""");

    private static readonly Shape OfReply = Shape.Streamed("CommandReply", """
        {"type":"object","required":["result"],"properties":{"result":{"type":["string","integer","array","null"]},"encoding":{"const":"base64"}}}
        """);

    private static readonly Shape OfReplies = Shape.Streamed("CommandReplies", """
        {"type":"array","items":{"type":"object","properties":{"result":{"type":["string","integer","array","null"]},"encoding":{"const":"base64"},"error":{"type":"string"}}}}
        """);

    private static readonly ParameterDoc Database = ParameterDoc.Number(CommandCalls.DatabaseParameter,
        "The database in which the commands run (default: 0). If it can't be selected, the request fails and no command runs",
        $"\"minimum\":0,\"maximum\":{KeyDatabase.Count - 1}");

    /// <summary><c>POST /v1/command</c>.</summary>
    public static readonly CallDoc Command = Of("Executes a Redis command", OfCommand, "The reply", OfReply, Encoding);

    /// <summary><c>POST /v1/command/pipeline</c>.</summary>
    public static readonly CallDoc Pipeline = Of("Executes several Redis commands, not atomically",
        OfCommands, "One reply per command", OfReplies, Encoding);

    /// <summary><c>POST /v1/command/multi-exec</c>.</summary>
    public static readonly CallDoc Transaction = Of("Executes several Redis commands as one transaction",
        OfCommands, "One reply per command", OfReplies, $"If one command is rejected, none is executed. {Encoding}");

    private static CallDoc Of(string summary, Shape body, string what, Shape answer, string details) => new(summary)
    {
        Details = $"{details} With `Accept: {CommandCalls.RespMediaType}`, the response is in RESP2.",
        Parameters = [Database, Parameters.Timeout, ParameterDoc.Header("Upstash-Encoding",
            "With `base64`, all strings in `result` except `OK` are base64-encoded")],
        Body = [ContentDoc.Json(body)],
        Answers = [new AnswerDoc(200, what, ContentDoc.Json(answer), new ContentDoc(CommandCalls.RespMediaType, Shape.Any))],
        Refusals = [.. Refusals.OfWrites, .. Refusals.OfBodies, 404, 412, 501],
    };
}
