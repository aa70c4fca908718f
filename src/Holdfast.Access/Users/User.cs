using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>Who may do what, and how they show that they are it. Immutable.</summary>
/// <param name="Name">The name.</param>
public sealed record User(string Name)
{
    /// <summary>The name of the user that connections have until they log in.</summary>
    public const string DefaultName = "default";

    private static readonly CommandWord SelectCommand = new("select", CommandCategories.Connection | CommandCategories.Fast);

    private readonly ChannelRights _channels = ChannelRights.None;

    /// <summary>The default user of a cluster that nobody has made users in: it may do everything, without a secret.</summary>
    public static User Open { get; } = new(DefaultName)
    {
        IsOn = true,
        NeedsNoSecret = true,
        Commands = CommandRules.All,
        Keys = KeyRights.All,
        Channels = ["*"],
    };

    /// <summary>Whether it may log in.</summary>
    public bool IsOn { get; init; }

    /// <summary>Whether connections are this user without logging in, and with any password. Only the default user can be so.</summary>
    public bool NeedsNoSecret { get; init; }

    /// <summary>Whether a login is impossible without a secret.</summary>
    public bool IsProtected => !IsOn || !NeedsNoSecret;

    /// <summary>Whether a certificate with its name is enough to log in.</summary>
    public bool TakesCertificate { get; init; }

    /// <summary>The commands that it may give.</summary>
    public CommandRules Commands { get; init; } = CommandRules.None;

    /// <summary>The keys that it may use.</summary>
    public KeyRights Keys { get; init; } = KeyRights.None;

    /// <summary>The patterns of channels that it may use.</summary>
    public IReadOnlyList<string> Channels { get; init => (field, _channels) = (value, new ChannelRights(value)); } = [];

    /// <summary>Its secrets.</summary>
    public IReadOnlyList<Secret> Secrets { get; init; } = [];

    /// <summary>Its password for the console; null when it has none.</summary>
    public PasswordHash? Password { get; init; }

    /// <summary>What it may take of each node.</summary>
    public UserLimits Limits { get; init; } = UserLimits.None;

    /// <summary>Sessions of browsers that began earlier have ended; in ms since the Unix epoch.</summary>
    public long SessionsFromMs { get; init; }

    /// <summary>Whether there is nothing to check: it may do everything.</summary>
    public bool MayDoAll => Commands.AllowsAll && Keys.AllowsAll && _channels.AllowsAll;

    /// <summary>
    /// The rights that apply to a stored key, or to a range that starts at it. Stored keys begin with their database's prefix, which rules
    /// don't mention. As over the Redis protocol, the rules extend to other databases only for a user who may run <c>SELECT</c>.
    /// </summary>
    public KeyRights KeysAt(ReadOnlySpan<byte> storedKey) =>
        KeyDatabase.Of(storedKey) is > 0 and int database && !Keys.AllowsAll && Commands.Allows(SelectCommand)
            ? Keys.InDatabase(database)
            : Keys;

    /// <summary>Whether it may access a stored key in this way.</summary>
    public bool MayUseStoredKey(ReadOnlySpan<byte> storedKey, KeyAccess access) => KeysAt(storedKey).Allows(storedKey, access);

    /// <summary>Whether it may publish to a channel or listen to it; or, as in Redis, to a pattern that is word for word one of its own.</summary>
    public bool MayUseChannel(ReadOnlySpan<byte> name, ChannelKind kind) => _channels.Allows(name, kind);

    /// <summary>Whether it may do exactly what another one may, or did once.</summary>
    public bool HasRightsOf(User other) => ReferenceEquals(this, other) || Words.SequenceEqual(other.Words);

    /// <summary>The words that make this user, but for its secrets.</summary>
    public IReadOnlyList<string> Words =>
    [
        IsOn ? "on" : "off",
        .. NeedsNoSecret ? ["nopass"] : (string[])[],
        .. TakesCertificate ? ["cert"] : (string[])[],
        .. Split(Keys.ToString()),
        .. Channels.Select(channel => "&" + channel),
        .. Split(Commands.ToString()),
    ];

    private static string[] Split(string words) => words.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
