using Holdfast.Api;
using Holdfast.Rest.Json;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Listing;

/// <summary>Describes listings and counts.</summary>
internal static class ListingDocs
{
    private const string ItemSchema = """{"anyOf":[""" + KeyDocs.PairSchema + """
        ,{"type":"object","description":"With `delimiter`: all keys that begin with a prefix","required":["prefix"],"properties":{
            "prefix":{"type":"string"},"prefix_encoding":{"const":"base64"}}}]}
        """;

    /// <summary>A listing as one document.</summary>
    public static readonly ContentDoc Document = ContentDoc.Json(Shape.Streamed("Listing", """
        {"type":"object","required":["items","next"],"properties":{
          "next":{"type":["string","null"],"description":"The value for `after` of the next page; null at the end"},
          "items":{"type":"array","items":
        """ + ItemSchema + "}}}"));

    /// <summary>A listing as lines.</summary>
    public static readonly ContentDoc Lines = new(ListingOutput.LinesType, Shape.Text);

    /// <summary>How many keys there are.</summary>
    public static readonly ContentDoc Count = ContentDoc.Json(Shape.Written(RestJson.Default.CountBody));

    /// <summary>What a listing or count takes.</summary>
    public static readonly ParameterDoc[] Parameters =
    [
        OpenApi.Parameters.KeyEncoding,
        ParameterDoc.Query("prefix", "What the keys begin with"),
        ParameterDoc.Query("start", "The first key"),
        ParameterDoc.Query("end", "The first key after the last one"),
        ParameterDoc.Query("after", "Goes on after this key: `next` of the page before"),
        ParameterDoc.Query(Folders.Parameter, "Keys that are alike up to it are one item; may be given several times", """{"type":"array","items":{"type":"string"}}"""),
        ParameterDoc.Number("limit", "The most items"),
        ParameterDoc.Flag("keys_only", "Leaves the values out"),
        ParameterDoc.Number("preview", "Shows only so many bytes of each value, and its size", $"\"minimum\":1,\"maximum\":{Limits.MaxPreviewBytes}"),
        ParameterDoc.Query("type", "Only keys that hold this", """{"enum":["string","list","set","zset","hash","stream"]}"""),
        ParameterDoc.Flag("snapshot", "Shows all pairs as they were at one moment"),
        ParameterDoc.Number(CountCalls.Parameter, "Counts the keys instead, up to so many"),
    ];
}
