using Holdfast.Rest.Target;

namespace Holdfast.Rest.OpenApi;

/// <summary>The parameters that several calls have.</summary>
internal static class Parameters
{
    /// <summary>The deadline.</summary>
    public static readonly ParameterDoc Timeout = ParameterDoc.Header("Holdfast-Timeout", "Request timeout, such as `2s` (default: `5s`)");

    /// <summary>The name of a write.</summary>
    public static readonly ParameterDoc IdempotencyKey = ParameterDoc.Header(
        "Idempotency-Key", "An ID for the request, of 1 to 255 visible ASCII characters. If the request is retried with the same ID, "
            + "it takes effect only once and returns the same response");

    /// <summary>The time to live.</summary>
    public static readonly ParameterDoc Ttl = ParameterDoc.Query("ttl",
        "Time until the key expires: an integer with `ms`, `s`, `m`, `h` or `d`, such as `30s` (default: never)");

    /// <summary>How keys are given.</summary>
    public static readonly ParameterDoc KeyEncoding = ParameterDoc.Query(
        QueryParameters.KeyEncoding, "With `base64`, keys in the path and query are base64-encoded",
            """{"type":"string","enum":["utf8","base64"]}""");

    /// <summary>A key that does not stand in the path.</summary>
    public static readonly ParameterDoc Key = ParameterDoc.Query("key", "The key, percent-encoded");

    /// <summary>Shows what would be done.</summary>
    public static readonly ParameterDoc DryRun = ParameterDoc.Flag("dry_run", "Shows the effect of the request without applying it");

    /// <summary>The conditions of headers.</summary>
    public static readonly ParameterDoc[] Conditions =
    [
        ParameterDoc.Header("If-Match",
            "The key must have one of these revisions. Put each revision in quotes. With `*`, the key must exist"),
        ParameterDoc.Header("If-None-Match",
            "The key must not have any of these revisions. Put each revision in quotes. With `*`, the key must not exist"),
    ];

    /// <summary>How fresh a read is.</summary>
    public static readonly ParameterDoc[] Consistency =
    [
        ParameterDoc.Query("consistency", "With `stale`, any replica serves the read without contacting the leader",
            """{"type":"string","enum":["linearizable","stale"]}"""),
        ParameterDoc.Query("max_staleness", "Maximum staleness of a read with `consistency=stale`, such as `500ms`"),
        ParameterDoc.Query("read_from", "With `replica`, any replica can serve the read, and the read is still linearizable",
            """{"type":"string","enum":["leader","replica"]}"""),
    ];

    /// <summary>What any write has.</summary>
    public static readonly ParameterDoc[] OfWrite = [Timeout, IdempotencyKey];

    /// <summary>What any read has.</summary>
    public static readonly ParameterDoc[] OfRead = [.. Consistency, Timeout];
}
