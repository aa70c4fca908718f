using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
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
    public bool MayRead(ReadOnlySpan<byte> key) => ReadsAll || KeysAt(key).Allows(key, KeyAccess.Read);

    /// <summary>Sorted prefixes that don't overlap. Every stored key that the user may read begins with one of them.</summary>
    public List<byte[]> FindReadablePrefixes()
    {
        List<byte[]> all =
        [
            .. Enumerable.Range(0, KeyDatabase.Count).SelectMany(database => KeysAt(KeyDatabase.Prefix(database)).Readable)
                .Select(static pattern => pattern.Prefix.ToArray()).Where(static prefix => prefix.Length <= Limits.MaxKeyBytes),
        ];
        all.Sort(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        List<byte[]> prefixes = [];
        foreach (byte[] prefix in all)
        {
            if (prefixes.Count == 0 || !prefix.AsSpan().StartsWith(prefixes[^1]))
            {
                prefixes.Add(prefix);
            }
        }

        return prefixes;
    }

    /// <summary>Refuses the report if the login has ended or its rights have changed since the request began.</summary>
    public Problem? CheckRights() => (access.IsCurrent(login) ? login : access.Renew(login)) switch
    {
        null => Problem.Of(FaultCode.LoginRequired, "The login has expired or was revoked. Log in again."),
        { } current when !current.User.HasRightsOf(login.User) => Problem.Forbidden("The user's permissions changed during the request."),
        _ => null,
    };

    private KeyRights KeysAt(ReadOnlySpan<byte> key) => login.User.Permissions.At(login.User.Permissions.VisibleKeys, key);
}
