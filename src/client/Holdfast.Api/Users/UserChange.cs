using System.Text.Json.Serialization;

namespace Holdfast.Api;

/// <summary>What an operator wants done with a user.</summary>
public enum UserChangeKind
{
    /// <summary>A new user is made; refused when there is one of that name.</summary>
    Add,

    /// <summary>The user is changed, and made when there is none of that name.</summary>
    Set,

    /// <summary>The user is changed; refused when there is none of that name.</summary>
    Update,

    /// <summary>The user goes.</summary>
    Remove,

    /// <summary>The key that signs browser sessions is replaced if it is due. Open sessions stay valid.</summary>
    RotateSessionKey,

    /// <summary>The key that signs browser sessions is replaced, and all sessions end. Names no user.</summary>
    EndSessions,

    /// <summary>The users, roles or privacy of a space are changed by <see cref="UserChange.Space"/>. The name is the space's.</summary>
    SpaceAccess,

    /// <summary>The user's browser session that began at <see cref="UserChange.SessionBeganMs"/> ends.</summary>
    LogOut,
}

/// <summary>A change of a user: the value of <see cref="Operation.SetUser"/>, as JSON. No part of it is secret.</summary>
public sealed record UserChange
{
    /// <summary>Marks the refusal that <see cref="Force"/> overrides.</summary>
    public const string LockoutWarning = "no user could manage users and nodes";

    /// <summary>What is to be done.</summary>
    public required UserChangeKind Kind { get; init; }

    /// <summary>The user's name.</summary>
    public required string Name { get; init; }

    /// <summary>Rules in the words of Redis' ACL SETUSER, in their order. Secrets are hashed by whoever is given them.</summary>
    public IReadOnlyList<string> Rules { get; init; } = [];

    /// <summary>Secrets that the user gets. One that has the name of an older one takes its place.</summary>
    public IReadOnlyList<SecretRecord> AddSecrets { get; init; } = [];

    /// <summary>When secrets were used, in ms since the Unix epoch, by their names. Nodes tell that of their own accord.</summary>
    public IReadOnlyDictionary<string, long> UsedSecrets { get; init; } = new Dictionary<string, long>();

    /// <summary>The names of secrets that end now.</summary>
    public IReadOnlyList<string> RemoveSecrets { get; init; } = [];

    /// <summary>The password for the console; empty removes it; null leaves it as it is.</summary>
    public string? Password { get; init; }

    /// <summary>What the user may take of each node; null leaves it as it is.</summary>
    public UserLimits? Limits { get; init; }

    /// <summary>When this was asked, in ms since the Unix epoch. Sessions of a browser that are older end, where the change is about who may log in.</summary>
    public long AskedMs { get; init; }

    /// <summary>Random bytes that sign browser sessions, if this is the cluster's first change or replaces that key.</summary>
    public ReadOnlyMemory<byte> SessionKey { get; init; }

    /// <summary>Whether to make the change even if it leaves no administrator.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Force { get; init; }

    /// <summary>Whether to refuse the change if the user exists and is disabled or needs a secret.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyIfUnprotected { get; init; }

    /// <summary>Refuses the change unless the users have this version; null accepts any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong? IfVersion { get; init; }

    /// <summary>Whether to accept rules for commands that don't exist, which old backups and configurations may have.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsUnknownCommands { get; init; }

    /// <summary>The space that the user belongs to, with its roles there; null leaves that as it is.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SpaceMember? Member { get; init; }

    /// <summary>The change for <see cref="UserChangeKind.SpaceAccess"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SpaceAccessChange? Space { get; init; }

    /// <summary>The session for <see cref="UserChangeKind.LogOut"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long SessionBeganMs { get; init; }
}

/// <summary>A secret of a user, as the cluster keeps it.</summary>
/// <param name="Name">What the user calls it.</param>
/// <param name="Hash">Its SHA-256, as 64 hexadecimal digits, or the slow hash of a short password.</param>
/// <param name="MadeMs">When it was made, in ms since the Unix epoch.</param>
/// <param name="EndsMs">When it ends, in ms since the Unix epoch; 0 is never.</param>
/// <param name="UsedMs">When it was last used, within an hour or so; 0 is never.</param>
public sealed record SecretRecord(string Name, string Hash, long MadeMs, long EndsMs = 0, long UsedMs = 0);

/// <summary>What a user may take of each node and proxy. Zero is no limit.</summary>
/// <param name="Requests">The most requests a second.</param>
/// <param name="Bytes">The most bytes a second, requests and replies together.</param>
/// <param name="Connections">The most connections at once.</param>
public sealed record UserLimits(long Requests = 0, long Bytes = 0, int Connections = 0)
{
    /// <summary>No limits.</summary>
    public static readonly UserLimits None = new();
}

/// <summary>How <see cref="UserChange"/> is written.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, Converters = [typeof(KebabCase<UserChangeKind>)])]
[JsonSerializable(typeof(UserChange))]
public sealed partial class UserJson : JsonSerializerContext;
