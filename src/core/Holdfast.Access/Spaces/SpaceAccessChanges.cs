using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>What a <see cref="SpaceAccessChange"/> does to the stored users, or why it is refused.</summary>
public sealed record SpaceAccessEffect
{
    /// <summary>The space's new settings, in which unchanged roles are the same instances; null if they stay.</summary>
    public SpaceAccess? Settings { get; init; }

    /// <summary>The user to store.</summary>
    public User? User { get; init; }

    /// <summary>The full name of the user to remove.</summary>
    public string? RemovedUser { get; init; }

    /// <summary>The refusal. Where etcd has the same one, the detail is etcd's text.</summary>
    public Fault? Fault { get; init; }
}

/// <summary>Applies the changes of etcd's Auth service. None of them can reach a user or a key outside its space.</summary>
public sealed class SpaceAccessChanges
{
    /// <summary>The text of the refusal for an unknown user.</summary>
    public const string UserNotFound = "user name not found";

    /// <summary>The text of the refusal for an unknown role.</summary>
    public const string RoleNotFound = "role name not found";

    /// <summary>The most characters in the name of a role, or of a user within its space.</summary>
    internal const int MaxNameLength = 256;

    private const int MaxRoles = 4096;
    private const int MaxRolesOfUser = 256;
    private const int MaxRoleBytes = 2 << 20;
    private const int PermissionOverheadBytes = 32;
    private const string PasswordName = "password";

    private readonly UserDirectory _users;
    private readonly SpaceAccess _settings;
    private readonly SpaceAccessChange _change;
    private readonly long _askedMs;

    private SpaceAccessChanges(UserDirectory users, string keyspace, SpaceAccessChange change, long askedMs) =>
        (_users, _settings, _change, _askedMs) = (users, users.AccessTo(keyspace), change, askedMs);

    private static SpaceAccessEffect InvalidManagement => Invalid("invalid auth management");

    private string UserName => _change.User ?? "";

    private string RoleName => _change.Role ?? "";

    private string FullName => SpaceUsers.PrefixOf(_settings.Keyspace) + UserName;

    private SpaceRole? Role => _settings.Roles.FirstOrDefault(role => role.Name == RoleName);

    /// <summary>The effect of a change of the kind <see cref="UserChangeKind.SpaceAccess"/>.</summary>
    public static SpaceAccessEffect Apply(UserDirectory users, UserChange change) =>
        change is { Name: not null, Space: { } wanted } && SpaceName.TryParse(change.Name, out _)
            ? new SpaceAccessChanges(users, change.Name, wanted, change.AskedMs).Apply()
            : Invalid("the request to change the access to a keyspace is malformed");

    private static SpaceAccessEffect Invalid(string detail) => new() { Fault = new(FaultCode.BadRequest, Outcome.NotApplied, detail) };

    private static SpaceAccessEffect Failed(string detail) => new() { Fault = new(FaultCode.ConditionFailed, Outcome.NotApplied, detail) };

    private static bool IsRoleName(string? name) => name is { Length: > 0 and <= MaxNameLength } && !name.Any(char.IsControl);

    private static bool IsValid(SpacePermission? permission) =>
        permission is { Key.IsEmpty: false, Access: KeyAccess.Read or KeyAccess.Write or KeyAccess.Both }
        && (permission.End.Span is [] or [0] || permission.Key.Span.SequenceCompareTo(permission.End.Span) < 0);

    private static bool HasSameKeys(SpacePermission a, SpacePermission b) =>
        a.Key.Span.SequenceEqual(b.Key.Span) && a.End.Span.SequenceEqual(b.End.Span);

    private static long BytesOf(SpaceRole role) =>
        role.Name.Length + role.Permissions.Sum(static one => (long)one.Key.Length + one.End.Length + PermissionOverheadBytes);

    private static SpaceAccessEffect Store(SpaceAccess settings) =>
        settings.Roles.Count > MaxRoles || settings.Roles.Sum(BytesOf) > MaxRoleBytes
            ? Invalid($"a keyspace can have at most {MaxRoles} roles, with {MaxRoleBytes >> 20} MiB of permissions in all")
            : new() { Settings = settings };

    private SpaceAccessEffect Apply() => _change.Action switch
    {
        SpaceAccessAction.MakePrivate => StoreIfManageable(_settings with { IsPrivate = true }),
        SpaceAccessAction.EnableAuth => EnableAuth(),
        SpaceAccessAction.MakeShared => Store(_settings with { IsPrivate = false }),
        SpaceAccessAction.AddUser => AddUser(),
        SpaceAccessAction.DeleteUser when _settings.IsPrivate && UserName == SpaceUsers.Root => InvalidManagement,
        SpaceAccessAction.DeleteUser => OnUser(static user => new() { RemovedUser = user.Name }),
        SpaceAccessAction.ChangePassword => OnUser(_ => WithPassword(UserChangeKind.Update, ["resetpass"], member: null)),
        SpaceAccessAction.GrantRole => OnUser(GrantRole),
        SpaceAccessAction.RevokeRole when _settings.IsPrivate && (UserName, RoleName) is (SpaceUsers.Root, SpaceUsers.Root) =>
            InvalidManagement,
        SpaceAccessAction.RevokeRole => OnUser(RevokeRole),
        SpaceAccessAction.AddRole => AddRole(),
        SpaceAccessAction.DeleteRole when _settings.IsPrivate && RoleName == SpaceUsers.Root => InvalidManagement,
        SpaceAccessAction.DeleteRole => OnRole(_ => StoreRole(null)),
        SpaceAccessAction.GrantPermission => GrantPermission(),
        SpaceAccessAction.RevokePermission => OnRole(RevokePermission),
        SpaceAccessAction.Restore => Restore(),
        _ => InvalidManagement,
    };

