using System.Collections.Frozen;
using Holdfast.Api;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>What commands of Redis are to an import, by their names in capitals.</summary>
internal static class CommandNames
{
    /// <summary>The built-in functions that are a Redis command of their own, and change the key that follows their name.</summary>
    private static readonly FrozenDictionary<string, Function> KeyWrites = FunctionTable.All
        .Where(function => function.Row() is { IsWrite: true } row && row.Command == row.Name && function.Signature().StartsWithKey)
        .ToFrozenDictionary(function => function.Row().Name.ToUpperInvariant(), StringComparer.Ordinal);

    /// <summary>The other commands that change the key that follows their name.</summary>
    private static readonly FrozenSet<string> OtherKeyWrites = Set("""
        SET SETNX SETEX PSETEX GETSET GETEX GETDEL APPEND MSET INCR DECR INCRBY DECRBY RPOPLPUSH
        EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST DEL UNLINK RENAME RENAMENX COPY MOVE JSON.FORGET JSON.MSET
        """);

    /// <summary>Others that such a file may begin with.</summary>
    private static readonly FrozenSet<string> Further =
        Set("SELECT SWAPDB EVAL FCALL FUNCTION SCRIPT BITOP MSETEX AUTH HELLO CLIENT CONFIG GET HGETALL XGROUP FT.CREATE");

    /// <summary>Those that stand alone on a line.</summary>
    private static readonly FrozenSet<string> Alone = Set("MULTI EXEC DISCARD FLUSHALL FLUSHDB PING QUIT");

    /// <summary>Commands that store nothing: they are about their connection or the script cache, or only read an index.</summary>
    private static readonly FrozenSet<string> WithoutData = Set("""
        AUTH HELLO CLIENT RESET QUIT EXIT PING ECHO WATCH UNWATCH READONLY READWRITE ASKING MONITOR SCRIPT
        SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE FT.SEARCH FT.AGGREGATE FT.INFO FT._LIST FT.HYBRID FT.TAGVALS
        """);

    /// <summary>The writes to arrays and vector sets, which Holdfast lacks.</summary>
    private static readonly FrozenSet<string> OfOtherTypes = Set("ARSET ARMSET ARDEL ARDELRANGE ARINSERT ARRING ARSEEK VADD VREM VSETATTR");

    /// <summary>Whether it changes function libraries or index definitions.</summary>
    public static bool IsDefinition(string name) => name == "FUNCTION" || IndexCommands.PublicName(name) is not null;

    /// <summary>The item that is lost if it is left out, or null. The commands of JSON that are left out only read.</summary>
    public static InventoryItem? LossOf(string name) =>
        WithoutData.Contains(name) || name.StartsWith("JSON.", StringComparison.Ordinal) ? null : InventoryItems.OfCommand(name);

    /// <summary>Whether its first word is a key.</summary>
    public static bool IsOfKey(string name) => KeyWrites.ContainsKey(name) || OtherKeyWrites.Contains(name);

    /// <summary>Whether it is a built-in function that changes the key after its name, and needs no second key.</summary>
    public static bool IsFunctionOfOneKey(string name) => KeyWrites.TryGetValue(name, out Function write) && write.Signature().Keys == 1;

    /// <summary>Whether an import leaves it out. A name with a dot belongs to a module, unless a function has it.</summary>
    public static bool IsLeftOut(string name) =>
        (WithoutData.Contains(name) || OfOtherTypes.Contains(name) || name.Contains('.')) && !IsOfKey(name) && !IsDefinition(name);

    /// <summary>Whether a text consists of commands, by its first lines: the first and most others begin with the name of one.</summary>
    public static bool Begin(string head)
    {
        const int Most = 20;
        string[] lines = [.. head.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Where(line => line is not ['#', ..]).Take(Most)];
        return lines is [['*', >= '1' and <= '9', ..], ['$', ..], ..] || (lines.Length > 0 && IsCommand(lines[0]) && 2 * lines.Count(IsCommand) > lines.Length);
    }

    private static bool IsCommand(string line)
    {
        string[] words = line.Split([' ', '\t', '\u00A0'], 2, StringSplitOptions.RemoveEmptyEntries);
        string name = words[0].ToUpperInvariant();
        return Alone.Contains(name) || (words.Length == 2 && (IsOfKey(name) || Further.Contains(name)));
    }

    private static FrozenSet<string> Set(string names) => names.Split([' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);
}
