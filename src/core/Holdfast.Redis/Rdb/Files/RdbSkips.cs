namespace Holdfast.Redis;

/// <summary>Skips the data of modules, and arrays.</summary>
internal static class RdbSkips
{
    /// <summary>The module type under which RediSearch saves its indexes.</summary>
    public const string RedisIndexes = "ft_index0";

    /// <summary>The module type under which valkey-search saves its indexes.</summary>
    public const string ValkeyIndexes = "Vk-Search";

    private enum ModuleCode : ulong
    {
        End = 0,
        Signed = 1,
        Unsigned = 2,
        Single = 3,
        Double = 4,
        Text = 5,
    }

    /// <summary>Skips an array: a count, an optional insert position, then each element with its index and a tag.</summary>
    public static void SkipArray(ref RdbReader reader)
    {
        const ulong IntegerTag = 1;
        const ulong DoubleTag = 2;
        ulong count = reader.Length();
        if (reader.Length() != 0)
        {
            reader.Length();
        }

        for (; count > 0 && !reader.Failed; count--)
        {
            reader.Length();
            _ = reader.Length() is IntegerTag or DoubleTag ? reader.Bytes(sizeof(long)) : reader.String();
        }
    }

    /// <summary>Skips a module's auxiliary data: an ID, a position and values. Returns its type, or null if it is empty.</summary>
    public static string? SkipModuleAux(ref RdbReader reader)
    {
        const int VersionBits = 10;
        (ulong id, _, _) = (reader.Length(), reader.Length(), reader.Length());
        string name = NameOf(id >> VersionBits, length: 9);

        // Modules start with a count. Only valkey-search starts with a version, and it writes nothing without indexes.
        RdbReader first = reader;
        var code = (ModuleCode)first.Length();
        bool isEmpty = code == ModuleCode.End || (code == ModuleCode.Unsigned && first.Length() == 0 && name != ValkeyIndexes);
        SkipModule(ref reader);
        return isEmpty ? null : name;
    }

    /// <summary>Skips the metadata that modules attach to a key. Returns the name of a class that Redis wouldn't drop, or null.</summary>
    public static string? SkipKeyMetadata(ref RdbReader reader)
    {
        const uint MayBeIgnored = 1;
        const int VersionAndFlagBits = 8;
        string? required = null;
        for (ulong left = reader.Length(); left > 0 && !reader.Failed; left--)
        {
            uint id = (uint)reader.Int32();
            required ??= (id & MayBeIgnored) == 0 ? $"META-{NameOf(id >> VersionAndFlagBits, length: 4)}" : null;
            SkipModule(ref reader);
        }

        return required;
    }

    /// <summary>Skips the values that a module has written after its ID.</summary>
    public static void SkipModule(ref RdbReader reader)
    {
        while (!reader.Failed)
        {
            switch ((ModuleCode)reader.Length())
            {
                case ModuleCode.End when !reader.Failed:
                    return;
                case ModuleCode.Signed or ModuleCode.Unsigned:
                    reader.Length();
                    break;
                case ModuleCode.Single:
                    reader.Bytes(sizeof(float));
                    break;
                case ModuleCode.Double:
                    reader.Bytes(sizeof(double));
                    break;
                default:
                    reader.String();
                    break;
            }
        }
    }

    private static string NameOf(ulong bits, int length)
    {
        const string Characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
        return string.Concat(Enumerable.Range(1, length).Select(i => Characters[(int)((bits >> (6 * (length - i))) & 63)]));
    }
}
