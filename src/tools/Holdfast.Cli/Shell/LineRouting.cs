using Holdfast.Cli.Shell.RedisMode;
using Holdfast.Cli.Shell.Syntax;

namespace Holdfast.Cli.Shell;

/// <summary>Decides whether a line is a Redis command or one of the program's own.</summary>
internal static class LineRouting
{
    /// <summary>A first word that always selects the program's own command.</summary>
    public const string Prefix = "holdfast";

    /// <summary>The rule as <c>help</c> prints it.</summary>
    public const string Rule = """
        Redis commands:
          Type any Redis command as in redis-cli. 'help HSET' explains a command, and 'help @hash' lists a group.
          Some names, such as get, append, incr and watch, are both Redis commands and holdfast commands:
          - Upper case always means the Redis command: GET greeting
          - Lower case means the holdfast command, unless the next word fits only Redis, as in 'cluster info'.
          - Inside MULTI, and after SELECT of a database other than 0, lower case means the Redis command too.
          - A line that starts with 'holdfast' always means the holdfast command: holdfast get greeting
        """;

    public static bool IsRedis(IReadOnlyList<string> words, HoldfastCommands commands, ConnectionState state)
    {
        string name = words[0];
        if (name is Prefix or ['-' or '/' or '[', ..])
        {
            return false;
        }

        if (commands.Find(name) is not { } own)
        {
            // A node may be newer than this program, so it gets to judge unknown names in upper case.
            return RedisSyntax.Find(name) is not null || (name.Any(char.IsAsciiLetterUpper) && !name.Any(char.IsAsciiLetterLower));
        }

        string? next = words.Count > 1 ? words[1] : null;
        if (own.Subcommands.Any(subcommand => subcommand.Name == next))
        {
            return false;
        }

        if (state.HasContext)
        {
            return RedisSyntax.Find(name) is not null;
        }

        // Checking the key commands first spares their scripts from loading the command table.
        return name is not ("get" or "append" or "incr" or "put") && next is not (null or ['-', ..]) && RedisSyntax.Find(name) is { } redis
            && (own.Arguments.Count == 0 || redis.FindSubcommand(next) is not null);
    }
}
