using Google.Protobuf;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>Converts the roles and privacy of spaces to and from the records of group 0.</summary>
internal static class SpaceAccessRecords
{
    /// <summary>How many changes a node may fall behind, and still learn whether its own was one of them.</summary>
    public const int RecentChanges = 1024;

    public static SpaceAccess Read(SpaceAccessRecord record) =>
        new(record.Keyspace, record.IsPrivate, [.. record.Roles.Select(Read).OrderBy(static role => role.Name, StringComparer.Ordinal)]);

    /// <summary>The log entry for an effect. It has only the roles that change.</summary>
    public static UserUpdate Write(SpaceAccessEffect effect, UserDirectory users)
    {
        var update = new UserUpdate
        {
            User = effect.User is { } user ? UserRecords.Write(user) : null,
            Removed = effect.RemovedUser ?? "",
        };
        if (effect.Settings is { } after)
        {
            IReadOnlyList<SpaceRole> before = users.AccessTo(after.Keyspace).Roles;
            update.Space = new SpaceAccessRecord
            {
                Keyspace = after.Keyspace,
                IsPrivate = after.IsPrivate,
                Roles = { after.Roles.Except<SpaceRole>(before, ReferenceEqualityComparer.Instance).Select(Write) },
            };
            update.RemovedRoles.Add(before.Select(NameOf).Except(after.Roles.Select(NameOf), StringComparer.Ordinal));
        }

        return update;
    }

    /// <summary>Applies the parts of an entry that concern spaces.</summary>
    public static void Apply(UserState state, UserUpdate update)
    {
        if (update.Id != 0)
        {
            state.RecentIds.Add(update.Id);
            if (state.RecentIds.Count > RecentChanges)
            {
                state.RecentIds.RemoveAt(0);
            }
        }

        if (update.Space is not { } changed)
        {
            return;
        }

        SpaceAccessRecord? before = state.Spaces.FirstOrDefault(space => space.Keyspace == changed.Keyspace);
        HashSet<string> replaced = new(changed.Roles.Select(static role => role.Name).Concat(update.RemovedRoles), StringComparer.Ordinal);
        SpaceAccessRecord after = changed.Clone();
        if (before is not null)
        {
            after.Roles.Add(before.Roles.Where(role => !replaced.Contains(role.Name)));
            state.Spaces.Remove(before);
        }

        state.Spaces.Add(after);
        HashSet<string> removed = new(update.RemovedRoles, StringComparer.Ordinal);
        for (int i = 0; i < state.Users.Count; i++)
        {
            // The record is replaced, because ParsedUsers would not notice a change in place.
            if (state.Users[i] is var user && user.Keyspace == changed.Keyspace && user.Roles.Any(removed.Contains))
            {
                state.Users[i] = user.Clone();
                state.Users[i].Roles.Clear();
                state.Users[i].Roles.Add(user.Roles.Where(role => !removed.Contains(role)));
            }
        }
    }

    private static string NameOf(SpaceRole role) => role.Name;

    private static SpaceRole Read(RoleRecord role) => new(
        role.Name, [.. role.Permissions.Select(static one => new SpacePermission(one.Key.Memory, one.End.Memory, (KeyAccess)one.Access))]);

    private static RoleRecord Write(SpaceRole role) => new()
    {
        Name = role.Name,
        Permissions =
        {
            role.Permissions.Select(static one => new PermissionRecord
            {
                Key = ByteString.CopyFrom(one.Key.Span),
                End = ByteString.CopyFrom(one.End.Span),
                Access = (uint)one.Access,
            }),
        },
    };
}
