using Holdfast.Redis;
using Holdfast.Server;

namespace Holdfast.Cli.Shell.Syntax;

/// <summary>A Redis command from the server's command table. The name is in upper case, as in <c>CLIENT KILL</c>.</summary>
internal sealed record RedisCommand(string Name, string Group, string Summary, IReadOnlyList<CommandArgument> Arguments, bool MayBlock)
{
    public List<RedisCommand> Subcommands { get; } = [];

    /// <summary>The last word of the name.</summary>
    public string Word => Name[(Name.LastIndexOf(' ') + 1)..];

    public RedisCommand? FindSubcommand(string word) =>
        Subcommands.Find(command => command.Word.Equals(word, StringComparison.OrdinalIgnoreCase));
}

/// <summary>The command table that this program's server has. Unlike COMMAND DOCS, it needs no connection and no permission.</summary>
internal static class RedisSyntax
{
    /// <summary>No command has a longer name.</summary>
    public const int MaxNameLength = 64;

    private static readonly Lazy<Dictionary<string, RedisCommand>> ByName = new(Load);

    public static IEnumerable<RedisCommand> Commands => ByName.Value.Values;

    public static RedisCommand? Find(string name) => ByName.Value.GetValueOrDefault(name);

    /// <summary>The command or subcommand that a line starts with, and the number of words in its name.</summary>
    public static RedisCommand? Find(IReadOnlyList<string> words, out int length)
    {
        RedisCommand? command = Find(words[0]);
        RedisCommand? subcommand = words.Count > 1 ? command?.FindSubcommand(words[1]) : null;
        length = subcommand is null ? 1 : 2;
        return subcommand ?? command;
    }

    private static Dictionary<string, RedisCommand> Load()
    {
        var commands = new Dictionary<string, RedisCommand>(StringComparer.OrdinalIgnoreCase);
        foreach ((string name, string group, string summary, string arguments, bool mayBlock) in RedisCommands.All)
        {
            string shown = name.Replace('|', ' ').ToUpperInvariant();
            var command = new RedisCommand(shown, group, summary, CommandArgument.Parse(arguments), mayBlock);
            if (name.Split('|') is [var container, _])
            {
                commands[container].Subcommands.Add(command);
            }
            else
            {
                commands.Add(name, command);
            }
        }

        return commands;
    }
}
