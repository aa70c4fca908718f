using System.Text;

namespace Holdfast.Access;

/// <summary>Names for rules that many users have. A user keeps the rules and not the name, so what it may do stays as it was made.</summary>
public static class Roles
{
    /// <summary>What clients send before and between the commands that they are for.</summary>
    internal static readonly string[] Common = ["+@connection", "+@transaction", "+info", "+time", "+cluster", "+acl|whoami", "-@admin"];

    private static readonly Dictionary<string, string[]> Words = Of(
        reader: ["+@read", "+@pubsub", "-publish", "-spublish", "+eval_ro", "+evalsha_ro", "+fcall_ro", "+function|list", "+script", "-script|flush", .. Common],
        writer: ["+@read", "+@write", "+@pubsub", "+@scripting", .. Common]);

    /// <summary>The names.</summary>
    public static IReadOnlyCollection<string> Names => Words.Keys;

    /// <summary>The rules of a role on keys that begin with some prefixes, none being all keys; null when there is no such role.</summary>
    public static IReadOnlyList<string>? Find(string role, IReadOnlyCollection<string> prefixes) => Find(Words, role, prefixes);

    /// <summary>The role whose rules a user has, and the prefixes that it is for, none being all keys; null when the user's rules are those of no role.</summary>
    public static (string Role, IReadOnlyList<string> Prefixes)? Recognize(User user)
    {
        string[] prefixes = [.. user.Words.Where(static word => word[0] is '~' or '%').Select(static word => Unescape(word[(word.IndexOf('~', StringComparison.Ordinal) + 1)..^1]))];
        prefixes = prefixes is [""] ? [] : prefixes;
        User bare = user with { IsOn = true, NeedsNoSecret = false, TakesCertificate = false };
        bool Has(IReadOnlyList<string>? words) => words is not null && UserWords.Apply(new User(user.Name), words).User is { } made && made.HasRightsOf(bare);
        bool HadFormerly(string role) => FormerRoles.Words.Any(words => Has(Find(words, role, prefixes)));
        return Names.FirstOrDefault(role => Has(Find(role, prefixes)) || HadFormerly(role)) is { } name ? (name, prefixes) : null;
    }

    /// <summary>The rules of each role, by its name.</summary>
    internal static Dictionary<string, string[]> Of(string[] reader, string[] writer) => new(StringComparer.OrdinalIgnoreCase)
    {
        ["reader"] = reader,
        ["writer"] = writer,
        ["admin"] = ["+@all"],
        ["standby"] = ["+standby", "+psync"],
    };

    private static IReadOnlyList<string>? Find(Dictionary<string, string[]> wordsOf, string role, IReadOnlyCollection<string> prefixes)
    {
        if (!wordsOf.TryGetValue(role, out string[]? words))
        {
            return null;
        }

        string use = role.ToUpperInvariant() is "READER" or "STANDBY" ? "%R~" : "~";
        IEnumerable<string> keys = prefixes.Count == 0 ? [use + "*"] : prefixes.Select(prefix => use + Escape(prefix) + "*");
        IEnumerable<string> channels = prefixes.Count == 0 ? ["&*"] : prefixes.Select(prefix => "&" + Escape(prefix) + "*");
        return ["on", .. keys, .. channels, .. words];
    }

    /// <summary>A prefix may hold characters that mean something in a pattern.</summary>
    private static string Escape(string prefix) =>
        string.Concat(prefix.Select(static letter => letter is '*' or '?' or '[' or ']' or '\\' ? "\\" + letter : letter.ToString()));

    private static string Unescape(string pattern)
    {
        var prefix = new StringBuilder();
        for (int i = 0; i < pattern.Length; i++)
        {
            i += pattern[i] == '\\' && i + 1 < pattern.Length ? 1 : 0;
            prefix.Append(pattern[i]);
        }

        return prefix.ToString();
    }
}
