using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>
/// The keys that hold lists, sets, sorted sets and hashes. They are in families: what one operation changes together, in several partitions, is checked together. All keys of
/// a family hold the same type, and begin with its name. The lists that are queues are families of their own.
/// </summary>
internal static class CollectionKeys
{
    /// <summary>How many keys a family has at most.</summary>
    public const int MostOfFamily = 3;

    private const char NameEnd = '/';

    /// <summary>The families whose keys are copied, renamed and joined.</summary>
    public static IReadOnlyList<string> Families { get; } = ["rows/", "set/", "zset/", "hash/"];

    /// <summary>Lists to whose end clients add, and from whose beginning they take.</summary>
    public static IReadOnlyList<string> Queues { get; } = ["queue0/0", "queue1/0"];

    /// <summary>Whether it is one of these keys, or a family's name.</summary>
    public static bool Has(string key) => IsQueue(key) || Families.Any(family => key.StartsWith(family, StringComparison.Ordinal));

    /// <summary>Whether it is a queue.</summary>
    public static bool IsQueue(string key) => key.StartsWith("queue", StringComparison.Ordinal);

    /// <summary>A key of a family.</summary>
    public static string Of(string family, int number) => family + (char)('0' + number);

    /// <summary>The place of a key in its family.</summary>
    public static int NumberOf(string key) => key[^1] - '0';

    /// <summary>The family of a key.</summary>
    public static string FamilyOf(string key) => key[..(key.IndexOf(NameEnd, StringComparison.Ordinal) + 1)];

    /// <summary>Before which key a family ends.</summary>
    public static string EndOf(string family) => family[..^1] + (char)(NameEnd + 1);

    /// <summary>All keys of the family that a key is of.</summary>
    public static IEnumerable<string> AllLike(string key) =>
        IsQueue(key) ? [key] : Enumerable.Range(0, MostOfFamily).Select(number => Of(FamilyOf(key), number));

    /// <summary>What a key holds while it is there.</summary>
    public static KeyType TypeOf(string key) => key[0] switch
    {
        's' => KeyType.Set,
        'z' => KeyType.SortedSet,
        'h' => KeyType.Hash,
        _ => KeyType.List,
    };
}
