using Holdfast.Api;
using Holdfast.Rest.Json;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Listing;

/// <summary>Describes listings and counts.</summary>
internal static class ListingDocs
{
    private static readonly string ItemSchema = """{"anyOf":[""" + KeyDocs.PairSchema + """
        ,{"type":"object","description":"With `delimiter`: a group of keys that share a prefix","required":["prefix"],"properties":{
            "prefix":{"type":"string"},"prefix_encoding":{"const":"base64"}}}]}
        """;

    /// <summary>A listing as one document.</summary>
    public static readonly ContentDoc Document = ContentDoc.Json(Shape.Streamed("Listing", """
        {"type":"object","required":["items","next"],"properties":{
          "next":{"type":["string","null"],"description":"Pass this as `after` to get the next page; null on the last page"},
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
        ParameterDoc.Query("prefix", "Includes only keys with this prefix"),
        ParameterDoc.Query("start", "The start of the key range (inclusive)"),
        ParameterDoc.Query("end", "The end of the key range (exclusive)"),
        ParameterDoc.Query("after", "Continues after this key; pass `next` from the previous page"),
        ParameterDoc.Query(Folders.Parameter,
            "Groups keys like folders: with `/`, the keys `a/1` and `a/2` are returned as one item, `a/`. "
            + "Repeat the parameter to use several delimiters",
            """{"type":"array","items":{"type":"string"}}"""),
        ParameterDoc.Number("limit", "Maximum number of items"),
        ParameterDoc.Flag("keys_only", "Omits the values"),
        ParameterDoc.Number("preview", "Returns only this many bytes of each value, plus its full size",
            $"\"minimum\":1,\"maximum\":{Limits.MaxPreviewBytes}"),
        ParameterDoc.Query("type", "Includes only keys of this type", $$"""{"enum":["string",{{KeyDocs.CollectionTypes}}]}"""),
        ParameterDoc.Flag("snapshot", "Reads all keys from one consistent snapshot"),
        ParameterDoc.Number(CountCalls.Parameter, "Counts the keys instead of listing them, and stops counting at this number"),
    ];
}
