using System.Text;
using System.Text.Unicode;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Shell.RedisMode;
using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.Cli.Shell.Syntax;

/// <summary>Provides the syntax hints and the completion of commands, subcommands, options and keys.</summary>
internal sealed class LineAssistant(HoldfastCommands commands, ConnectionState state)
{
    private const int MaxKeys = 50;

    /// <summary>Tab must not hang when the cluster does.</summary>
    private static readonly ListOptions Quick = new()
    {
        KeysOnly = true,
        Stale = true,
        Limit = MaxKeys,
        Timeout = TimeSpan.FromMilliseconds(500),
    };

    /// <summary>The rest of the syntax, to be shown after the line.</summary>
    public string Hint(string line)
    {
        ShellWord[] words = [.. ShellWords.Scan(line)];
        if (words is [] or [.., { OpenQuote: not '\0' }])
        {
            return "";
        }

        string hint = Next([.. words.Select(word => word.Text)]).Hint;
        return hint.Length == 0 || words[^1].End < line.Length ? hint : $" {hint}";
    }

    public async Task<Completion> CompleteAsync(string textToCursor, CancellationToken cancellationToken)
    {
        ShellWord[] words = [.. ShellWords.Scan(textToCursor)];
        bool isInWord = words.Length > 0 && words[^1].End == textToCursor.Length;
        (string typed, int start) = isInWord ? (words[^1].Text, words[^1].Start) : ("", textToCursor.Length);
        string[] before = [.. words.SkipLast(isInWord ? 1 : 0).Select(word => word.Text)];
        if (before is [] or ["help" or "HELP"])
        {
            string[] own = [.. commands.Root.Subcommands.Select(command => command.Name), "help", "exit"];
            return new Completion(start, Matching([.. own, .. RedisSyntax.Commands.Select(command => command.Name)], typed));
        }

        NextWord next = Next(before);
        IEnumerable<string> options = next.Words.Where(word => typed.StartsWith('-') || !word.StartsWith('-'));
        if (before is [var name] && commands.Find(name) is not null && RedisSyntax.Find(name) is { } namesake)
        {
            options = options.Concat(namesake.Subcommands.Select(subcommand => subcommand.Word));
        }

        List<string> keys = next.TakesKey && !typed.StartsWith("--", StringComparison.Ordinal)
            ? await KeysAsync(before[0] == LineRouting.Prefix ? 0 : state.Database, typed, cancellationToken)
            : [];
        return new Completion(start, [.. Matching(options, typed), .. keys]);
    }

    /// <summary>Completion keeps the case of what was typed, because the case can decide which command runs.</summary>
    private static List<string> Matching(IEnumerable<string> words, string typed)
    {
        bool isLower = typed.Length > 0 && !typed.Any(char.IsUpper);
        return
        [
            .. words.Select(word => isLower ? word.ToLowerInvariant() : word)
                .Where(word => word.StartsWith(isLower ? typed : typed.ToUpperInvariant(), StringComparison.Ordinal))
                .Distinct().Order(StringComparer.Ordinal),
        ];
    }

    private NextWord Next(string[] words) => LineRouting.IsRedis(words, commands, state)
        ? NextWord.OfRedis(words)
        : NextWord.OfHoldfast(commands.Root, words.Skip(words[0] == LineRouting.Prefix ? 1 : 0));

    private async Task<List<string>> KeysAsync(int database, string typed, CancellationToken cancellationToken)
    {
        var keys = new List<string>();
        byte[] prefix = [.. KeyDatabase.Prefix(database), .. Encoding.UTF8.GetBytes(typed)];
        try
        {
            await using ClientLease lease = commands.Connect(commands.Options);
            List<ListItem> items = await lease.Client.ListAsync(Quick with { Prefix = prefix }, cancellationToken)
                .ToListAsync(cancellationToken);
            foreach (ListItem item in items.Where(item => KeyDatabase.Of(item.Key) == database))
            {
                byte[] name = KeyDatabase.NameOf(item.Key).ToArray();
                if (Utf8.IsValid(name) && Encoding.UTF8.GetString(name) is var key && SafeText.Escape(key) == key)
                {
                    keys.Add(ShellWords.Quote(key));
                }
            }

            // The marker also stops Tab from inserting a prefix that only the listed keys share.
            return items.Count == MaxKeys ? [.. keys, "..."] : keys;
        }
        catch (HoldfastException)
        {
            return [];
        }
    }
}