    // Anonymous clients can't create an administrator afterwards.
    private SpaceAccessEffect StoreIfManageable(SpaceAccess settings) =>
        !settings.IsPrivate || _settings.IsPrivate
        || _users.FindIn(settings.Keyspace, SpaceUsers.Root)?.Member!.Roles.Contains(SpaceUsers.Root) == true
        || _users.All.Any(user => !user.IsAnonymous && Administrators.Includes(user, _askedMs))
            ? Store(settings)
            : Invalid($"nobody could log in to manage the private etcd keyspace '{settings.Keyspace}'; "
                + "create an administrator first, with 'holdfast user add NAME --role admin'");

    private SpaceAccessEffect OnUser(Func<User, SpaceAccessEffect> change) =>
        _users.FindIn(_settings.Keyspace, UserName) is { } user ? change(user) : Failed(UserNotFound);

    private SpaceAccessEffect OnRole(Func<SpaceRole, SpaceAccessEffect> change) => Role is { } role ? change(role) : Failed(RoleNotFound);

    private SpaceAccessEffect EnableAuth() => _users.FindIn(_settings.Keyspace, SpaceUsers.Root) switch
    {
        null when !_settings.IsPrivate => Failed("root user does not exist"),
        { } root when !_settings.IsPrivate && !root.Member!.Roles.Contains(SpaceUsers.Root) => Failed("root user does not have root role"),
        _ => Store(_settings with { IsPrivate = true }),
    };

    // As in etcd, each user can log in with a certificate of its name.
    private SpaceAccessEffect AddUser() =>
        UserName.Length == 0 ? Invalid("user name is empty")
        : _users.Find(FullName) is not null ? Failed("user name already exists")
        : WithPassword(UserChangeKind.Add, ["on", "cert"], new SpaceMember(_settings.Keyspace, []));

    private SpaceAccessEffect WithPassword(UserChangeKind kind, string[] rules, SpaceMember? member)
    {
        (User? user, Fault? fault) = UserChanges.Apply(_users, new UserChange
        {
            Kind = kind,
            Name = FullName,
            Rules = rules,
            Member = member,
            AddSecrets = _change.PasswordHash is { } hash ? [new SecretRecord(PasswordName, hash, _askedMs)] : [],
            AskedMs = _askedMs,
        });
        return new() { User = user, Fault = fault };
    }

    private SpaceAccessEffect GrantRole(User user)
    {
        string[] roles = [.. user.Member!.Roles.Union([RoleName], StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        return Role is null && RoleName != SpaceUsers.Root ? Failed(RoleNotFound)
            : roles.Length > MaxRolesOfUser ? Invalid($"a user can have at most {MaxRolesOfUser} roles")
            : new() { User = user with { Member = user.Member with { Roles = roles } } };
    }

    private SpaceAccessEffect RevokeRole(User user) => user.Member!.Roles.Contains(RoleName)
        ? new() { User = user with { Member = user.Member with { Roles = [.. user.Member.Roles.Where(role => role != RoleName)] } } }
        : Failed("role is not granted to the user");

    private SpaceAccessEffect AddRole() =>
        RoleName.Length == 0 ? Invalid("role name is empty")
        : !IsRoleName(RoleName) ? Invalid($"a role name must have at most {MaxNameLength} characters, and no control characters")
        : Role is not null ? Failed("role name already exists")
        : StoreRole(new SpaceRole(RoleName, []));

    private SpaceAccessEffect GrantPermission() =>
        _change.Permission is not { } granted ? Invalid("permission not given")
        : !IsValid(granted) ? InvalidManagement
        : OnRole(role => StoreRole(role with
        {
            Permissions =
            [
                .. role.Permissions.Where(known => !HasSameKeys(known, granted)).Append(granted).OrderBy(
                    static one => one.Key, Comparer<ReadOnlyMemory<byte>>.Create(static (a, b) => a.Span.SequenceCompareTo(b.Span))),
            ],
        }));

    private SpaceAccessEffect RevokePermission(SpaceRole role) =>
        _change.Permission is { } revoked && role.Permissions.Any(known => HasSameKeys(known, revoked))
            ? StoreRole(role with { Permissions = [.. role.Permissions.Where(known => !HasSameKeys(known, revoked))] })
            : Failed("permission is not granted to the role");

    private SpaceAccessEffect StoreRole(SpaceRole? changed)
    {
        IEnumerable<SpaceRole> others = _settings.Roles.Where(role => role.Name != RoleName);
        return Store(_settings with { Roles = changed is null ? [.. others] : [.. others, changed] });
    }

    private SpaceAccessEffect Restore() =>
        _change.Restored is { Roles: { } roles } restored
        && roles.All(static role => role is { Permissions: not null } && IsRoleName(role.Name) && role.Permissions.All(IsValid))
            ? StoreIfManageable(restored with { Keyspace = _settings.Keyspace, IsPrivate = restored.IsPrivate || _settings.IsPrivate })
            : Invalid("the roles to restore are malformed");
}
