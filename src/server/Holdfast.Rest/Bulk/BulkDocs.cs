using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Bulk;

/// <summary>Describes the short forms for many keys.</summary>
internal static class BulkDocs
{
    private const string DataSchema = """{"type":"object","required":["encoding","data"],"properties":{"encoding":{"type":["string","null"]},"data":{"type":"string"}}}""";

    private static readonly ParameterDoc[] OfRead = [.. Parameters.OfRead, ParameterDoc.Flag("atomic",
        "Reads all keys from one consistent snapshot")];

    private static readonly AnswerDoc Stored = AnswerDoc.Json(200, "All keys were stored", Shape.Streamed("StoredPairs", """
        {"type":"object","required":["keys_added","keys_failed"],"properties":{"keys_added":{"type":"integer"},"keys_failed":{"type":"array","items":
          {"type":"object","required":["key","code","outcome"],"properties":{"code":{"type":"string"},"outcome":{"enum":["not-applied","unknown"]},"key":
        """ + DataSchema + "}}}}}"));

    /// <summary><c>POST /set</c>.</summary>
    public static readonly CallDoc Set = new("Sets several keys, atomically within each partition")
    {
        Parameters = Parameters.OfWrite,
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.BoundedCollectionPairBody))],
        Answers = [Stored, Stored with { Status = 206, What = "Only some keys were stored; `keys_failed` lists the others" }],
        Refusals = Refusals.OfConditions,
    };

    /// <summary><c>POST /fetch</c>.</summary>
    public static readonly CallDoc Fetch =
        Read("Reads the values of several keys", "FetchedPairs", """{"anyOf":[{"type":"null"},""" + DataSchema + "]}");

    /// <summary><c>POST /query</c>.</summary>
    public static readonly CallDoc Query = Read("Checks whether several keys exist", "FoundKeys", """{"type":"boolean"}""");

    private static CallDoc Read(string summary, string name, string value) => new(summary)
    {
        Parameters = OfRead,
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.BoundedCollectionDataBody))],
        Answers =
        [
            AnswerDoc.Json(200, "One result per key, in request order", Shape.Streamed(
                name, """{"type":"array","items":{"type":"object","required":["key","value"],"properties":{"key":""" + DataSchema + ",\"value\":" + value + "}}}")),
        ],
        Refusals = [.. Refusals.OfReads, .. Refusals.OfBodies],
    };
}
