using Holdfast.Rest.Json;
using Holdfast.Rest.Listing;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.KeyValue;

/// <summary>Describes the calls on one key, and those that share their path.</summary>
internal static class KeyDocs
{
    /// <summary>A pair as <see cref="PairJson"/> writes it.</summary>
    public const string PairSchema = """
        {"type":"object","required":["key","revision","ttl"],"properties":{
          "key":{"type":"string","description":"The key, or its base64"},
          "key_encoding":{"const":"base64","description":"There when the key is no text"},
          "size":{"type":"integer","description":"With `preview`: the bytes of the whole value"},
          "value":{"type":"string","description":"The value, or its base64; not there with `keys_only`, or where there is a `type`"},
          "encoding":{"enum":["utf8","base64"]},
          "type":{"enum":["list","set","zset","hash","stream"],"description":"In listings, where the key holds no string"},
          "elements":{"type":"integer","description":"How many elements that has; of a stream, entries"},
          "revision":{"type":"integer"},
          "ttl":{"type":["integer","null"],"description":"The milliseconds until the key expires; null: it never does"}}}
        """;

    private static readonly ContentDoc Pair = ContentDoc.Json(Shape.Streamed("Pair", PairSchema));

    private static readonly AnswerDoc Unchanged = new(304, "`If-None-Match` has the key's revision") { Headers = AnswerHeaders.OfKey };

    private static readonly AnswerDoc Part = new(206, "The part that `Range` asks for", ContentDoc.Bytes) { Headers = [.. AnswerHeaders.OfKey, "Content-Range", "Holdfast-Ttl", "Holdfast-Staleness"] };

    private static readonly AnswerDoc Written = AnswerDoc.Json(200, "The key had a value, which is replaced", Shape.Written(RestJson.Default.PutBody)) with { Headers = AnswerHeaders.OfKey };

    private static readonly AnswerDoc Appended = AnswerDoc.Json(200, "Appended", Shape.Written(RestJson.Default.AppendBody)) with { Headers = AnswerHeaders.OfKey };

    private static readonly ParameterDoc Value = ParameterDoc.Query("value", "The value, instead of a body");

    private static readonly ParameterDoc[] OfRead =
    [
        .. Parameters.OfRead, .. Parameters.Conditions,
        ParameterDoc.Header("Range", "The part of the value to answer with, such as `bytes=0-65535`"),
        ParameterDoc.Header("If-Range", "The `ETag` that the value must still have for that"),
    ];

    private static readonly ParameterDoc[] OfWrite = [.. Parameters.OfWrite, .. Parameters.Conditions];

    private static readonly AnswerDoc Found = new(200, "The value", ContentDoc.Bytes, Pair) { Headers = [.. AnswerHeaders.OfKey, "Holdfast-Ttl", "Holdfast-Staleness"] };

    private static readonly int[] NotRead = [404, 409, 412, 416, .. Refusals.OfReads];

    /// <summary><c>GET /v1/kv/{key}</c>.</summary>
    public static readonly CallDoc Get = new("Reads a value")
    {
        Details = "With `Accept: application/json` the answer is a document with the key, its revision and the value.",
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
        Answers = [AnswerDoc.Json(201, "The key is new", Shape.Written(RestJson.Default.PutBody)) with { Headers = AnswerHeaders.OfKey }, Written],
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
    public static readonly CallDoc Post = new("Appends to a value, or adds to a number")
    {
        Parameters =
        [
            Parameters.Key, Parameters.KeyEncoding,
            ParameterDoc.Query("op", "What to do", """{"type":"string","enum":["append","increment"]}""") with { IsRequired = true },
            ParameterDoc.Number("by", "What `increment` adds; 1 without it", "\"format\":\"int64\""),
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
        Answers = [AnswerDoc.Json(200, "Whether there was one", Shape.Written(RestJson.Default.DeleteBody)) with { Headers = AnswerHeaders.OfKey[2..] }],
        Refusals = [.. Refusals.OfWrites, 412],
    };

    /// <summary><c>DELETE /v1/kv</c>.</summary>
    public static readonly CallDoc DeleteMany = new("Deletes the keys with a prefix, all keys, or one")
    {
        Parameters =
        [
            ParameterDoc.Query("prefix", "Deletes the keys that begin with it"), ParameterDoc.Flag("all", "Deletes all keys"), .. Delete.Parameters,
        ],
        Answers = [new AnswerDoc(200, "How many there were", Delete.Answers[0].Content[0], ContentDoc.Json(Shape.Written(RestJson.Default.ClearBody))) { Headers = AnswerHeaders.OfKey[2..] }],
        Refusals = Delete.Refusals,
    };

    /// <summary><c>GET /v1/kv</c>.</summary>
    public static readonly CallDoc GetMany = new("Lists or counts keys, or reads one")
    {
        Details = "Pairs come in the order of unsigned bytes. With `Accept: application/x-ndjson` each is a line. `count` counts instead, and `key` reads one value.",
        Parameters = [Parameters.Key, .. ListingDocs.Parameters, .. OfRead],
        Answers =
        [
            new AnswerDoc(200, "The pairs, their number, or the value", ListingDocs.Document, ListingDocs.Count, Pair, ListingDocs.Lines, ContentDoc.Bytes) { Headers = Found.Headers },
            Part, Unchanged,
        ],
        Refusals = [.. NotRead, 410],
    };
}
