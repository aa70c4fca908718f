using Holdfast.Redis;
using Holdfast.Rest.Json;
using Holdfast.Rest.Listing;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.KeyValue;

/// <summary>Describes the calls on one key, and those that share their path.</summary>
internal static class KeyDocs
{
    /// <summary>The names of the visible types other than strings, as the items of a JSON array.</summary>
    public static readonly string CollectionTypes =
        string.Join(',', TypeTable.All.OfType<CollectionType>().Select(static type => $"\"{type.Name}\""));

    /// <summary>A pair as <see cref="PairJson"/> writes it.</summary>
    public static readonly string PairSchema = $$$$"""
        {"type":"object","required":["key","revision","ttl"],"properties":{
          "key":{"type":"string","description":"The key, as text or base64"},
          "key_encoding":{"const":"base64","description":"Present if the key is base64-encoded because it is not text"},
          "size":{"type":"integer","description":"With `preview`: the size of the complete value in bytes"},
          "value":{"type":"string","description":"The value, as text or base64; absent with `keys_only` or if `type` is present"},
          "encoding":{"enum":["utf8","base64"]},
          "type":{"enum":[{{{{CollectionTypes}}}}],"description":"Present in listings if the value is not a string"},
          "elements":{"type":"integer","description":"The number of elements or stream entries; absent for a JSON document"},
          "revision":{"type":"integer"},
          "ttl":{"type":["integer","null"],"description":"Milliseconds until the key expires; null if it never expires"}}}
        """;

    private static readonly ContentDoc Pair = ContentDoc.Json(Shape.Streamed("Pair", PairSchema));

    private static readonly AnswerDoc Unchanged = new(304, "The key's revision matches `If-None-Match`") { Headers = AnswerHeaders.OfKey };

    private static readonly AnswerDoc Part = new(206, "The byte range requested in `Range`",
        ContentDoc.Bytes) { Headers = [.. AnswerHeaders.OfKey, "Content-Range", "Holdfast-Ttl", "Holdfast-Staleness"] };

    private static readonly AnswerDoc Written = AnswerDoc.Json(200, "The existing value was replaced",
        Shape.Written(RestJson.Default.PutBody)) with { Headers = AnswerHeaders.OfKey };

    private static readonly AnswerDoc Appended = AnswerDoc.Json(200, "Appended", Shape.Written(RestJson.Default.AppendBody)) with { Headers = AnswerHeaders.OfKey };

    private static readonly ParameterDoc Value = ParameterDoc.Query("value", "The value, as an alternative to the request body");

    private static readonly ParameterDoc[] OfRead =
    [
        .. Parameters.OfRead, .. Parameters.Conditions,
        ParameterDoc.Header("Range", "The byte range of the value to return, such as `bytes=0-65535`"),
        ParameterDoc.Header("If-Range", "`Range` applies only if the value still has this `ETag`"),
    ];

    private static readonly ParameterDoc[] OfWrite = [.. Parameters.OfWrite, .. Parameters.Conditions];

    private static readonly AnswerDoc Found = new(200, "The value", ContentDoc.Bytes, Pair) { Headers = [.. AnswerHeaders.OfKey, "Holdfast-Ttl", "Holdfast-Staleness"] };

    private static readonly int[] NotRead = [404, 409, 412, 416, .. Refusals.OfReads];

    /// <summary><c>GET /v1/kv/{key}</c>.</summary>
    public static readonly CallDoc Get = new("Reads a value")
    {
        Details = "With `Accept: application/json`, the response is a JSON object with the key, its revision and its value.",
        Parameters = [Parameters.Key, Parameters.KeyEncoding, .. OfRead],
        Answers = [Found, Part, Unchanged],
        Refusals = NotRead,
    };

