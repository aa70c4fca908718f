using System.Text.Json.Serialization;

namespace Holdfast.Api;

/// <summary>The access settings of a space, which are stored with the cluster's users.</summary>
/// <param name="Keyspace">The name of the space.</param>
/// <param name="IsPrivate">Whether it needs a login, and its own users apply. etcd calls this "auth enabled".</param>
/// <param name="Roles">The roles for its own users, ordered by name.</param>
public sealed record SpaceAccess(string Keyspace, bool IsPrivate, IReadOnlyList<SpaceRole> Roles);

/// <summary>A named set of permissions within one space.</summary>
public sealed record SpaceRole(string Name, IReadOnlyList<SpacePermission> Permissions);

/// <summary>Access to a key or a range of keys, which are given as in <see cref="SpaceKeys"/>.</summary>
public sealed record SpacePermission(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> End, KeyAccess Access);

/// <summary>Ties a user to one space. Such a user has the permissions of its roles there, and no others.</summary>
public sealed record SpaceMember(string Keyspace, IReadOnlyList<string> Roles);

/// <summary>The kinds of <see cref="SpaceAccessChange"/>.</summary>
[JsonConverter(typeof(KebabCase<SpaceAccessAction>))]
public enum SpaceAccessAction
{
    /// <summary>Makes the space private.</summary>
    MakePrivate,

    /// <summary>Makes the space private if it has a user <c>root</c> with the role <c>root</c>.</summary>
    EnableAuth,

    /// <summary>Makes the space shared again.</summary>
    MakeShared,

    /// <summary>Adds a user.</summary>
    AddUser,

    /// <summary>Deletes a user.</summary>
    DeleteUser,

    /// <summary>Replaces the password of a user.</summary>
    ChangePassword,

    /// <summary>Gives a user a role.</summary>
    GrantRole,

    /// <summary>Takes a role from a user.</summary>
    RevokeRole,

    /// <summary>Adds a role.</summary>
    AddRole,

    /// <summary>Deletes a role, and takes it from all users.</summary>
    DeleteRole,

    /// <summary>Gives a role a permission, in place of any for the same keys.</summary>
    GrantPermission,

    /// <summary>Takes the permission for exactly these keys from a role.</summary>
    RevokePermission,

    /// <summary>Replaces the settings with those of a backup. A private space stays private.</summary>
    Restore,
}

/// <summary>A change of the users, roles or privacy of one space.</summary>
/// <param name="Action">What to do. It decides which of the other values are used.</param>
/// <param name="User">The user's name within the space.</param>
/// <param name="Role">The role's name.</param>
/// <param name="Permission">The permission to grant or revoke.</param>
/// <param name="PasswordHash">The slow hash of the user's password; null for no password.</param>
/// <param name="Restored">The settings to restore.</param>
public sealed record SpaceAccessChange(
    SpaceAccessAction Action,
    string? User = null,
    string? Role = null,
    SpacePermission? Permission = null,
    string? PasswordHash = null,
    SpaceAccess? Restored = null)
{
    /// <summary>The change of the cluster's users that carries this change.</summary>
    public UserChange In(string keyspace) => new() { Kind = UserChangeKind.SpaceAccess, Name = keyspace, Space = this };
}
