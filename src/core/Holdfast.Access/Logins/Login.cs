namespace Holdfast.Access;

/// <summary>How somebody showed who it is.</summary>
public enum LoginKind
{
    /// <summary>Not at all: it is the default user, if that needs no secret.</summary>
    None,

    /// <summary>By a secret.</summary>
    Secret,

    /// <summary>By a client certificate.</summary>
    Certificate,

    /// <summary>By the session of a browser.</summary>
    Session,
}

/// <summary>For whom a connection or a call asks, as of one version of the users. Immutable.</summary>
public sealed class Login
{
    private readonly bool _isFree;
    private SpaceRules? _spaceRules;

    internal Login(UserDirectory directory, User user, Caller caller, LoginKind kind)
    {
        Directory = directory.Current;
        IsProvisional = directory.IsProvisional;
        User = user;
        Caller = caller;
        Kind = kind;
        _isFree = user.MayDoAll && user.Limits == Api.UserLimits.None;
    }

    /// <summary>The user.</summary>
    public User User { get; }

    /// <summary>Where it came from.</summary>
    public Caller Caller { get; }

    /// <summary>How it showed who it is.</summary>
    public LoginKind Kind { get; }

    /// <summary>Whether it has to log in before it may do anything.</summary>
    public bool IsNobody { get; internal init; }

    /// <summary>Whether nothing that it does needs a look: no rule and no limit is in its way.</summary>
    public bool IsUnchecked => _isFree && !IsNobody;

    /// <summary>Whether it is anonymous while a space is private. Whatever its rules allow, it must not give itself access.</summary>
    public bool IsOutsider => Directory.HasPrivateSpace && User.IsAnonymous;

    /// <summary>What the user's connections take together at this node.</summary>
    public UserMeter Meter { get; internal init; } = UserMeter.Unlimited;

    /// <summary>When it ends by itself, in ms since the Unix epoch; 0 is never.</summary>
    public long EndsMs { get; internal init; }

    /// <inheritdoc cref="UserDirectory.IsProvisional"/>
    public bool IsProvisional { get; }

    /// <summary>The version of the users that it was checked against.</summary>
    public ulong UsersVersion => Directory.Number;

    /// <summary>Whether another node authenticated the caller, so that this node knows only the user's name.</summary>
    internal bool IsDelegated { get; init; }

    /// <summary>Whether it outlasts the token that it began with; see <see cref="AccessControl.Extend"/>.</summary>
    internal bool IsExtended { get; init; }

    /// <summary>The version of the users that it was checked against.</summary>
    internal DirectoryVersion Directory { get; }

    /// <summary>The secret that it gave.</summary>
    internal SecretHash Secret { get; init; }

    /// <summary>When a session of a browser began, in ms since the Unix epoch.</summary>
    public long BeganMs { get; internal init; }

    /// <summary>The cluster's key that signed the session of a browser; empty if the node's own did.</summary>
    internal ReadOnlyMemory<byte> SignedBy { get; init; }

    /// <summary>What it may do in a space.</summary>
    public SpaceRules RulesIn(Api.SpaceName space) =>
        _spaceRules is { } known && known.Space.Equals(space) ? known : _spaceRules = new SpaceRules(Directory, User, space);
}
