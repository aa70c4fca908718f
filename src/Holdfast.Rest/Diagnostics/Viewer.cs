using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.Diagnostics;

/// <summary>The user who gets a report, and what the report may reveal. Thread-safe.</summary>
internal sealed class Viewer(Login login, AccessControl access)
{
    /// <summary>Whether the user may read every key.</summary>
    public bool ReadsAll { get; } = KeyNames.MaySeePrefix(login.User, []);

    /// <summary>Whether the user may see the addresses of other clients.</summary>
    public bool SeesClients { get; } = Right.Clients.IsOf(login.User);

    /// <summary>Whether the user may read a stored key.</summary>
    public bool MayRead(ReadOnlySpan<byte> key) => ReadsAll || login.User.MayUseStoredKey(key, KeyAccess.Read);

    /// <summary>Refuses the report if the login has ended or its rights have changed since the request began.</summary>
    public Problem? CheckRights() => (access.IsCurrent(login) ? login : access.Renew(login)) switch
    {
        null => Problem.Of(FaultCode.LoginRequired, "The login has expired or was revoked. Log in again."),
        { } current when !current.User.HasRightsOf(login.User) => Problem.Forbidden("The user's permissions changed during the request."),
        _ => null,
    };
}
