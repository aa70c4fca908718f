using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>All users of the cluster as a node knows them at a moment. Immutable.</summary>
public sealed class UserDirectory
{
    private readonly Dictionary<string, User> _users;
    private readonly Dictionary<SecretHash, (User User, Secret Secret)> _secrets = [];

    /// <summary>The users of a version. The default one is there in any case.</summary>
    public UserDirectory(ulong version, IEnumerable<User> users, SessionKeys sessionKeys)
    {
        Version = version;
        SessionKeys = sessionKeys;
        _users = users.ToDictionary(user => user.Name, StringComparer.Ordinal);
        _users.TryAdd(User.DefaultName, User.Open);
        Default = _users[User.DefaultName];
        foreach (User user in _users.Values)
        {
            foreach (Secret secret in user.Secrets)
            {
                bool isOwn = _secrets.TryAdd(secret.Hash, (user, secret));
                Invariant.Require(isOwn, "a secret is that of one user");
                HasShortPasswords |= secret.SlowHash is not null;
            }
        }
    }

    /// <summary>The users of a cluster in which nobody has made any.</summary>
    public static UserDirectory Open { get; } = new(0, [], default);

    /// <summary>Stands in for the users while a node that requires a login doesn't have them yet. It admits nobody.</summary>
    public static UserDirectory Locked { get; } = new(0, [new User(User.DefaultName)], default) { IsProvisional = true };

    /// <summary>Stands in for the users while a node doesn't know whether its cluster has any. Clients may only read its status.</summary>
    public static UserDirectory StatusOnly { get; } = new(
        0,
        [UserWords.Apply(User.Open, ["resetkeys", "resetchannels", "nocommands", "+@connection", "-@dangerous", "+info"]).User!],
        default)
    {
        IsProvisional = true,
    };

    /// <summary>Whether it stands in for users that are not known yet. A refused client should retry.</summary>
    public bool IsProvisional { get; private init; }

    /// <summary>The stored rules that name a command that doesn't exist, each with its user's name.</summary>
    public IReadOnlyList<(string User, CommandRule Rule)> UnknownRules =>
        field ??= [.. from user in All from one in user.Permissions.All from rule in one.Commands.Unknown select (user.Name, rule)];

    /// <summary>Grows with each change; 0 until the first.</summary>
    public ulong Version { get; }

    /// <summary>Whether any secret has a slow hash.</summary>
    public bool HasShortPasswords { get; }

    /// <summary>What sessions of browsers are signed with.</summary>
    public SessionKeys SessionKeys { get; }

    /// <summary>Who connections are for until they log in.</summary>
    public User Default { get; }

    /// <summary>All users by name.</summary>
    public IEnumerable<User> All => _users.Values.OrderBy(user => user.Name, StringComparer.Ordinal);

    /// <summary>The user of a name; null when there is none.</summary>
    public User? Find(string name) => _users.GetValueOrDefault(name);

    /// <summary>The user of a secret, and the secret; null when it is nobody's.</summary>
    public (User User, Secret Secret)? Find(in SecretHash hash) => _secrets.TryGetValue(hash, out (User, Secret) found) ? found : null;
}
