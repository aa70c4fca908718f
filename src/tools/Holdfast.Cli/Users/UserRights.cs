using Holdfast.Rest.Users;

namespace Holdfast.Cli.Users;

/// <summary>What users may do, by their rules.</summary>
internal static class UserRights
{
    private const string All = "@all";

    /// <summary>Whether the users can be managed by a user: it can log in, and its rules let it change users.</summary>
    public static bool CanAdminister(this UserBody user, DateTimeOffset now) =>
        user.Enabled && MayAdminister(user.Rules)
        && (user.HasPassword || user.Rules.Any(rule => rule is "nopass" or "cert") || user.Secrets.Any(secret => secret.Ends is null || secret.Ends > now));

    /// <summary>The user as it will be after changes, as far as its right to manage users goes.</summary>
    public static UserBody After(this UserBody user, UserChangeBody changes)
    {
        string[] words = [.. (changes.Rules ?? []).Select(word => word.ToLowerInvariant())];
        bool losesSecrets = words.Contains("resetpass");
        return user with
        {
            Enabled = (changes.Enabled ?? user.Enabled) && !words.Any(word => word is "off" or "reset"),
            Rules =
            [
                .. user.Rules.Where(rule => rule != "nopass" || !losesSecrets),
                .. changes.Role is null or "admin" ? (string[])[] : ["-@all"],
                .. words.Select(word => word == "nocommands" ? "-@all" : word),
            ],
            Secrets = losesSecrets ? [] : user.Secrets,
        };
    }

    /// <summary>What the rules allow in a few words, such as <c>read, write</c>.</summary>
    public static string DescribeCommands(this UserBody user)
    {
        var may = new List<string>();
        AddIf(MayRead(user), "read");
        AddIf(MayWrite(user), "write");
        AddIf(MayAdminister(user.Rules), "administer");
        AddIf(user.Rules.Any(rule => rule.StartsWith('(')), "selectors");
        AddIf(user.EtcdRoles is [_, ..], $"etcd roles {string.Join(' ', user.EtcdRoles ?? [])}");
        return may.Count > 0 ? string.Join(", ", may) : user.Rules.Any(rule => rule.StartsWith('+')) ? "some commands" : "nothing";

        void AddIf(bool condition, string word)
        {
            if (condition)
            {
                may.Add(word);
            }
        }
    }

    /// <summary>The keys that the rules are about, such as <c>app1/*</c>.</summary>
    public static string DescribeKeys(this UserBody user)
    {
        string[] patterns = [.. user.Rules.Where(rule => rule.StartsWith('~') || rule.StartsWith('%')).Select(rule => DescribePattern(rule, MayWrite(user)))];
        return user.EtcdRoles is [_, ..] ? "by role" : patterns is [] ? "none" : string.Join(", ", patterns);
    }

    private static string DescribePattern(string rule, bool mayWrite)
    {
        int tilde = rule.IndexOf('~', StringComparison.Ordinal);
        string pattern = rule[(tilde + 1)..] is "*" ? "all" : rule[(tilde + 1)..];
        return rule[..tilde].ToUpperInvariant() switch
        {
            "%R" when mayWrite => pattern + " (read)",
            "%W" => pattern + " (write)",
            _ => pattern,
        };
    }

    private static bool MayRead(UserBody user) => Allows(user.Rules, "@read");

    private static bool MayWrite(UserBody user) => Allows(user.Rules, "@write");

    private static bool MayAdminister(IEnumerable<string> rules) => Allows(rules, "@admin", "@dangerous", "@slow", "acl", "acl|setuser");

    /// <summary>The last rule about a command decides, as in Redis.</summary>
    private static bool Allows(IEnumerable<string> rules, params string[] subjects) =>
        rules.LastOrDefault(rule => rule is ['+' or '-', .. var subject] && (subject == All || subjects.Contains(subject)), "-").StartsWith('+');
}
