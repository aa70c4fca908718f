using System.Text;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>The words of ACL SETUSER, each of which changes a user a little. Their order counts, as in Redis.</summary>
public static class UserWords
{
    /// <summary>The most rules of each sort that a user has, in all its selectors together.</summary>
    public const int MaxRules = 256;

    private const int MaxWordBytes = Limits.MaxShortKeyBytes;

    /// <summary>Validates rules and applies them to a user, in order. Rules from every source pass through here.</summary>
    /// <param name="user">The user before.</param>
    /// <param name="words">The rules.</param>
    /// <param name="keepsUnknownCommands">Whether to accept rules for commands that don't exist, as earlier versions did.</param>
    /// <returns>The user, or null and what is wrong with a rule.</returns>
    public static (User? User, string Problem) Apply(User user, IEnumerable<string> words, bool keepsUnknownCommands = false)
    {
        foreach (string word in JoinSelectors(words))
        {
            (User? next, string problem) = Apply(user, word, keepsUnknownCommands);
            if (next is null)
            {
                // A selector may have a misplaced password.
                return (null, $"'{(word is ['(', ..] && word.AsSpan().ContainsAny("><#!") ? "(...)" : word)}': {problem}");
            }

            user = next;
        }

        bool Exceeds(Func<Selector, int> count) => user.Permissions.All.Sum(count) > MaxRules;
        return Exceeds(static one => one.Commands.Count) || Exceeds(static one => one.Keys.Count)
            || Exceeds(static one => one.Channels.Count)
            ? (null, $"a user can have at most {MaxRules} rules of each kind")
            : (user, "");
    }

    /// <summary>Makes one word of each selector that is spread over several, as in a <c>user</c> line.</summary>
    public static IEnumerable<string> JoinSelectors(IEnumerable<string> words)
    {
        List<string> open = [];
        foreach (string word in words)
        {
            open.Add(word);
            if (open[0] is not ['(', ..] || word is [.., ')'])
            {
                yield return string.Join(' ', open);
                open.Clear();
            }
        }

        if (open.Count > 0)
        {
            yield return string.Join(' ', open);
        }
    }

    /// <summary>Whether a selector names a category that Holdfast lacks. Versions before 0.5.0 would drop the whole selector.</summary>
    public static bool HasUnsupportedCategoryInSelector(IEnumerable<string> words) => JoinSelectors(words)
        .Where(static word => word.StartsWith('('))
        .SelectMany(static selector => selector.ToLowerInvariant().Split(['(', ')', ' ', '\t']))
        .Any(static rule => rule is ['+' or '-', '@', .. var name] && CategoryNames.IsUnsupported(name));

    private static (User? User, string Problem) Apply(User user, string word, bool keepsUnknownCommands) => word.ToLowerInvariant() switch
    {
        "on" => (user with { IsOn = true }, ""),
        "off" => (user with { IsOn = false }, ""),
        "nopass" => (user with { NeedsNoSecret = true, Secrets = [] }, ""),
        "resetpass" => (user with { NeedsNoSecret = false, Secrets = [] }, ""),
        "cert" => (user with { TakesCertificate = true }, ""),
        "nocert" => (user with { TakesCertificate = false }, ""),
        "reset" => (new User(user.Name) { Member = user.Member, Limits = user.Limits, SessionsFromMs = user.SessionsFromMs }, ""),
        "sanitize-payload" or "skip-sanitize-payload" => (user, ""),
        "clearselectors" => (user with { Permissions = user.Permissions.WithoutSelectors() }, ""),
        ['#' or '!', _, ..] when IsWellFormed(word) => ApplySecret(user, word),
        ['(', .., ')'] => AddSelector(user, word[1..^1], keepsUnknownCommands),
        ['(', ..] => (null, "Unmatched parenthesis in acl selector"),
        _ => ApplyToRoot(user, word, keepsUnknownCommands),
    };

    private static (User? User, string Problem) ApplyToRoot(User user, string word, bool keepsUnknownCommands)
    {
        (Selector? root, string problem) = ApplyRule(user.Permissions.Root, word, keepsUnknownCommands);
        return (root is null ? null : user with { Permissions = user.Permissions.WithRoot(root) }, problem);
    }

    private static (User? User, string Problem) AddSelector(User user, string rules, bool keepsUnknownCommands)
    {
        // Redis removes them, so a pattern that kept them would match other keys.
        if (rules.AsSpan().ContainsAny('"', '\''))
        {
            return (null, "a selector can't contain quotes");
        }

        Selector selector = Selector.None;
        foreach (string word in rules.Split([' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
        {
            (Selector? next, string problem) = ApplyRule(selector, word, keepsUnknownCommands);
            if (next is null)
            {
                return (null, problem);
            }

            selector = next;
        }

        return (user with { Permissions = user.Permissions.With(selector) }, "");
    }

    private static (Selector? Selector, string Problem) ApplyRule(Selector rules, string word, bool keepsUnknownCommands) =>
        word.ToLowerInvariant() switch
        {
            "allkeys" => (rules with { Keys = rules.Keys.With(KeyPattern.All) }, ""),
            "resetkeys" => (rules with { Keys = KeyRights.None }, ""),
            "allchannels" => (rules with { Channels = ["*"] }, ""),
            "resetchannels" => (rules with { Channels = [] }, ""),
            "allcommands" => (rules with { Commands = CommandRules.All }, ""),
            "nocommands" => (rules with { Commands = CommandRules.None }, ""),
            "alldbs" => (rules, ""),
            "resetdbs" or ['d', 'b', '=', ..] =>
                (null, "rules for single databases are not supported; use key patterns, or -select to allow only database 0"),
            "~" or "&" => (null, "the pattern is missing; use * to match everything"),
            _ when !IsWellFormed(word) => (null, "unknown rule"),
            ['+' or '-', ..] => CommandRule.Read(word) switch
            {
                null => (null, "unknown category; ACL CAT lists the categories"),
                { IsUnknown: true } when !keepsUnknownCommands => (null, "Unknown command or category name in ACL"),
                var rule => (rules with { Commands = rules.Commands.With(rule) }, ""),
            },
            ['~' or '%', ..] => KeyPattern.Read(word) is { } pattern
                ? (rules with { Keys = rules.Keys.With(pattern) }, "")
                : (null, "invalid key pattern; expected a form such as ~app/*, %R~app/* or %W~app/*"),
            ['&', ..] => (rules with { Channels = [.. rules.Channels.Where(channel => channel != word[1..]), word[1..]] }, ""),
            _ => (null, "unknown rule"),
        };

    private static bool IsWellFormed(string word) => word.Length >= 2 && Encoding.UTF8.GetByteCount(word) <= MaxWordBytes
        && !word.Any(static letter => char.IsWhiteSpace(letter) || char.IsControl(letter));

    private static (User? User, string Problem) ApplySecret(User user, string word) =>
        Secret.Read("", word[1..]) is not { } named ? (null, "the hash of a secret must have 64 hexadecimal digits")
        : word[0] == '#' ? (With(user, named), "")
        : user.Secrets.All(secret => secret.Hash != named.Hash) ? (null, "the user has no such secret")
        : (user with { Secrets = [.. user.Secrets.Where(secret => secret.Hash != named.Hash)] }, "");

    private static User With(User user, Secret added) => user.Secrets.Any(secret => secret.Hash == added.Hash) ? user : user with
    {
        NeedsNoSecret = false,
        Secrets = [.. user.Secrets, added with { Name = added.NameInRule }],
    };
}
