using System.CommandLine;
using System.CommandLine.Completions;

namespace Holdfast.Cli.Shell.Syntax;

/// <summary>The candidates for the next word of a line.</summary>
/// <param name="Hint">The rest of the syntax.</param>
/// <param name="Words">The subcommands and options that can come next.</param>
/// <param name="TakesKey">Whether a key can come next.</param>
internal sealed record NextWord(string Hint, IReadOnlyList<string> Words, bool TakesKey = false)
{
    private static readonly NextWord Nothing = new("", []);

    public static NextWord OfRedis(IReadOnlyList<string> words)
    {
        if (RedisSyntax.Find(words, out int length) is not { } command)
        {
            return Nothing;
        }

        if (command.Subcommands.Count > 0)
        {
            return words.Count == 1 ? OneOf([.. command.Subcommands.Select(subcommand => subcommand.Word)]) : Nothing;
        }

        RemainingArguments rest = words.Skip(length).Aggregate(new RemainingArguments(command.Arguments), (left, word) => left.After(word));
        return new NextWord(rest.ToString(), [.. rest.Tokens], rest.TakesKey);
    }

    public static NextWord OfHoldfast(Command command, IEnumerable<string> words)
    {
        int given = 0;
        Option? awaitsValue = null;
        foreach (string word in words)
        {
            if (awaitsValue is not null)
            {
                awaitsValue = null;
            }
            else if (word.StartsWith("--", StringComparison.Ordinal))
            {
                awaitsValue = command.Options.FirstOrDefault(option => option.Name == word && option.Arity.MinimumNumberOfValues > 0);
            }
            else if (given == 0 && command.Subcommands.FirstOrDefault(known => known.Name == word) is { } subcommand)
            {
                command = subcommand;
            }
            else
            {
                given++;
            }
        }

        if (awaitsValue is not null)
        {
            string[] values = [.. awaitsValue.GetCompletions(CompletionContext.Empty).Select(item => item.Label)];
            return new NextWord($"<{awaitsValue.HelpName ?? "value"}>", values);
        }

        string[] flags = [.. command.Options.Where(option => !option.Hidden).Select(option => option.Name)];
        if (command.Subcommands.Count > 0)
        {
            string[] names = [.. command.Subcommands.Select(subcommand => subcommand.Name)];
            return given == 0 ? OneOf(names) with { Words = [.. names, .. flags] } : Nothing;
        }

        Argument[] rest = [.. command.Arguments.Skip(given)];
        IEnumerable<string> hints = rest.Select(argument =>
            argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[<{argument.Name}>]" : $"<{argument.Name}>");
        return new NextWord(string.Join(' ', hints.Append("[--options]")), flags, rest is [{ Name: "key" or "prefix" }, ..]);
    }

    private static NextWord OneOf(string[] words) => new(string.Join('|', words), words);
}
