using Holdfast.Api;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Whether what a request says of time goes together.</summary>
internal static class ExpiryCheck
{
    private const RequestFlags DeadlineConditions =
        RequestFlags.IfExpiring | RequestFlags.IfLasting | RequestFlags.IfLater | RequestFlags.IfEarlier;

    /// <summary>Why the request is refused; null when it is not.</summary>
    public static string? Refuse(in Request request)
    {
        RequestFlags conditions = request.Flags & DeadlineConditions;
        if (request.Operation != Operation.Expire)
        {
            return request.Expiry.Kind != ExpiryKind.Never && request.Operation != Operation.Put
                ? "only a put or an expire operation can set an expiry time"
                : null;
        }

        return request.Expiry.Kind == ExpiryKind.Keep ? "an expire operation must set or remove the expiry time"
            : request.Expiry.Kind == ExpiryKind.Never && conditions != RequestFlags.None
                ? "a request that removes an expiry time can't have expiry conditions"
            : !GoTogether(conditions) ? "the expiry conditions are mutually exclusive"
            : null;
    }

    private static bool GoTogether(RequestFlags conditions) => conditions
        is RequestFlags.None
        or RequestFlags.IfLasting
        or RequestFlags.IfExpiring
        or RequestFlags.IfLater
        or RequestFlags.IfEarlier
        or (RequestFlags.IfExpiring | RequestFlags.IfLater)
        or (RequestFlags.IfExpiring | RequestFlags.IfEarlier);
}
