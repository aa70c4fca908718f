namespace Holdfast.Access;

/// <summary>What commands are about, as Redis groups them. Rules name a category with an <c>@</c>.</summary>
[Flags]
public enum CommandCategories
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Keys of any type.</summary>
    Keyspace = 1 << 0,

    /// <summary>Reads data.</summary>
    Read = 1 << 1,

    /// <summary>Changes data.</summary>
    Write = 1 << 2,

    /// <summary>Sets.</summary>
    Set = 1 << 3,

    /// <summary>Sorted sets.</summary>
    SortedSet = 1 << 4,

    /// <summary>Lists.</summary>
    List = 1 << 5,

    /// <summary>Hashes.</summary>
    Hash = 1 << 6,

    /// <summary>Strings.</summary>
    String = 1 << 7,

    /// <summary>Strings of bits.</summary>
    Bitmap = 1 << 8,

    /// <summary>Approximate counts of distinct elements.</summary>
    HyperLogLog = 1 << 9,

    /// <summary>Places on the earth.</summary>
    Geo = 1 << 10,

    /// <summary>Streams.</summary>
    Stream = 1 << 11,

    /// <summary>Messages to channels.</summary>
    PubSub = 1 << 12,

    /// <summary>For operators.</summary>
    Admin = 1 << 13,

    /// <summary>Takes a time that doesn't grow with the data.</summary>
    Fast = 1 << 14,

    /// <summary>All that isn't <see cref="Fast"/>.</summary>
    Slow = 1 << 15,

    /// <summary>May wait for another client.</summary>
    Blocking = 1 << 16,

    /// <summary>Can hurt when used without thought.</summary>
    Dangerous = 1 << 17,

    /// <summary>The connection itself.</summary>
    Connection = 1 << 18,

    /// <summary>Transactions.</summary>
    Transaction = 1 << 19,

    /// <summary>Scripts.</summary>
    Scripting = 1 << 20,

    /// <summary>On JSON documents.</summary>
    Json = 1 << 21,

    /// <summary>On indexes.</summary>
    Search = 1 << 22,
}

/// <summary>The names of categories.</summary>
public static class CategoryNames
{
    /// <summary>All categories, in the order in which Redis lists them.</summary>
    public static IReadOnlyList<CommandCategories> All { get; } = [.. Enum.GetValues<CommandCategories>().Where(category => category != CommandCategories.None)];

    /// <summary>The name of one category, without the <c>@</c>.</summary>
    public static string Name(this CommandCategories category) => category.ToString().ToLowerInvariant();

    /// <summary>Whether a name in lower case is a category that only Redis or its modules have. It covers no command here.</summary>
    public static bool IsUnsupported(string name) => name is "array" or "bloom" or "cms" or "cuckoo" or "tdigest" or "timeseries" or "topk";

    /// <summary>The category of a name without the <c>@</c>; null when there is none.</summary>
    public static CommandCategories? Find(string name)
    {
        foreach (CommandCategories category in All)
        {
            if (string.Equals(category.Name(), name, StringComparison.OrdinalIgnoreCase))
            {
                return category;
            }
        }

        return null;
    }
}
