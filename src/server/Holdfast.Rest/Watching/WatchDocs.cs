using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Watching;

/// <summary>Describes watches.</summary>
internal static class WatchDocs
{
    /// <summary><c>GET /v1/watch</c>.</summary>
    public static readonly CallDoc Watch = new("Streams changes to keys")
    {
        Details = "Sends the server-sent events `put`, `delete`, `expire`, `edit`, `flush`, `gap` and `progress`. "
            + "The stream stays open until the connection closes.",
        Parameters =
        [
            ParameterDoc.Query("prefix", "Includes only keys with this prefix"),
            Parameters.KeyEncoding,
            ParameterDoc.Query("from", "Resumes after the event with this ID (default: only new changes)"),
            ParameterDoc.Flag("edits", "With `false`, omits changes inside collections and JSON documents (default: `true`)"),
            ParameterDoc.Header("Last-Event-ID", "The same as `from`; browsers send it when they reconnect"),
        ],
        Answers = [new AnswerDoc(200, "The event stream", new ContentDoc("text/event-stream", Shape.Text) { Items = WatchSchemas.Events })],
        Refusals = Refusals.OfReads,
    };
}
