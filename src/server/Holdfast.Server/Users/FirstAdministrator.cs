using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Server.Users;

/// <summary>
/// What HOLDFAST_ADMIN_SECRET means: this node serves no client without a login, and a cluster that nobody has secured gets the user
/// 'admin'. Each step follows from the stored users alone, so any node can finish what an interrupted start began. Thread-safe.
/// </summary>
internal sealed class FirstAdministrator(string secret)
{
    /// <summary>The user's name.</summary>
    public const string Name = "admin";

    private readonly SecretHash _hash = SecretText.Hash(secret);
    private volatile Restricted? _restricted;

    /// <summary>Whether the secret belongs to one of the stored users.</summary>
    public bool IsStoredIn(UserDirectory users) => users.HoldersOf(_hash).Count > 0;

    /// <summary>The users that this node goes by: the stored ones, without anonymous access.</summary>
    public UserDirectory Restrict(UserDirectory stored)
    {
        if (stored.Default.IsProtected)
        {
            return stored;
        }

        if (stored.Version == 0)
        {
            return UserDirectory.Locked;
        }

        // Logins stay valid for as long as they see the same instance.
        if (_restricted is not { } known || known.Stored != stored)
        {
            IEnumerable<User> users = stored.All.Select(static user => user.IsProtected ? user : user with { IsOn = false });
            _restricted = known = new Restricted(stored, new UserDirectory(stored.Version, users, stored.SessionKeys, stored.Spaces));
        }

        return known.Users;
    }

    /// <summary>The next change that secures the cluster; null if there is none to make.</summary>
    public UserChange? NextChange(UserDirectory users, long unixMs)
    {
        // Once the default user has been changed, an operator is in charge: a removed 'admin' must not come back.
        bool hasOnlyLoggedOut = users.Default is { EndedSessions.Count: > 0, SessionsFromMs: 0 } && users.Default.HasRightsOf(User.Open);
        if (!ReferenceEquals(users.Default, User.Open) && !hasOnlyLoggedOut)
        {
            return null;
        }

        // A new node's copy may be outdated, so a change holds only for the version that it was planned for.
        if (users.Find(Name) is null && !IsStoredIn(users))
        {
            return ResetFile.AdministratorOf(Name, secret) with { IfVersion = users.Version };
        }

        return Administrators.RefuseLoss(users, [User.DefaultName], unixMs) is null
            ? new UserChange { Kind = UserChangeKind.Set, Name = User.DefaultName, Rules = ["off"], IfVersion = users.Version }
            : null;
    }

    private sealed record Restricted(UserDirectory Stored, UserDirectory Users);
}
