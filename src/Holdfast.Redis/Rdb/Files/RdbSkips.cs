namespace Holdfast.Redis;

/// <summary>Skips the data of modules, and arrays.</summary>
internal static class RdbSkips
{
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
    public static void PassArray(ref RdbReader reader)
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

    /// <summary>Whether a module's auxiliary data has search indexes. It starts with an ID, its place in the file, and a count.</summary>
    public static bool StartsIndexes(RdbReader reader)
    {
        // The type name ft_index0, with six bits per character.
        const ulong IndexType = 0x1FB7F8A775EC74;
        const int VersionBits = 10;
        (ulong id, _, _) = (reader.Length(), reader.Length(), reader.Length());
        return (id >> VersionBits) == IndexType && (ModuleCode)reader.Length() == ModuleCode.Unsigned && reader.Length() > 0;
    }

    /// <summary>Skips what follows <see cref="RdbCode.KeyNotes"/>.</summary>
    public static void PassKeyNotes(ref RdbReader reader)
    {
        for (ulong notes = reader.Length(); notes > 0 && !reader.Failed; notes--)
        {
            reader.Int32();
            PassModule(ref reader);
        }
    }

    /// <summary>Passes over what a module has written, behind its number.</summary>
    public static void PassModule(ref RdbReader reader)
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
}
