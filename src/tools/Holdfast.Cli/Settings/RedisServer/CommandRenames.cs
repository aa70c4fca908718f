using Holdfast.Server;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>Applies the directives <c>rename-command</c>.</summary>
internal static class CommandRenames
{
    /// <summary>The directive's name.</summary>
    public const string Name = "rename-command";

    /// <summary>Adds the renames to a node's options, with a warning about what they don't cover.</summary>
    public static ServerOptions Apply(ServerOptions options, IEnumerable<Directive> directives, List<string> warnings)
    {
        List<(string Name, string NewName)> renames = [];
        foreach (Directive directive in directives.Where(static directive => directive.Name == Name))
        {
            renames.Add(directive.Words is [var name, var newName]
                ? (name, newName)
                : throw directive.Error("expected a command and its new name, or \"\" to disable it"));
            try
            {
                RedisCommands.CheckRenames(renames);
            }
            catch (FormatException invalid)
            {
                throw directive.Error(invalid.Message);
            }
        }

        string[] names = [.. renames.Select(static rename => rename.Name.ToUpperInvariant()).Where(IsCommand).Distinct()];
        if (names.Length > 0)
        {
            warnings.Add($"these Redis commands are renamed or disabled on this node: {string.Join(", ", names)}. "
                + "The console and Holdfast's tools fail where they need one of them. "
                + "To also restrict other nodes, proxies and the HTTP and .NET APIs, use ACL rules");
        }

        return renames.Count == 0 ? options : options with { RenamedCommands = renames };
    }

    private static bool IsCommand(string name) => RedisCommands.TryFind(name, out _);
}
