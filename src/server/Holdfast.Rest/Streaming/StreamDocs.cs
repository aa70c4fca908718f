using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Streaming;

/// <summary>Describes subscriptions and MONITOR over HTTP.</summary>
internal static class StreamDocs
{
    private const string Names = """{"type":"array","items":{"type":"string"}}""";

    private static readonly Shape Ready = Shape.Streamed("StreamReady", """
        {"type":"object","description":"The data of a `ready` event","maxProperties":0}
        """);

    private static readonly Shape End = Shape.Streamed("StreamEnd", """
        {"type":"object","description":"The data of an `end` event","required":["reason"],"properties":{
          "reason":{"enum":["access-revoked","too-slow","messages-lost","killed","stopping","internal-error"]}}}
        """);

    private static readonly Shape Message = Shape.Streamed("ChannelMessage", """
        {"type":"object","description":"The data of a `message` event","required":["channel","value","encoding"],"properties":{
          "channel":{"type":"string"},"channel_encoding":{"const":"base64"},
          "pattern":{"type":"string"},"pattern_encoding":{"const":"base64"},"shard":{"const":true},
          "value":{"type":"string"},"encoding":{"enum":["utf8","base64"]}}}
        """);

    private static readonly Shape Command = Shape.Streamed("MonitoredCommand", """
        {"type":"object","description":"The data of a `command` event","required":["time_us","database","client","command"],"properties":{
          "time_us":{"type":"integer"},"database":{"type":"integer"},"client":{"type":"string"},
          "command":{"type":"array","items":{"type":"string"}},
          "encoding":{"const":"base64","description":"Present if all strings in `command` are base64-encoded"}}}
        """);

    /// <summary><c>GET /v1/subscribe</c>.</summary>
    public static readonly CallDoc Subscribe = Of("Streams published messages", "message", Message) with
    {
        Parameters =
        [
            ParameterDoc.Query("channel", "Channels, as for `SUBSCRIBE`", Names),
            ParameterDoc.Query("pattern", "Patterns, as for `PSUBSCRIBE`", Names),
            ParameterDoc.Query("shard_channel", "Shard channels, as for `SSUBSCRIBE`", Names),
        ],
        Refusals = [501, 507],
    };

    /// <summary><c>GET /v1/monitor</c>.</summary>
    public static readonly CallDoc Monitor = Of("Streams the Redis commands of all clients", "command", Command);

    private static CallDoc Of(string summary, string name, Shape item) => new(summary)
    {
        Details = $"Sends the server-sent event `ready`, then `{name}` events, and `end` if the node closes the stream.",
        Answers = [new AnswerDoc(200, "The event stream", new ContentDoc("text/event-stream", Shape.Text) { Items = [Ready, item, End] })],
        Refusals = [501],
    };
}
