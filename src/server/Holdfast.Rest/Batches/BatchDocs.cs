using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Batches;

/// <summary>Describes batches.</summary>
internal static class BatchDocs
{
    /// <summary><c>POST /v1/batch</c>.</summary>
    public static readonly CallDoc Batch = new("Executes several operations atomically")
    {
        Details = $"Each item in `ops` has an `op` ({BatchOperationKind.Names}) and a `key`. In an error response, "
            + "`index` identifies the operation that failed.",
        Parameters = Parameters.OfWrite,
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.BatchBody))],
        Answers =
        [
            AnswerDoc.Json(200, "Done", Shape.Streamed("BatchResult", """
                {"type":"object","required":["revision","results"],"properties":{
                  "revision":{"type":["integer","null"],
                    "description":"Revision of the last change; null if the batch changed nothing, or changed several partitions"},
                  "results":{"type":"array","items":{"type":"object","required":["op","key","revision"],"properties":{
                    "op":{"type":"string"},"key":{"type":"string"},"key_encoding":{"const":"base64"},"revision":{"type":["integer","null"]},
                    "created":{"type":"boolean"},"length":{"type":"integer"},"deleted":{"type":"integer"},
                    "value":{"type":["string","integer","null"]},"encoding":{"enum":["utf8","base64"]},"ttl":{"type":["integer","null"]}}}}}}
                """)) with { Headers = AnswerHeaders.OfKey[2..] },
        ],
        Refusals = Refusals.OfConditions,
    };
}
