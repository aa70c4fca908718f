using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Calls;

/// <summary>
/// Reads what a call says besides its target and body: how long it may take, and how long a key is to live.
/// </summary>
internal static class CallOptions
{
    /// <summary>The largest revision: JSON numbers are exact up to it.</summary>
    public const ulong MaxRevision = (1UL << 53) - 1;

    private const long MaxTimeoutMs = 24 * 3_600_000;

    /// <summary>The client's deadline from <c>Holdfast-Timeout</c>; zero, the default of the protocol, without one.</summary>
    public static Problem? ReadTimeout(RestCall call, out uint timeoutMs)
    {
        timeoutMs = 0;
        string? text = call.Http.Request.Headers["Holdfast-Timeout"];
        bool valid = text is null || (Durations.TryRead(text, out long read) && read is > 0 and <= MaxTimeoutMs && (timeoutMs = (uint)read) > 0);
        return valid
            ? null
            : Problem.Of(FaultCode.BadRequest,
                "Holdfast-Timeout must be a positive integer with a unit ('ms', 's', 'm' or 'h'), such as 2s. The maximum is one day.");
    }

    /// <summary>When a written key expires, from <c>?ttl=</c>: never without one.</summary>
    public static Problem? ReadTimeToLive(RestCall call, out Expiry expiry)
    {
        expiry = Expiry.Never;
        if (call.Query.Text("ttl") is not { } text)
        {
            return null;
        }

        bool valid = Durations.TryRead(text, out long milliseconds) && milliseconds > 0;
        expiry = valid ? Expiry.After(milliseconds) : Expiry.Never;
        return valid ? null : Problem.InvalidTimeToLive(
            "'ttl' must be a positive integer with a unit ('ms', 's', 'm', 'h' or 'd'), such as 30s. The maximum is 100 years.");
    }

    /// <summary>Refuses a condition in the headers of a call on many keys, which could not say whose it is.</summary>
    public static Problem? RefuseCondition(RestCall call) =>
        call.Http.Request.Headers.ContainsKey("If-Match") || call.Http.Request.Headers.ContainsKey("If-None-Match")
            ? Problem.Of(FaultCode.BadRequest, "If-Match and If-None-Match are not supported for requests on multiple keys.")
            : null;
}
