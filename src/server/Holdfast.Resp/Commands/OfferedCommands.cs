using System.Text;

namespace Holdfast.Resp.Commands;

/// <summary>What the command table says to those outside who come from a Redis.</summary>
public static class OfferedCommands
{
    /// <summary>All commands and subcommands, with names such as <c>get</c> and <c>client|id</c>.</summary>
    public static IEnumerable<(string Name, string Group, string Summary, string Arguments, bool MayBlock)> All =>
        CommandTable.Rows.Select(row => (row.FullName, row.Group, row.Summary, row.Arguments, row.MayBlock));

    /// <summary>Checks the directives <c>rename-command</c>, in their order.</summary>
    /// <exception cref="FormatException">One of them is not valid.</exception>
    public static void CheckRenames(IReadOnlyList<(string Name, string NewName)> renames) => _ = CommandCatalog.Of(renames);

    /// <summary>Whether there is a command.</summary>
    /// <param name="name">Its name as INFO has it: <c>get</c>, <c>client|id</c>.</param>
    /// <param name="limits">What Redis does with it and this doesn't; empty when no program will notice.</param>
    public static bool TryFind(string name, out string limits)
    {
        CommandSpec? found = CommandTable.FindByFullName(Encoding.UTF8.GetBytes(name));
        limits = found?.Limits ?? "";
        return found is not null;
    }
}
