using System.Text;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>The words of ACL SETUSER, each of which changes a user a little. Their order counts, as in Redis.</summary>
public static class UserWords
{
    /// <summary>The most rules of each sort that a user has.</summary>
    public const int MaxRules = 256;

    private const int MaxWordBytes = Limits.MaxShortKeyBytes;

    /// <summary>Validates rules and applies them to a user, in order. Rules from every source pass through here.</summary>
    /// <param name="user">The user before.</param>
    /// <param name="words">The rules.</param>
    /// <param name="keepsUnknownCommands">Whether to accept rules for commands that don't exist, as earlier versions did.</param>
    /// <returns>The user, or null and what is wrong with a rule.</returns>
    public static (User? User, string Problem) Apply(User user, IEnumerable<string> words, bool keepsUnknownCommands = false)
    {
        foreach (string word in words)
        {
            bool isUnknown = !keepsUnknownCommands && word is ['+' or '-', _, ..] && CommandRule.Read(word) is { IsUnknown: true };
            (User? next, string problem) = isUnknown ? (null, "Unknown command or category name in ACL") : Apply(user, word);
            if (next is null)
            {
                return (null, $"'{word}': {problem}");
            }

            user = next;
        }

        return user.Commands.Count > MaxRules || user.Keys.Count > MaxRules || user.Channels.Count > MaxRules
            ? (null, $"a user can have at most {MaxRules} rules of each kind")
            : (user, "");
    }

    private static (User? User, string Problem) Apply(User user, string word) => word.ToLowerInvariant() switch
    {
        "on" => (user with { IsOn = true }, ""),
        "off" => (user with { IsOn = false }, ""),
        "nopass" when user.Name != User.DefaultName => (null, "only the user 'default' can log in without a secret"),
        "nopass" => (user with { NeedsNoSecret = true, Secrets = [] }, ""),
        "resetpass" => (user with { NeedsNoSecret = false, Secrets = [] }, ""),
        "cert" => (user with { TakesCertificate = true }, ""),
        "nocert" => (user with { TakesCertificate = false }, ""),
        "allkeys" => (user with { Keys = KeyRights.All }, ""),
        "resetkeys" => (user with { Keys = KeyRights.None }, ""),
        "allchannels" => (user with { Channels = ["*"] }, ""),
        "resetchannels" => (user with { Channels = [] }, ""),
        "allcommands" => (user with { Commands = CommandRules.All }, ""),
        "nocommands" => (user with { Commands = CommandRules.None }, ""),
        "reset" => (new User(user.Name) { Limits = user.Limits, SessionsFromMs = user.SessionsFromMs }, ""),
        "clearselectors" or "sanitize-payload" or "skip-sanitize-payload" => (user, ""),
        _ => ApplyRule(user, word),
    };

    private static (User? User, string Problem) ApplyRule(User user, string word)
    {
        if (word.Length < 2 || word.Any(static letter => char.IsWhiteSpace(letter) || char.IsControl(letter)) || Encoding.UTF8.GetByteCount(word) > MaxWordBytes)
        {
            return word is "~" or "&" ? (null, "the pattern is missing; use * to match everything") : (null, "unknown rule");
        }

        return word[0] switch
        {
            '+' or '-' => CommandRule.Read(word) is { } rule ? (user with { Commands = user.Commands.With(rule) }, "") : (null,
                "unknown category; ACL CAT lists the categories"),
            '~' or '%' => KeyPattern.Read(word) is { } pattern ? (user with { Keys = user.Keys.With(pattern) }, "") : (null,
                "invalid key pattern; expected a form such as ~app/*, %R~app/* or %W~app/*"),
            '&' => (user with { Channels = [.. user.Channels.Where(channel => channel != word[1..]), word[1..]] }, ""),
            '#' => Secret.Read("", word[1..]) is { } added ? (With(user, added), "") : (null,
                "the hash of a secret must have 64 hexadecimal digits"),
            '!' => Secret.Read("", word[1..])?.Hash is not { } removed ? (null, "the hash of a secret must have 64 hexadecimal digits")
                : user.Secrets.Any(secret => secret.Hash == removed) ? (user with { Secrets = [.. user.Secrets.Where(secret => secret.Hash != removed)] }, "")
                : (null, "the user has no such secret"),
            '(' => (null, "selectors are not supported; create a separate user instead"),
            _ => (null, "unknown rule"),
        };
    }

    private static User With(User user, Secret added) => user.Secrets.Any(secret => secret.Hash == added.Hash) ? user : user with
    {
        NeedsNoSecret = false,
        Secrets = [.. user.Secrets, added with { Name = (added.SlowHash is null ? "sha256-" : "short-") + added.Hash.ToString()[..12] }],
    };
}
