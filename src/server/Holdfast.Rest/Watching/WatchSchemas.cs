using Holdfast.Rest.KeyValue;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Watching;

/// <summary>The OpenAPI schemas of the event data that <see cref="EventText"/> writes.</summary>
internal static class WatchSchemas
{
    private const string CommonFields = """
        "revision":{"type":"integer"},"partition":{"type":"integer"},
        "transaction":{"type":"string","description":"An ID shared by all changes of one cross-partition transaction"}
        """;

    private const string KeyFields = CommonFields + """
        ,"key":{"type":"string"},"key_encoding":{"const":"base64"},"ttl":{"type":["integer","null"]}
        """;

    private const string Change = """
        {"type":"object","description":"The data of a `put`, `delete` or `expire` event",
         "required":["key","value","encoding","revision","partition","ttl"],"properties":{
          "value":{"type":["string","null"]},"encoding":{"enum":["utf8","base64",null]},"evicted":{"const":true},
        """ + KeyFields + "}}";

    private const string Step = """
        {"type":"object","required":["op"],"properties":{
          "op":{"enum":["insert","set","remove","put","take","clear","add","trim","deadline","persist","expire"]},
          "encoding":{"const":"base64","description":"Present if all names and values in this object are base64-encoded"},
          "index":{"type":"integer"},"count":{"type":"integer"},"field":{"type":"string"},"member":{"type":"string"},
          "value":{"type":"string"},"score":{"type":["number","string"]},"deadline_ms":{"type":"integer"},
          "part":{"enum":["entry","counters","group","consumer","pending","idempotency","produced"]},
          "id":{"type":"string"},"fields":{"type":"array","items":{"type":"string"}},
          "last_id":{"type":"string"},"max_deleted_id":{"type":"string"},"entries_added":{"type":"integer"},
          "group":{"type":"string"},"entries_read":{"type":["integer","null"]},
          "consumer":{"type":"string"},"seen_ms":{"type":"integer"},"delivered_ms":{"type":"integer"},"deliveries":{"type":"integer"},
          "active_ms":{"type":"integer"},"producer":{"type":"string"},"message":{"type":"string"},"duration_seconds":{"type":"integer"},
          "max_messages":{"type":"integer"},"added":{"type":"integer"},"duplicates":{"type":"integer"}}}
        """;

    private static readonly string Edit = $$"""
        {"type":"object","description":"The data of an `edit` event",
         "required":["key","type","done","revision","partition","ttl"],"properties":{
          "type":{"enum":[{{KeyDocs.CollectionTypes}}]},
          "more":{"const":true,"description":"Present if `done` lists only some of the command's changes"},
          "done":{"type":"array","items":
        """ + Step + "}," + KeyFields + "}}";

    private const string Flush = """
        {"type":"object","description":"The data of a `flush` event","required":["revision","partition"],"properties":{
        """ + CommonFields + "}}";

    private const string Gap = """
        {"type":"object","description":"The data of a `gap` event","required":["partition","from","to","reason"],"properties":{
          "partition":{"type":"integer"},"from":{"type":"integer"},"to":{"type":"integer"},"reason":{"enum":["history","epoch"]}}}
        """;

    private const string Progress = """{"type":"object","description":"The data of a `progress` event","maxProperties":0}""";

    /// <summary>One shape for each kind of event.</summary>
    public static IReadOnlyList<Shape> Events { get; } =
    [
        Shape.Streamed("WatchChange", Change),
        Shape.Streamed("WatchEdit", Edit),
        Shape.Streamed("WatchFlush", Flush),
        Shape.Streamed("WatchGap", Gap),
        Shape.Streamed("WatchProgress", Progress),
    ];
}