    /// <summary><c>PUT /v1/kv/{key}</c>.</summary>
    public static readonly CallDoc Put = new("Sets a key")
    {
        Parameters = [Parameters.Key, Parameters.KeyEncoding, Parameters.Ttl, .. OfWrite],
        Body = [ContentDoc.Bytes],
        NeedsBody = false,
        Answers = [AnswerDoc.Json(201, "The key was created",
            Shape.Written(RestJson.Default.PutBody)) with { Headers = AnswerHeaders.OfKey }, Written],
        Refusals = Refusals.OfConditions,
    };

    /// <summary><c>POST /put</c>.</summary>
    public static readonly CallDoc PutShort = Put with { Summary = "Sets a key (short form)", Parameters = [Parameters.Key with { IsRequired = true }, Parameters.KeyEncoding, Value, Parameters.Ttl, .. OfWrite] };

    /// <summary><c>POST /append</c>.</summary>
    public static readonly CallDoc AppendShort = new("Appends to a value (short form)")
    {
        Parameters = [Parameters.Key with { IsRequired = true }, Parameters.KeyEncoding, Value, .. Parameters.OfWrite],
        Body = [ContentDoc.Bytes],
        NeedsBody = false,
        Answers = [Appended],
        Refusals = Refusals.OfConditions,
    };

    /// <summary><c>POST /v1/kv/{key}</c>.</summary>
    public static readonly CallDoc Post = new("Appends to a value or increments a number")
    {
        Parameters =
        [
            Parameters.Key, Parameters.KeyEncoding,
            ParameterDoc.Query("op", "The operation", """{"type":"string","enum":["append","increment"]}""") with { IsRequired = true },
            ParameterDoc.Number("by", "The amount that `increment` adds (default: 1)", "\"format\":\"int64\""),
            .. Parameters.OfWrite,
        ],
        Body = [ContentDoc.Bytes],
        NeedsBody = false,
        Answers = [new AnswerDoc(200, "Done", Appended.Content[0], ContentDoc.Json(Shape.Written(RestJson.Default.IncrementBody))) { Headers = AnswerHeaders.OfKey }],
        Refusals = Refusals.OfConditions,
    };

    /// <summary><c>DELETE /v1/kv/{key}</c>.</summary>
    public static readonly CallDoc Delete = new("Deletes a key")
    {
        Parameters = [Parameters.Key, Parameters.KeyEncoding, .. OfWrite],
        Answers = [AnswerDoc.Json(200, "Whether the key existed",
            Shape.Written(RestJson.Default.DeleteBody)) with { Headers = AnswerHeaders.OfKey[2..] }],
        Refusals = [.. Refusals.OfWrites, 412],
    };

    /// <summary><c>DELETE /v1/kv</c>.</summary>
    public static readonly CallDoc DeleteMany = new("Deletes one key, all keys with a prefix, or all keys")
    {
        Parameters =
        [
            ParameterDoc.Query("prefix",
                "Deletes the keys with this prefix"), ParameterDoc.Flag("all", "Deletes all keys"), .. Delete.Parameters,
        ],
        Answers = [new AnswerDoc(200, "The number of deleted keys",
            Delete.Answers[0].Content[0], ContentDoc.Json(Shape.Written(RestJson.Default.ClearBody))) { Headers = AnswerHeaders.OfKey[2..] }],
        Refusals = Delete.Refusals,
    };

    /// <summary><c>GET /v1/kv</c>.</summary>
    public static readonly CallDoc GetMany = new("Lists keys, counts keys, or reads one key")
    {
        Details = "Keys are sorted by unsigned byte value. With `Accept: application/x-ndjson`, each key is one line. "
            + "Use `count` to count keys, or `key` to read one value.",
        Parameters = [Parameters.Key, .. ListingDocs.Parameters, .. OfRead],
        Answers =
        [
            new AnswerDoc(200, "A list of keys and values, a count, or one value, depending on the parameters",
                ListingDocs.Document, ListingDocs.Count, Pair, ListingDocs.Lines, ContentDoc.Bytes) { Headers = Found.Headers },
            Part, Unchanged,
        ],
        Refusals = [.. NotRead, 410],
    };
}
