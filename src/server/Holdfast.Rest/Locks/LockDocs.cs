using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Locks;

/// <summary>Describes the calls on locks.</summary>
internal static class LockDocs
{
    private static readonly ParameterDoc Token = ParameterDoc.Number("token",
        "The token returned when the lock was acquired") with { IsRequired = true };

    private static readonly ParameterDoc Ttl = ParameterDoc.Query("ttl",
        "Time until the lock expires unless renewed: an integer with `ms`, `s`, `m`, `h` or `d` (default: `30s`)");

    private static readonly AnswerDoc Held = AnswerDoc.Json(200, "The caller holds the lock",
        Shape.Written(RestJson.Default.HeldLockBody)) with { Headers = AnswerHeaders.OfKey[2..] };

    /// <summary><c>GET /v1/locks/{key}</c>.</summary>
    public static readonly CallDoc Show = new("Shows the holder of a lock")
    {
        Parameters = [Parameters.Key, Parameters.KeyEncoding, .. Parameters.OfRead],
        Answers = [AnswerDoc.Json(200, "The lock is held. `token` is null if the key contains an ordinary value instead of a lock",
            Shape.Written(RestJson.Default.LockBody)) with { Headers = AnswerHeaders.OfKey[2..] }],
        Refusals = [404, .. Refusals.OfReads],
    };

    /// <summary><c>POST /v1/locks/{key}</c>.</summary>
    public static readonly CallDoc Acquire = new("Acquires a lock")
    {
        Details = "Waiting clients get the lock in FIFO order. A retry with the same `Idempotency-Key` returns the same token while the "
            + "lock is held.",
        Parameters =
        [
            Parameters.Key, Parameters.KeyEncoding, Ttl,
            ParameterDoc.Query("wait", "How long to wait for the lock, such as `1m` (default: no wait)"),
            ParameterDoc.Query("owner", "A human-readable name for the holder"),
            .. Parameters.OfWrite,
        ],
        Answers = [Held],
        Refusals = [.. Refusals.OfWrites, 501],
    };

    /// <summary><c>PUT /v1/locks/{key}</c>.</summary>
    public static readonly CallDoc Renew = new("Renews a lock")
    {
        Parameters = [Parameters.Key, Parameters.KeyEncoding, Token, Ttl, Parameters.Timeout],
        Answers = [Held],
        Refusals = [.. Refusals.OfWrites, 501],
    };

    /// <summary><c>DELETE /v1/locks/{key}</c>.</summary>
    public static readonly CallDoc Release = new("Releases a lock")
    {
        Parameters = [Parameters.Key, Parameters.KeyEncoding, Token, Parameters.Timeout],
        Answers = [AnswerDoc.Json(200, "Whether the lock was held with the given token",
            Shape.Written(RestJson.Default.ReleasedLockBody)) with { Headers = AnswerHeaders.OfKey[2..] }],
        Refusals = [.. Refusals.OfWrites, 501],
    };
}
