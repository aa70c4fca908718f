using Holdfast.Rest.Routing;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Calls;

/// <summary>Which calls take so little time that the thread of their connection's event loop may run them.</summary>
internal static class BriefCalls
{
    /// <summary>The longest body and the longest reply that the loop's thread handles, in bytes.</summary>
    public const int MaxBytes = 16 * 1024;

    /// <summary>Whether a call is one. A body in chunks or with a coding may turn out to have any length.</summary>
    public static bool Includes(Verb? verb, HttpRequest request) =>
        verb is { IsBrief: true } && request.ContentLength is null or <= MaxBytes && request.Headers is { TransferEncoding.Count: 0, ContentEncoding.Count: 0 };
}
