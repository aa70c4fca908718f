using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.Users;

// The command line uses these types too, also with older servers: a new field of a reply must be nullable (see AlwaysSentAttribute).

/// <summary>The answer of <c>GET /v1/users</c>.</summary>
public sealed record UsersBody(IReadOnlyList<UserBody> Users);

/// <summary>A user, without anything that is secret of it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Enabled">Whether it may log in.</param>
/// <param name="Role">The role whose rules it has; null when they are its own.</param>
/// <param name="Prefixes">What the keys begin with that the role is for, none being all; null without a role.</param>
/// <param name="Rules">What it may do, in the words of ACL SETUSER.</param>
/// <param name="Secrets">Its secrets.</param>
/// <param name="HasPassword">Whether it has a password for the console.</param>
/// <param name="Limits">What it may take of each node.</param>
/// <param name="EtcdRoles">The roles of a user that belongs to an etcd keyspace; null for other users.</param>
public sealed record UserBody(
    string Name,
    bool Enabled,
    string? Role,
    IReadOnlyList<string>? Prefixes,
    IReadOnlyList<string> Rules,
    IReadOnlyList<SecretBody> Secrets,
    bool HasPassword,
    UserLimits Limits,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? EtcdRoles = null);

/// <summary>What may be told of a secret.</summary>
public sealed record SecretBody(string Name, DateTimeOffset? Made, DateTimeOffset? Ends, DateTimeOffset? LastUsed);

/// <summary>The body of <c>PATCH /v1/users/NAME</c>: what is to change.</summary>
public record UserChangeBody
{
    /// <summary>Whether the user may log in.</summary>
    public bool? Enabled { get; init; }

    /// <summary>The role whose rules take the place of those that there are.</summary>
    public string? Role { get; init; }

    /// <summary>What the keys begin with that the role is for.</summary>
    public BoundedCollection<string>? Prefixes { get; init; }

    /// <summary>Rules that are added after the others.</summary>
    public BoundedCollection<string>? Rules { get; init; }

    /// <summary>What the user may take of each node.</summary>
    public UserLimits? Limits { get; init; }

    /// <summary>The password for the console; empty removes it.</summary>
    public string? Password { get; init; }
}

/// <summary>The body of <c>POST /v1/users</c>.</summary>
public sealed record NewUserBody : UserChangeBody
{
    /// <summary>The new user's name.</summary>
    [JsonRequired]
    public string Name { get; init; } = "";

    /// <summary>What its secret is called and how long it lasts.</summary>
    public NewSecretBody? Secret { get; init; }

    /// <summary>Whether it gets none.</summary>
    public bool NoSecret { get; init; }
}

/// <summary>The body of <c>POST /v1/users/NAME/secrets</c>.</summary>
public sealed record NewSecretBody(string? Name, TimeToLive? Ttl);

/// <summary>The answer to a user that was made. The secret is shown this once.</summary>
public sealed record MadeUserBody(UserBody User, string? Secret);

/// <summary>The answer to a secret that was made. It is shown this once.</summary>
public sealed record MadeSecretBody(string Name, string Secret, DateTimeOffset? Ends);

/// <summary>The answer of <c>DELETE /v1/sessions</c>. Nodes keep no sessions, so they can't count them.</summary>
public sealed record EndedSessionsBody(bool Ended);
