using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Who may do what, and how they show that they are it. Immutable.</summary>
/// <param name="Name">The name.</param>
public sealed record User(string Name)
{
    /// <summary>The name of the user that connections have until they log in.</summary>
    public const string DefaultName = "default";

    /// <summary>The default user of a cluster that nobody has made users in: it may do everything, without a secret.</summary>
    public static User Open { get; } = new(DefaultName)
    {
        IsOn = true,
        NeedsNoSecret = true,
        Permissions = Permissions.None.WithRoot(new Selector { Commands = CommandRules.All, Keys = KeyRights.All, Channels = ["*"] }),
    };

    /// <summary>Whether it may log in.</summary>
    public bool IsOn { get; init; }

    /// <summary>Whether connections are this user without logging in, and with any password. Only the default user can be so.</summary>
    public bool NeedsNoSecret { get; init; }

    /// <summary>Whether a login is impossible without a secret.</summary>
    public bool IsProtected => !IsOn || !NeedsNoSecret;

    /// <summary>Whether a certificate with its name is enough to log in.</summary>
    public bool TakesCertificate { get; init; }

    /// <summary>The commands, keys and channels that it may use.</summary>
    public Permissions Permissions { get; init; } = Permissions.None;

    /// <summary>The one space that it belongs to; null for a user of the whole cluster.</summary>
    public SpaceMember? Member { get; init; }

    /// <summary>Whether clients are this user without any credentials.</summary>
    public bool IsAnonymous => NeedsNoSecret && Name == DefaultName;

    /// <summary>Its secrets.</summary>
    public IReadOnlyList<Secret> Secrets { get; init; } = [];

    /// <summary>Its password for the console; null when it has none.</summary>
    public PasswordHash? Password { get; init; }

    /// <summary>What it may take of each node.</summary>
    public UserLimits Limits { get; init; } = UserLimits.None;

    /// <summary>Sessions of browsers that began earlier have ended; in ms since the Unix epoch.</summary>
    public long SessionsFromMs { get; init; }

    /// <summary>When the later sessions began that have logged out, in ascending order.</summary>
    public IReadOnlyList<long> EndedSessions { get; init; } = [];

    /// <summary>Whether there is nothing to check: it may do everything.</summary>
    public bool MayDoAll => Permissions.AllowsAll;

    /// <summary>Its secret with a hash; null if it has none.</summary>
    public Secret? FindSecret(SecretHash hash) => Secrets.FirstOrDefault(secret => secret.Hash == hash);

    /// <summary>Whether it may do exactly what another one may, or did once.</summary>
    public bool HasRightsOf(User other) => ReferenceEquals(this, other) || Words.SequenceEqual(other.Words);

    /// <summary>The words that make this user, but for its secrets.</summary>
    public IReadOnlyList<string> Words =>
    [
        IsOn ? "on" : "off",
        .. NeedsNoSecret ? ["nopass"] : (string[])[],
        .. TakesCertificate ? ["cert"] : (string[])[],
        .. Permissions.Words,
    ];
}
