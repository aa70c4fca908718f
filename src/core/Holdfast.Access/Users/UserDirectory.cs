using System.Collections.Immutable;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>All users of the cluster as a node knows them at a moment. Immutable.</summary>
public sealed class UserDirectory
{
    // Versions share these trees, so a change costs as much as the users that it changes.
    private readonly ImmutableSortedDictionary<string, User> _users =
        ImmutableSortedDictionary.Create<string, User>(StringComparer.Ordinal);

    private readonly ImmutableDictionary<SecretHash, ImmutableList<(User User, Secret Secret)>> _secrets = [];
    private readonly ImmutableSortedSet<string> _withUnknownRules = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private readonly int _shortPasswords;

    /// <summary>The users of a version. The default one is there in any case.</summary>
    public UserDirectory(ulong version, IEnumerable<User> users, SessionKeys sessionKeys, IEnumerable<SpaceAccess>? spaces = null)
        : this(earlier: null, version, removed: [], users, sessionKeys, spaces ?? [])
    {
    }

    /// <summary>The users of an earlier version, without the removed ones, and then with the added ones.</summary>
    public UserDirectory(
        UserDirectory? earlier, ulong version, IEnumerable<string> removed, IEnumerable<User> added, SessionKeys sessionKeys,
        IEnumerable<SpaceAccess> spaces)
    {
        Current = new(version, spaces.ToDictionary(space => space.Keyspace, StringComparer.Ordinal));
        SessionKeys = sessionKeys;
        if (earlier is not null)
        {
            (_users, _secrets, _shortPasswords) = (earlier._users, earlier._secrets, earlier._shortPasswords);
            _withUnknownRules = earlier._withUnknownRules;
        }

        foreach (string name in removed)
        {
            foreach (Secret secret in _users[name].Secrets)
            {
                ImmutableList<(User, Secret)> others = [.. HoldersOf(secret.Hash).Where(holder => holder.User.Name != name)];
                _secrets = others.IsEmpty ? _secrets.Remove(secret.Hash) : _secrets.SetItem(secret.Hash, others);
                _shortPasswords -= secret.SlowHash is null ? 0 : 1;
            }

            (_users, _withUnknownRules) = (_users.Remove(name), _withUnknownRules.Remove(name));
        }

        foreach (User user in added)
        {
            _users = _users.Remove(user.Name).Add(user.Name, user);
            _withUnknownRules = UnknownRulesOf(user).Any() ? _withUnknownRules.Add(user.Name) : _withUnknownRules;
            foreach (Secret secret in user.Secrets)
            {
                _secrets = _secrets.SetItem(secret.Hash, _secrets.GetValueOrDefault(secret.Hash, []).Add((user, secret)));
                _shortPasswords += secret.SlowHash is null ? 0 : 1;
            }
        }

        Default = Find(User.DefaultName) ?? User.Open;
        _users = _users.ContainsKey(User.DefaultName) ? _users : _users.Add(User.DefaultName, Default);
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
        field ??= [.. from name in _withUnknownRules from rule in UnknownRulesOf(_users[name]) select (name, rule)];

    /// <summary>Grows with each change; 0 until the first.</summary>
    public ulong Version => Current.Number;

    /// <summary>Whether any secret has a slow hash.</summary>
    public bool HasShortPasswords => _shortPasswords > 0;

    /// <summary>Whether any space is private.</summary>
    public bool HasPrivateSpace => Current.HasPrivateSpace;

    /// <summary>What sessions of browsers are signed with.</summary>
    public SessionKeys SessionKeys { get; }

    /// <summary>Who connections are for until they log in.</summary>
    public User Default { get; }

    /// <summary>All users by name.</summary>
    public IEnumerable<User> All => _users.Values;

    /// <summary>The number of users.</summary>
    public int Count => _users.Count;

    /// <summary>For each secret that several users have, their names.</summary>
    public IEnumerable<IEnumerable<string>> SharingUsers =>
        from holders in _secrets.Values
        where holders.Count > 1
        select holders.Select(static holder => holder.User.Name).Order(StringComparer.Ordinal).AsEnumerable();

    /// <summary>The settings of the spaces whose access was ever changed, by name.</summary>
    public IEnumerable<SpaceAccess> Spaces => Current.Spaces.OrderBy(space => space.Keyspace, StringComparer.Ordinal);

    internal DirectoryVersion Current { get; }

    /// <summary>The access settings of a space.</summary>
    public SpaceAccess AccessTo(string keyspace) => Current.AccessTo(keyspace);

    /// <summary>The user of a name; null when there is none.</summary>
    public User? Find(string name) => _users.GetValueOrDefault(name);

    /// <summary>The users that have a secret, each with its record of it.</summary>
    public IReadOnlyList<(User User, Secret Secret)> HoldersOf(in SecretHash hash) => _secrets.GetValueOrDefault(hash, []);

    private static IEnumerable<CommandRule> UnknownRulesOf(User user) =>
        user.Permissions.All.SelectMany(static selector => selector.Commands.Unknown);
}
