using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>The users that belong to one space. The cluster's user list has them as <c>etcd:SPACE:NAME</c>.</summary>
public static class SpaceUsers
{
    /// <summary>The name of etcd's first user, and of the role that may do everything within its space.</summary>
    public const string Root = "root";

    /// <summary>What the names of a space's users start with. Key patterns name its keys with the same prefix.</summary>
    public static string PrefixOf(string keyspace) => $"etcd:{keyspace}:";

    /// <summary>A user's name within its space; null for a user of the whole cluster.</summary>
    public static string? OwnNameOf(User user) => user.Member is { } member ? user.Name[PrefixOf(member.Keyspace).Length..] : null;

    /// <summary>A space's user; null if it has none of this name. A user of the whole cluster is never returned.</summary>
    public static User? FindIn(this UserDirectory users, string keyspace, string name) =>
        users.Find(PrefixOf(keyspace) + name) is { Member: not null } user ? user : null;

    /// <summary>A space's users, ordered by name.</summary>
    public static IEnumerable<User> AllIn(this UserDirectory users, string keyspace) =>
        users.All.Where(user => user.Member?.Keyspace == keyspace);

    /// <summary>The user that a name means to a caller. In a private space, the space's own users come first.</summary>
    public static User? FindFor(this UserDirectory users, Caller caller, string name) =>
        caller.Keyspace is { } keyspace && users.AccessTo(keyspace).IsPrivate && users.FindIn(keyspace, name) is { } own ? own
        : users.Find(name) is { Member: null } user ? user
        : null;

    /// <summary>Whether a caller may act as a user. A space's user exists only for that space's clients, while it is private.</summary>
    internal static bool Admits(this UserDirectory users, Caller caller, User user) =>
        user.Member is not { } member || (member.Keyspace == caller.Keyspace && users.AccessTo(member.Keyspace).IsPrivate);

    /// <summary>Why a user's record can't be stored; null if it can.</summary>
    internal static string? FindProblem(User user) => user.Member switch
    {
        null => null,
        { Keyspace: null } or { Roles: null } => "the user's keyspace or roles are missing",
        var member when !SpaceName.TryParse(member.Keyspace, out _) || member.Roles.Any(string.IsNullOrEmpty)
            || !user.Name.StartsWith(PrefixOf(member.Keyspace), StringComparison.Ordinal) => "the user's keyspace or roles are malformed",
        var member when user.NeedsNoSecret || !user.Permissions.Words.SequenceEqual(Permissions.None.Words) =>
            $"a user of the etcd keyspace '{member.Keyspace}' can't have rules; give it roles with 'etcdctl user grant-role'",
        _ => null,
    };
}
