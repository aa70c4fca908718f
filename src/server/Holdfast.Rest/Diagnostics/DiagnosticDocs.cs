using Holdfast.Rest.Backups;
using Holdfast.Rest.Json;
using Holdfast.Rest.Listing;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Describes the routes that analyze traffic and memory.</summary>
internal static class DiagnosticDocs
{
    private static readonly Shape OfMemory = Shape.Written(RestJson.Default.MemoryReportBody);

    /// <summary><c>GET /v1/traffic</c>.</summary>
    public static readonly CallDoc Traffic = new("Measures the rate and latency of the commands that this node receives")
    {
        Parameters = [Duration("1s")],
        Answers = [AnswerDoc.Json(200, "The commands, and hints about costly patterns", Shape.Written(RestJson.Default.TrafficBody))],
    };

    /// <summary><c>GET /v1/hotkeys</c>.</summary>
    public static readonly CallDoc HotKeys = new("Finds the keys for which this node receives the most commands")
    {
        Details = "Keys are tracked only while the request is open. The response names only keys that the user may read.",
        Parameters =
        [
            Duration("5s"),
            ParameterDoc.Number("limit", "Maximum number of keys (default: 20)", $"\"minimum\":1,\"maximum\":{TrafficCalls.MaxKeys}"),
        ],
        Answers = [AnswerDoc.Json(200, "The hot keys, and hints about costly patterns", Shape.Written(RestJson.Default.HotKeysBody))],
    };

    /// <summary><c>GET /v1/memory</c>.</summary>
    public static readonly CallDoc Memory = new("Analyzes the cluster's memory by prefix and type, and finds the largest keys")
    {
        Details = "The analysis covers the keys that the user may read, in all databases. Close the connection to stop it.",
        Parameters =
        [
            ParameterDoc.Query("sample", "About how many keys to measure (at least 1000, default: 100000), or `all`"),
            ParameterDoc.Flag("progress", "Sends an interim report every second, one per line. The last line is the result or an `error`"),
        ],
        Answers =
        [
            new AnswerDoc(200, "The report", ContentDoc.Json(OfMemory),
                new ContentDoc(ListingOutput.LinesType, Shape.Text) { Items = [OfMemory, BackupDocs.OfFailure] }),
        ],
        Refusals = Refusals.OfReads,
    };

    private static ParameterDoc Duration(string usual) =>
        ParameterDoc.Query("duration", $"How long to measure, from `100ms` to `60s` (default: `{usual}`)");
}
