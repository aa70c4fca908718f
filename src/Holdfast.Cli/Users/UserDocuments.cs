using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;

namespace Holdfast.Cli.Users;

/// <summary>A user as <c>/v1/users</c> shows it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Enabled">Whether it may log in.</param>
/// <param name="Rules">What it may do, in the words of Redis' ACL SETUSER.</param>
/// <param name="Secrets">Its secrets, without what is secret of them.</param>
/// <param name="HasPassword">Whether it has a password for the console.</param>
/// <param name="Limits">What it may take of each node.</param>
internal sealed record UserInfo(string Name, bool Enabled, IReadOnlyList<string> Rules, IReadOnlyList<SecretInfo> Secrets, bool HasPassword, UserLimits Limits);

/// <summary>What may be shown of a secret. Instants that aren't known, or never come, are null.</summary>
internal sealed record SecretInfo(string Name, DateTimeOffset? Made, DateTimeOffset? Ends, DateTimeOffset? LastUsed);

/// <summary>All users.</summary>
internal sealed record UserList(IReadOnlyList<UserInfo> Users);

/// <summary>What is to change about a user, or to be so from the start. What is null stays as it is.</summary>
internal record UserChanges
{
    public bool? Enabled { get; init; }

    public string? Role { get; init; }

    public IReadOnlyList<string>? Prefixes { get; init; }

    public IReadOnlyList<string>? Rules { get; init; }

    public UserLimits? Limits { get; init; }

    /// <summary>For the console; empty removes it.</summary>
    public string? Password { get; init; }
}

/// <summary>A user that is to be made.</summary>
internal sealed record NewUser : UserChanges
{
    public required string Name { get; init; }

    public NewSecret? Secret { get; init; }

    public bool NoSecret { get; init; }
}

/// <summary>A secret that is to be made.</summary>
/// <param name="Name">What it is called.</param>
/// <param name="Ttl">When it ends, such as <c>90d</c>; null is never.</param>
internal sealed record NewSecret(string Name, string? Ttl);

/// <summary>A user that was made, and its secret, which is shown this once.</summary>
internal sealed record MadeUser(UserInfo User, string? Secret);

/// <summary>A secret that was made, which is shown this once.</summary>
internal sealed record MadeSecret(string Name, string Secret, DateTimeOffset? Ends);

/// <summary>How many things went.</summary>
internal sealed record Removed(int Deleted);

/// <summary>The reply when all sessions were ended.</summary>
internal sealed record EndedSessions(bool Ended);

/// <summary>What the cluster answers, and what is printed of it.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(UserList))]
[JsonSerializable(typeof(MadeUser))]
[JsonSerializable(typeof(MadeSecret))]
[JsonSerializable(typeof(Removed))]
[JsonSerializable(typeof(EndedSessions))]
internal sealed partial class UserAnswerJson : JsonSerializerContext
{
    /// <summary>Rules are full of signs that need no escape but in web pages.</summary>
    public static UserAnswerJson Readable => field ??= new(new JsonSerializerOptions(Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
}

/// <summary>What the cluster is asked for: what is null isn't said.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(UserChanges))]
[JsonSerializable(typeof(NewUser))]
[JsonSerializable(typeof(NewSecret))]
internal sealed partial class UserRequestJson : JsonSerializerContext;
