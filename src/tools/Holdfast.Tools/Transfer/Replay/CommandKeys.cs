using System.Collections.Frozen;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Transfer.Files.Commands;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>A key of a Redis.</summary>
/// <param name="Database">Its database.</param>
/// <param name="Name">Its bytes as Latin-1, so that keys compare by value.</param>
internal readonly record struct SourceKey(int Database, string Name)
{
    public SourceKey(int database, byte[] name)
        : this(database, Encoding.Latin1.GetString(name))
    {
    }

    private static readonly string OtherDatabases = Encoding.Latin1.GetString(KeyDatabase.Others);
    private static readonly string MigrationRecord = Encoding.Latin1.GetString(KeptKeys.Migration);

    /// <summary>The key that a cluster names with its database.</summary>
    public static SourceKey Of(byte[] key) => new(KeyDatabase.Of(key), KeyDatabase.NameOf(key).ToArray());

    public byte[] Bytes => Encoding.Latin1.GetBytes(Name);

    /// <summary>Why a cluster can't have this key; null if it can.</summary>
    public string? Problem =>
        Database is < 0 or >= KeyDatabase.Count ? $"Holdfast has only {KeyDatabase.Count} databases"
        : Name.Length + KeyDatabase.Prefix(Database).Length > Limits.MaxKeyBytes ? $"keys can have at most {Limits.MaxKeyBytes} bytes"
        : Database == 0 && IsReserved ? "Holdfast reserves this key name"
        : null;

    private bool IsReserved => Name == MigrationRecord
        || (Name.StartsWith(OtherDatabases, StringComparison.Ordinal) && KeyDatabase.NameOf(Bytes).Length < Name.Length);
}

/// <summary>How a write command uses keys.</summary>
/// <param name="Inputs">The keys that its result depends on.</param>
/// <param name="Outputs">The keys that it writes.</param>
/// <param name="Removed">The keys that it deletes.</param>
internal readonly record struct CommandKeys(SourceKey[] Inputs, SourceKey[] Outputs, SourceKey[] Removed)
{
    private static readonly FrozenSet<string> ModifyFirstKey = """
        SETNX GETEX APPEND INCR DECR INCRBY DECRBY EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST JSON.FORGET
        """.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);

    /// <summary>The keys of a command; none if it is unknown.</summary>
    public static CommandKeys Of(ReplayCommand command)
    {
        byte[][] words = command.Words;
        SourceKey[] Keys(int from, long count = int.MaxValue) =>
            [.. words.Skip(from).Take((int)Math.Clamp(count, 0, int.MaxValue)).Select(word => new SourceKey(command.Database, word))];
        SourceKey[] InDatabase(int key, int database) =>
            [new((int)Math.Clamp(Number(words[database]) ?? -1, -1, int.MaxValue), words[key])];
        static CommandKeys Modify(SourceKey[] keys) => new(keys, keys, []);

        return words.Length < 2 ? new([], [], []) : command.Name switch
        {
            "SET" when words.Length > 3 && Array.Exists(["KEEPTTL", "NX", "XX"], option => IndexOf(words, option, 3) > 0) =>
                Modify([new(command.Database, words[1])]),
            "SET" or "GETSET" or "SETEX" or "PSETEX" or "RESTORE" => new([], [new(command.Database, words[1])], []),
            var name when ModifyFirstKey.Contains(name) => Modify([new(command.Database, words[1])]),
            "DEL" or "UNLINK" or "GETDEL" => new([], [], Keys(1)),
            "MSET" or "MSETNX" => new([], [.. words.Where((_, i) => i % 2 == 1).Select(word => new SourceKey(command.Database, word))], []),
            "MSETEX" => Modify([.. Keys(2, 2 * Math.Min(Number(words[1]) ?? 0, words.Length)).Where((_, i) => i % 2 == 0)]),
            "JSON.MSET" => Modify([.. words.Where((_, i) => i % 3 == 1).Select(word => new SourceKey(command.Database, word))]),
            "XGROUP" => Modify(Keys(2, 1)),
            "LMOVE" or "LMOVEM" or "RPOPLPUSH" or "SMOVE" => Modify(Keys(1, 2)),
            "PFMERGE" => new(Keys(1), Keys(1, 1), []),
            "RENAME" or "RENAMENX" => new(Keys(1, 1), Keys(2, 1), Keys(1, 1)),
            "MOVE" when words.Length > 2 => new(Keys(1, 1), InDatabase(1, 2), Keys(1, 1)),
            "COPY" when IndexOf(words, "DB", 3) is > 0 and var at && at + 1 < words.Length => new(Keys(1, 1), InDatabase(2, at + 1), []),
            "COPY" => new(Keys(1, 1), Keys(2, 1), []),
            "BITOP" => new(Keys(3), Keys(2, 1), []),
            "SINTERSTORE" or "SUNIONSTORE" or "SDIFFSTORE" => new(Keys(2), Keys(1, 1), []),
            "ZINTERSTORE" or "ZUNIONSTORE" or "ZDIFFSTORE" when words.Length > 2 => new(Keys(3, Number(words[2]) ?? 0), Keys(1, 1), []),
            "ZRANGESTORE" or "GEOSEARCHSTORE" => new(Keys(2, 1), Keys(1, 1), []),
            "SORT" or "GEORADIUS" or "GEORADIUSBYMEMBER" when StoreOption(words) is > 1 and var at => new(Keys(1, 1), Keys(at + 1, 1), []),
            var name when CommandNames.IsFunctionOfOneKey(name) => Modify([new(command.Database, words[1])]),
            _ => new([], [], []),
        };
    }

    /// <summary>Why a cluster can't run the command because of the name or database of a key; null if it can.</summary>
    public string? Problem => ProblemOf(Outputs) ?? ProblemOf(Inputs) ?? ProblemOf(Removed);

    private static string? ProblemOf(SourceKey[] keys)
    {
        foreach (SourceKey key in keys)
        {
            if (key.Problem is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    private static int StoreOption(byte[][] words) =>
        Array.FindLastIndex(words, words.Length - 2, word => Is(word, "STORE") || Is(word, "STOREDIST"));
}
