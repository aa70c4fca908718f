using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>The search commands that a Redis sends to its replicas.</summary>
internal static class IndexCommands
{
    /// <summary>The public name of a command that changes index definitions; null for any other command.</summary>
    /// <remarks>Builds of Redis with a cluster coordinator, such as Redis 8, put an underscore first.</remarks>
    public static string? PublicName(string name) => name.TrimStart('_') switch
    {
        "FT.CREATE" or "FT._CREATEIFNX" => "FT.CREATE",
        "FT.ALTER" or "FT._ALTERIFNX" => "FT.ALTER",
        "FT.DROP" or "FT._DROPIFX" => "FT.DROP",
        "FT.DROPINDEX" or "FT._DROPINDEXIFX" => "FT.DROPINDEX",
        "FT.ALIASADD" or "FT._ALIASADDIFNX" => "FT.ALIASADD",
        "FT.ALIASDEL" or "FT._ALIASDELIFX" => "FT.ALIASDEL",
        "FT.ALIASUPDATE" => "FT.ALIASUPDATE",
        _ => null,
    };

    /// <summary>The command for a cluster; null if it changes no index definition.</summary>
    public static ReplayCommand? Rewrite(ReplayCommand command) => PublicName(command.Name) switch
    {
        null => null,

        // The deletions of the keys are replicated separately.
        "FT.DROP" or "FT.DROPINDEX" when IndexOf(command.Words, "_FORCEKEEPDOCS", 2) > 0 =>
            new ReplayCommand([Word("FT.DROPINDEX"), command.Words[1]], 0),
        var name => new ReplayCommand([Word(name), .. command.Words[1..]], 0),
    };

    /// <summary>
    /// Whether an error means that the change was already made. These commands run outside transactions, so they may run twice, and the
    /// copied definitions may be newer than the dump.
    /// </summary>
    public static bool IsRepeated(ReplayCommand step, string error) => step.Name switch
    {
        "FT.CREATE" or "FT.ALIASADD" => error.EndsWith("already exists", StringComparison.Ordinal),
        "FT.ALTER" => error.Contains("Duplicate field", StringComparison.Ordinal),
        "FT.DROPINDEX" => step.Words.Length == 2 && error.Contains("Unknown index", StringComparison.OrdinalIgnoreCase),
        "FT.ALIASDEL" => error.EndsWith("does not exist", StringComparison.Ordinal),
        _ => false,
    };
}
