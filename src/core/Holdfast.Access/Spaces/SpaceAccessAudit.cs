using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Describes changes of a space's users, roles and privacy for the audit log and the cluster's events.</summary>
internal static class SpaceAccessAudit
{
    public static Deed Describe(string keyspace, SpaceAccessChange change)
    {
        (string user, string role) = (Deed.Quote(change.User ?? ""), Deed.Quote(change.Role ?? ""));
        string done = change.Action switch
        {
            SpaceAccessAction.MakePrivate or SpaceAccessAction.EnableAuth => "it was made private",
            SpaceAccessAction.MakeShared => "it was made shared",
            SpaceAccessAction.AddUser => $"user {user} was added",
            SpaceAccessAction.DeleteUser => $"user {user} was removed",
            SpaceAccessAction.ChangePassword => $"the password of user {user} was changed",
            SpaceAccessAction.GrantRole => $"user {user} was given the role {role}",
            SpaceAccessAction.RevokeRole => $"user {user} lost the role {role}",
            SpaceAccessAction.AddRole => $"role {role} was added",
            SpaceAccessAction.DeleteRole => $"role {role} was removed",
            SpaceAccessAction.GrantPermission => $"role {role} was given a permission",
            SpaceAccessAction.RevokePermission => $"role {role} lost a permission",
            _ => "its roles and privacy were restored",
        };
        string what = $"{change.Action} {keyspace}{(change.User is null ? "" : " " + user)}{(change.Role is null ? "" : " " + role)}";
        return new Deed("user", what, $"The access to the etcd keyspace {Deed.Quote(keyspace)} changed: {done}");
    }
}
