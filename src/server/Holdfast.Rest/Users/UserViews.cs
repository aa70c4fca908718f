using Holdfast.Access;

namespace Holdfast.Rest.Users;

/// <summary>Shows users as this node knows them.</summary>
internal static class UserViews
{
    /// <summary>A user.</summary>
    public static UserBody Describe(User user, AccessControl access)
    {
        (string Role, IReadOnlyList<string> Prefixes)? role = Roles.Recognize(user);
        SecretBody[] secrets = [.. user.Secrets.Select(secret => Describe(secret, access))];
        return new UserBody(
            user.Name, user.IsOn, role?.Role, role?.Prefixes, user.Words, secrets, user.Password is not null, user.Limits,
            user.Member?.Roles);
    }

    /// <summary>An instant; null where 0 stands for none.</summary>
    public static DateTimeOffset? Instant(long unixMs) => unixMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(unixMs);

    /// <summary>The cluster learns now and then when a secret was used; this node knows of itself at once.</summary>
    private static SecretBody Describe(Secret secret, AccessControl access) =>
        new(secret.Name, Instant(secret.MadeMs), Instant(secret.EndsMs), Instant(Math.Max(secret.UsedMs, access.LastUse(secret.Hash))));
}
