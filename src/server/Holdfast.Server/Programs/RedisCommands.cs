using Holdfast.Resp.Commands;

namespace Holdfast.Server;

/// <summary>The commands of Redis that nodes have.</summary>
public static class RedisCommands
{
    /// <inheritdoc cref="OfferedCommands.All"/>
    public static IEnumerable<(string Name, string Group, string Summary, string Arguments, bool MayBlock)> All => OfferedCommands.All;

    /// <inheritdoc cref="OfferedCommands.CheckRenames"/>
    public static void CheckRenames(IReadOnlyList<(string Name, string NewName)> renames) => OfferedCommands.CheckRenames(renames);

    /// <inheritdoc cref="OfferedCommands.TryFind"/>
    public static bool TryFind(string name, out string limits) => OfferedCommands.TryFind(name, out limits);
}
