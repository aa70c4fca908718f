namespace Holdfast.Access;

/// <summary>A secret that a user logs in with.</summary>
/// <param name="Name">What the user calls it.</param>
/// <param name="Hash">Its hash, which is all that is kept of it.</param>
/// <param name="MadeMs">When it was made, in ms since the Unix epoch.</param>
/// <param name="EndsMs">When it ends, in ms since the Unix epoch; 0 is never.</param>
/// <param name="UsedMs">When it was last used, within an hour or so; 0 is never.</param>
public sealed record Secret(string Name, SecretHash Hash, long MadeMs, long EndsMs, long UsedMs = 0)
{
    /// <summary>The slow hash of a short password; null for a long secret. With it, <see cref="Hash"/> is only an identifier.</summary>
    public PasswordHash? SlowHash { get; private init; }

    /// <summary>Whether another user had it first.</summary>
    public bool IsCopy { get; init; }

    /// <summary>Whether an ACL rule added it. Only then may users share it, as in Redis; others are made for use as tokens.</summary>
    internal bool IsFromRule => Name == NameInRule;

    /// <summary>The name that it gets from an ACL rule.</summary>
    internal string NameInRule => (SlowHash is null ? "sha256-" : "short-") + Hash.ToString()[..12];

    /// <summary>The hash as it is stored and shown.</summary>
    public string HashText => SlowHash?.ToString() ?? Hash.ToString();

    /// <summary>The secret that has a <see cref="HashText"/>; null if the text is neither kind of hash.</summary>
    public static Secret? Read(string name, string hashText, long madeMs = 0, long endsMs = 0, long usedMs = 0) =>
        SecretHash.Read(hashText) is { } hash ? new Secret(name, hash, madeMs, endsMs, usedMs)
        : PasswordHash.Read(hashText) is { } slow ? new(name, SecretText.Hash(slow.ToString()), madeMs, endsMs, usedMs) { SlowHash = slow }
        : null;

    /// <summary>Whether it has ended.</summary>
    public bool HasEnded(long unixMs) => EndsMs != 0 && unixMs >= EndsMs;
}
