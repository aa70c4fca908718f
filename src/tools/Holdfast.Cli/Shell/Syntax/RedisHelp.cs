using Holdfast.Cli.Hosting;
using Holdfast.Server;

namespace Holdfast.Cli.Shell.Syntax;

/// <summary>Prints <c>help</c> for Redis commands.</summary>
internal static class RedisHelp
{
    public static void Print(TextWriter output, RedisCommand command)
    {
        output.WriteLine($"{command.Name} {new RemainingArguments(command.Arguments)}".TrimEnd());
        output.WriteLine($"  {command.Summary}");
        if (RedisCommands.TryFind(command.Name.Replace(' ', '|'), out string limits) && limits.Length > 0)
        {
            output.WriteLine($"  In Holdfast: {limits}");
        }

        foreach (RedisCommand subcommand in command.Subcommands)
        {
            Print(output, subcommand);
        }
    }

    /// <exception cref="UsageException">There is no such group.</exception>
    public static void PrintGroup(TextWriter output, string group)
    {
        ILookup<string, RedisCommand> groups = RedisSyntax.Commands.ToLookup(command => command.Group, StringComparer.OrdinalIgnoreCase);
        if (!groups.Contains(group))
        {
            IEnumerable<string> names = groups.Select(known => $"@{known.Key}").Order(StringComparer.Ordinal);
            throw new UsageException($"unknown group '@{group}'; the groups are {string.Join(", ", names)}");
        }

        foreach (RedisCommand command in groups[group].OrderBy(command => command.Name, StringComparer.Ordinal))
        {
            Print(output, command);
        }
    }
}
